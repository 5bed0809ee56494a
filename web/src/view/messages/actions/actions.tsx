// The actions in the menu of a message.

import type { VNode } from "preact";

import { allWords } from "../../../i18n/on-demand/words.ts";
import { permalink } from "../../../store/route.ts";
import { deleting, editing, inspecting, panel } from "../../../store/view-state.ts";
import type { Workspace } from "../../../store/workspace.ts";
import { copy } from "../../elements/clipboard.ts";
import {
  CopyIcon,
  EditIcon,
  HistoryIcon,
  LinkIcon,
  MarkUnreadIcon,
  PinIcon,
  ReplyIcon,
  SearchIcon,
  TrashIcon,
} from "../../elements/icons.tsx";
import { tell } from "../../elements/toast.tsx";
import { markUnread } from "../mark-unread.ts";
import { type MessageProps, threadOf, toggle } from "../message-requests.ts";

export interface Action {
  name: string;
  label: string;
  icon: VNode;
  run(): void;
}

/** Without reactions, which need an emoji first. */
export function actionsOf(workspace: Workspace, { room, event, current }: MessageProps): Action[] {
  const text = allWords.value.actions;
  const { seq } = event;
  const is_own = event.author.id === workspace.user.id;
  const pin = async () => {
    const is_done = await toggle(
      workspace,
      (frame) => frame.t === "pin" && frame.room === room && frame.seq === seq,
      () => workspace.engine.pin(room, seq, !current.pinned),
    );
    if (is_done) tell(current.pinned ? text.unpinned : text.pinned);
  };
  const actions: (Action | false)[] = [
    !current.deleted && {
      name: "reply",
      label: text.reply,
      icon: <ReplyIcon />,
      run: () => {
        panel.value = { kind: "thread", room, seq: threadOf(event) };
      },
    },
    !current.deleted && {
      name: "copy",
      label: text.copy,
      icon: <CopyIcon />,
      run: () => void copy(current.body),
    },
    {
      name: "link",
      label: text.link,
      icon: <LinkIcon />,
      run: () => void copy(permalink(room, seq)),
    },
    !current.deleted && {
      name: "pin",
      label: current.pinned ? text.unpin : text.pin,
      icon: <PinIcon />,
      run: () => void pin(),
    },
    // Own messages are never unread.
    !is_own && {
      name: "unread",
      label: text.markUnread,
      icon: <MarkUnreadIcon />,
      run: () => void markUnread(workspace, room, event),
    },
    is_own &&
      !current.deleted && {
        name: "edit",
        label: text.edit,
        icon: <EditIcon />,
        run: () => {
          editing.value = { room, seq };
        },
      },
    current.edited !== undefined && {
      name: "versions",
      label: text.versions,
      icon: <HistoryIcon />,
      run: () => {
        panel.value = { kind: "versions", room, seq };
      },
    },
    {
      name: "xray",
      label: allWords.value.messageDetails.open,
      icon: <SearchIcon />,
      run: () => {
        inspecting.value = event;
      },
    },
    (is_own || workspace.may_moderate) &&
      !current.deleted && {
        name: "delete",
        label: `${is_own ? text.delete : text.remove}…`,
        icon: <TrashIcon />,
        run: () => {
          deleting.value = { room, seq };
        },
      },
  ];
  return actions.filter((action) => action !== false);
}
