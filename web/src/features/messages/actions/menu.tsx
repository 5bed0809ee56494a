// The menu of a message. Opened by a tap or a long press, by its toolbar, by Enter on the focused
// message, and by a button for screen readers.

import { useSignal } from "@preact/signals";
import { useEffect, useRef, useState } from "preact/hooks";

import { words } from "../../../core/i18n/language.ts";
import { directionOf } from "../../../core/markdown/direction.ts";
import { GuestLabel } from "../../../ui/guest-label.tsx";
import { useApps } from "../../apps/app-list.ts";
import { ShortcutIcon, shortcutsOf } from "../../apps/shortcuts.ts";
import { laterWords } from "../../later/texts/words.ts";
import { contentOf } from "../../message-view/summary.ts";
import { menu } from "../../../ui/navigation/view-state.ts";
import { SmileIcon } from "../../../ui/icons.tsx";
import { NextIcon } from "../../../ui/on-demand-icons.ts";
import { TimeDialog } from "../../time/time-picker.tsx";
import { remind } from "../../later/requests.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { tombstoneOf } from "../../message-view/tombstone.ts";
import { hasReacted, react } from "./reactions.ts";
import type { MessageProps } from "../../../ui/message-props.ts";
import { actionsOf } from "./actions.tsx";
import { EmojiPicker } from "../../emoji/emoji-picker.tsx";
import { Forward } from "./forward.tsx";
import { isInThread } from "./quote.ts";
import { Reactors } from "./reactors.tsx";
import { RemindMenu } from "./remind-menu.tsx";
import { Sheet } from "./sheet.tsx";

type Step = "actions" | "remind" | "time" | "forward" | "reactors";

const QUICK = ["👍", "❤️", "😂", "🎉", "✅"];

export function MessageMenu(props: MessageProps) {
  const workspace = useWorkspace();
  const { event, current } = props;
  const text = words.value.actions;
  const is_picking = useSignal(menu.value?.is_picking === true);
  const shown = useSignal<Step>(menu.value?.step ?? "actions");
  const [inThread] = useState(() => isInThread(props, document.activeElement));
  const list = useRef<HTMLUListElement>(null);
  const shortcuts = shortcutsOf(useApps(), { room: props.room, seq: event.seq });
  const offersShortcuts = !current.deleted && workspace.room(props.room)?.archived === false;
  const close = () => {
    menu.value = undefined;
  };
  // Also closes when the user leaves the room, so that it is not open on returning.
  useEffect(() => close, []);

  /** Runs the action after the dialog has returned the focus, which the action may move. */
  const choose = (run: () => void) => {
    close();
    setTimeout(run);
  };
  const pick = (emoji: string) => choose(() => void react(workspace, props, emoji));
  const remindAt = (atMs: number, preset?: string) =>
    choose(() => void remind(workspace, props.room, event, atMs, preset));
  const show = (step: Step) => {
    shown.value = step;
  };
  const remindButton = () => list.current?.querySelector<HTMLElement>('[data-testid="menu-remind"]');
  const back = () => {
    show("actions");
    setTimeout(() => remindButton()?.focus());
  };

  const onKeyDown = (key: KeyboardEvent) => {
    if (key.key === "ArrowRight" && key.target === remindButton()) show("remind");
    if (key.key === "ArrowLeft" && shown.value === "remind") back();
    if (key.key !== "ArrowDown" && key.key !== "ArrowUp") return;
    key.preventDefault();
    const buttons = [...(list.current?.querySelectorAll("button") ?? [])];
    const here = buttons.indexOf(document.activeElement as HTMLButtonElement);
    const next = here + (key.key === "ArrowDown" ? 1 : -1);
    buttons[(next + buttons.length) % buttons.length]?.focus();
  };

  if (shown.value === "forward") return <Forward message={props} close={close} />;
  if (shown.value === "time")
    return (
      <TimeDialog
        title={laterWords.value.remind}
        confirm={laterWords.value.setReminder}
        presets={["hours3", "nextWeek"]}
        choose={remindAt}
        close={close}
      />
    );
  return (
    <Sheet
      label={text.label}
      // The room and a thread may both show the message; only one of them its toolbar.
      beside={[".message-actions", ".message-line"].map((part) => `article[data-seq="${event.seq}"] ${part}`)}
      close={close}
    >
      <div class="message-menu" data-testid="message-menu">
        {is_picking.value ? (
          <EmojiPicker pick={pick} cancel={close} />
        ) : shown.value === "reactors" ? (
          <Reactors reactions={current.reactions} />
        ) : (
          <>
            <p class="message-menu-of" dir={directionOf(contentOf(current))}>
              <b dir="auto">{workspace.authorOf(event).name}</b>
              <GuestLabel of={event.author.id} />{" "}
              {current.deleted ? tombstoneOf(current) : contentOf(current)}
            </p>
            {!current.deleted && workspace.room(props.room) && shown.value === "actions" && (
              <div class="message-menu-emoji" role="group" aria-label={text.react}>
                {QUICK.map((emoji) => (
                  <button
                    key={emoji}
                    type="button"
                    data-emoji={emoji}
                    aria-pressed={hasReacted(workspace, props, emoji)}
                    onClick={() => pick(emoji)}
                  >
                    {emoji}
                  </button>
                ))}
                <button
                  type="button"
                  data-testid="menu-react"
                  aria-label={text.react}
                  onClick={() => {
                    is_picking.value = true;
                  }}
                >
                  <SmileIcon />
                </button>
              </div>
            )}
            <ul ref={list} onKeyDown={onKeyDown}>
              {shown.value === "remind" ? (
                <RemindMenu choose={remindAt} chooseOther={() => show("time")} back={back} />
              ) : (
                actionsOf(workspace, props, inThread).map((action, index) => (
                  <li key={action.name}>
                    <button
                      type="button"
                      data-testid={`menu-${action.name}`}
                      data-autofocus={index === 0 ? true : undefined}
                      onClick={() => ("run" in action ? choose(action.run) : show(action.step))}
                    >
                      {action.icon}
                      {action.label}
                      {action.name === "remind" && (
                        <span class="menu-end">
                          <NextIcon />
                        </span>
                      )}
                    </button>
                  </li>
                ))
              )}
              {shown.value === "actions" &&
                offersShortcuts &&
                shortcuts.map(({ key, name, bot, run }) => (
                  <li key={key} class="menu-shortcut">
                    <button type="button" data-testid="menu-shortcut" onClick={() => choose(run)}>
                      <ShortcutIcon />
                      <bdi>{name}</bdi> <bdi class="menu-end hint">{bot}</bdi>
                    </button>
                  </li>
                ))}
            </ul>
          </>
        )}
      </div>
    </Sheet>
  );
}
