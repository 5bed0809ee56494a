// The panel on the right: a thread, pinned messages, files, the edit history of a message, search, or the
// details of the servers.

import { useLayoutEffect, useRef, useState } from "preact/hooks";

import * as api from "../../core/http/api.ts";
import { words } from "../../core/i18n/language.ts";
import type { Panel } from "../../ui/navigation/view-state.ts";
import { changesOf } from "../../core/sync/current-message.ts";
import type { Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { CloseButton } from "../../ui/close-button.tsx";
import { fullDate, isoDate } from "../../ui/dates.ts";
import { isTouch, isTyping } from "../../ui/typing-hand.ts";
import { ClusterDetails } from "../cluster/cluster-details.tsx";
import { Body, WrittenAt } from "../message-body/message-body.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { PanelMessage } from "./panel-message.tsx";
import { RoomFiles } from "./room-files.tsx";
import { SearchPanel } from "../search/search-panel.tsx";
import { Thread } from "../threads/thread.tsx";
import { ThreadHeading } from "../threads/thread-heading.tsx";
import { Pages } from "../../ui/pages.tsx";
import { useEvents } from "../../ui/use-events.ts";
import "./side-panel.css";

interface PanelProps {
  shown: Panel;
  /** Undefined for search and the servers. */
  room: RoomSync | undefined;
  close(): void;
}

export function SidePanel({ shown, room, close }: PanelProps) {
  const title = shown.kind === "cluster" ? words.value.cluster.title : words.value.panel[shown.kind];
  const element = useRef<HTMLElement>(null);
  // Before a field of the panel takes the focus.
  const [opener] = useState(() => document.activeElement);
  useLayoutEffect(
    () => () => {
      const has_focus = element.current?.contains(document.activeElement) === true;
      // The opener may be the room's field, which must not get the rest of a reply.
      if (has_focus && !isTyping() && opener instanceof HTMLElement) opener.focus();
    },
    [],
  );
  // A thread's field leaves the focus alone on a touch screen, but screen readers must get to the thread.
  useLayoutEffect(() => {
    if (shown.kind !== "thread" || !isTouch() || isTyping()) return;
    if (!element.current?.contains(document.activeElement)) element.current?.focus();
  }, [shown]);
  // Lets Escape close the servers' panel and the arrow keys scroll it. Typing still goes to the room's field.
  useLayoutEffect(() => {
    if (shown.kind !== "cluster" || isTyping()) return;
    element.current?.querySelector<HTMLElement>(".panel-list")?.focus();
  }, [shown.kind]);
  return (
    <aside
      ref={element}
      tabIndex={isTouch() ? -1 : undefined}
      class="side-panel"
      data-region="panel"
      data-testid="side-panel"
      data-kind={shown.kind}
      aria-label={title}
      onKeyDown={(event) => {
        // A dialog of the panel, such as "Send later", closes alone.
        if (event.key !== "Escape" || (event.target as Element).closest("dialog") !== null) return;
        // Keeps room-pane.tsx from also marking the room as read.
        event.preventDefault();
        close();
      }}
    >
      <header>
        {shown.kind === "thread" && room !== undefined ? (
          <ThreadHeading room={room} root={shown.seq} />
        ) : (
          <h2>{title}</h2>
        )}
        <CloseButton testid="close-panel" close={close} />
      </header>
      {shown.kind === "cluster" && <ClusterDetails />}
      {shown.kind === "search" && <SearchPanel key={shown.first} shown={shown} />}
      {shown.kind === "thread" && room !== undefined && (
        <Thread key={`${room.id}/${shown.seq}`} room={room} shown={shown} />
      )}
      {shown.kind === "pins" && room !== undefined && <Pins room={room} />}
      {shown.kind === "files" && room !== undefined && <RoomFiles key={room.id} room={room} />}
      {shown.kind === "versions" && room !== undefined && (
        <Versions key={shown.seq} room={room} seq={shown.seq} />
      )}
    </aside>
  );
}

function Pins({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const { engine } = workspace;
  // Loaded again after each event, which may pin, unpin, edit or delete a message.
  const { events, has_failed } = useEvents(
    async () => (await api.pins(room.id, engine.seen_slot)).events,
    `${room.id}/${room.log.last}`,
  );
  return (
    <div class="panel-list" tabIndex={0} data-testid="pins">
      {has_failed && <p class="panel-note">{words.value.errors.internal}</p>}
      {events?.length === 0 && <p class="panel-note">{words.value.panel.noPins}</p>}
      {events?.map(
        (event) =>
          event.kind === "message" && (
            <PanelMessage key={event.seq} room={room} event={event} />
          ),
      )}
    </div>
  );
}

function Versions({ room, seq }: { room: RoomSync; seq: Seq }) {
  const workspace = useWorkspace();
  const { engine } = workspace;
  const edits = (changesOf(room.log.pieces).get(seq) ?? []).length;
  return (
    <div class="panel-list" tabIndex={0} data-testid="versions">
      <Pages
        load={async (after = 0) => {
          const { events, more } = await api.versions(room.id, seq, after, engine.seen_slot);
          return { items: events, next: more ? events.at(-1)?.seq : undefined };
        }}
        version={`${edits}`}
        empty={words.value.actions.deleted}
        row={(event) =>
          "body" in event && (
            <li key={event.seq} class="panel-version">
              <time dateTime={isoDate(event.ts)}>{fullDate(event.ts)}</time>
              <div class="message-body">
                <WrittenAt.Provider value={event.ts}>
                  {event.body === "" ? words.value.actions.deleted : <Body text={event.body} />}
                </WrittenAt.Provider>
              </div>
            </li>
          )
        }
      />
    </div>
  );
}
