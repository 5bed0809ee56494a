// A row of a list: who wrote what, where and when.

import type { ComponentChildren } from "preact";

import type { Person } from "../../generated/api.ts";
import { threadWords } from "../../core/i18n/threads/words.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { dayName, fullDate, timeOfDay } from "../../ui/dates.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

interface ListRowProps {
  author: Person;
  /** The name of the room, as in a sentence; empty if the author says enough. */
  room: string;
  ts: number;
  testid: string;
  isUnread?: boolean;
  /** Its thread is open beside the list. */
  isOpen?: boolean;
  children: ComponentChildren;
  open(): void;
}

export function ListRow({ room, ts, testid, isUnread, isOpen, children, open, ...props }: ListRowProps) {
  const workspace = useWorkspace();
  const author = workspace.named(props.author);
  return (
    <li>
      <button
        type="button"
        class="list-row"
        data-testid={testid}
        data-unread={isUnread === true}
        aria-current={isOpen || undefined}
        onClick={open}
      >
        <Avatar id={author.id} name={author.name} colour={workspace.colourOf(author.id)} />
        <span class="list-about">
          <b>{author.name}</b>
          {room !== "" && <span>{room}</span>}
          <time dateTime={new Date(ts).toISOString()} title={fullDate(ts)}>
            {dayName(ts)}, {timeOfDay(ts)}
          </time>
          {isUnread && <span class="list-new">{threadWords.value.unread}</span>}
        </span>
        <span class="list-text" dir="auto">
          {children}
        </span>
      </button>
    </li>
  );
}

/** The room as the sidebar calls it: the answers of the gateway have no names for direct rooms. */
export function roomTitle(workspace: Workspace, id: number, name: string): string {
  const room = workspace.room(id);
  return room === undefined ? `#${name}` : workspace.titleOf(room);
}
