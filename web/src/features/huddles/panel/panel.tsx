// The compact panel of the user's call. It has its own place in the layout, so it covers nothing.

import { signal } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";

import type { RoomId } from "../../../core/protocol/event.ts";
import { callRoom } from "../../../core/store/huddles.ts";
import { isShortcut } from "../../../core/text/shortcut.ts";
import { IconButton } from "../../../ui/buttons.tsx";
import { composerField } from "../../../ui/composer-field.ts";
import { showFromSidebar } from "../../../ui/navigation/open-list.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { isPhone } from "../../../ui/widths.ts";
import { HeadphonesIcon } from "../../../ui/icons.tsx";
import { leave, participants, status } from "../call/call.ts";
import { Controls, showsDevices, toggleMute } from "./controls.tsx";
import { DevicesDialog } from "./devices.tsx";
import { ExpandIcon, ScreenIcon } from "./icons.ts";
import "./panel.css";
import { People } from "./people.tsx";
import { CallProblems, Ended } from "./problems.tsx";
import { Stage } from "./stage.tsx";
import { StatusLine } from "./status-line.tsx";
import { panelWords } from "./texts/words.ts";
import { useAnnouncements } from "./use-announcements.ts";

export const isExpanded = signal(false);

function expand(): void {
  isExpanded.value = true;
}

function collapse(): void {
  isExpanded.value = false;
}

function closeDevices(): void {
  showsDevices.value = false;
}

export function HuddlePanel() {
  const current = status.value;
  const room = current.kind === "ended" ? current.room : callRoom.value;
  // The microphone must not stay on without its controls, and the next user must not see this user's error.
  useLayoutEffect(() => () => leave(), []);
  return room === undefined ? null : <Panel key={room} id={room} />;
}

function Panel({ id }: { id: RoomId }) {
  const workspace = useWorkspace();
  const text = panelWords.value;
  const current = status.value;
  const hasEnded = current.kind === "ended";
  const room = workspace.room(id);
  // The panel outlasts the room when the user loses access to it.
  const names = useRef({ room: "", title: "" });
  if (room !== undefined) {
    const name = room.kind === "direct" ? workspace.nameOf(room) : `#${room.name}`;
    names.current = { room: name, title: room.kind === "direct" ? text.titleDirect(name) : text.title(name) };
  }
  const { title } = names.current;

  const panel = useRef<HTMLElement>(null);
  // The panel itself takes the focus, because a typed space would press a button.
  useLayoutEffect(() => {
    panel.current?.focus();
    return () => void setTimeout(restoreFocus);
  }, []);
  // Ending a call or trying again removes the focused button.
  useEffect(() => {
    if (document.activeElement === document.body) panel.current?.focus();
  }, [hasEnded]);

  return (
    <section
      ref={panel}
      class="huddle"
      aria-label={title}
      tabIndex={-1}
      data-region="huddle"
      data-testid="huddle-panel"
      data-state={current.kind}
    >
      <div class="huddle-heading">
        <button
          type="button"
          class="huddle-room"
          title={title}
          disabled={room === undefined}
          data-testid="huddle-room"
          onClick={() => showFromSidebar(id)}
        >
          <HeadphonesIcon />
          <span>{names.current.room}</span>
        </button>
        {!hasEnded && <StatusLine />}
      </div>
      {hasEnded ? <Ended reason={current.reason} room={id} /> : <Call title={title} />}
    </section>
  );
}

function Call({ title }: { title: string }) {
  const text = panelWords.value;
  useAnnouncements();
  useLayoutEffect(() => {
    const muteOnShortcut = (event: KeyboardEvent) => {
      if (!isShortcut(event, " ", true)) return;
      event.preventDefault();
      if (!event.repeat) toggleMute();
    };
    // The shortcut also works in dialogs, and in fields that handle their own keys.
    addEventListener("keydown", muteOnShortcut, true);
    return () => {
      removeEventListener("keydown", muteOnShortcut, true);
      collapse();
      closeDevices();
    };
  }, []);
  return (
    <>
      <IconButton class="huddle-expand" label={text.controls.expand} testid="huddle-expand" onClick={expand}>
        <ExpandIcon />
      </IconButton>
      <People testid="huddle-person" />
      {participants.value
        .filter(({ screen }) => screen !== undefined)
        .map(({ peer, name }) => (
          <button key={peer} type="button" class="huddle-shared" data-testid="huddle-shared" onClick={expand}>
            <ScreenIcon />
            <span>{text.events.sharing(name)}</span>
          </button>
        ))}
      {!isExpanded.value && <CallProblems />}
      <Controls testid="huddle" />
      {isExpanded.value && <Stage title={title} close={collapse} />}
      {showsDevices.value && <DevicesDialog close={closeDevices} />}
    </>
  );
}

/** If the focus was in the closed panel. On a phone, the message field would open the keyboard. */
function restoreFocus(): void {
  if (document.activeElement !== document.body) return;
  const others = document.querySelectorAll<HTMLElement>(".bar-back, .sidebar-find");
  const targets = [isPhone.peek() ? null : composerField(), ...others];
  targets.find((target) => target?.offsetParent)?.focus();
}
