// The actions in the menu of a message.

import type { VNode } from "preact";

import { laterWords } from "../../later/texts/words.ts";
import { withoutMarks } from "../../../core/markdown/marks.ts";
import { mayManage, mayPost } from "../../../core/store/room-controls.ts";
import { allWords } from "../../../core/i18n/on-demand/words.ts";
import { panelWords } from "../../../core/i18n/panels/words.ts";
import { laterOf } from "../../later/store.ts";
import { permalink } from "../../../ui/navigation/route.ts";
import { deleting, editing, inspecting, panel } from "../../../ui/navigation/view-state.ts";
import type { Workspace } from "../../../core/store/workspace.ts";
import { copy } from "../../../ui/clipboard.ts";
import { BookmarkIcon, CopyIcon, EditIcon, PinIcon, SearchIcon, SmileIcon } from "../../../ui/icons.tsx";
import { HistoryIcon, LinkIcon, MarkUnreadIcon, ReplyIcon, TrashIcon } from "../../../ui/on-demand-icons.ts";
import { tell } from "../../../ui/toast.tsx";
import { ClockIcon, ForwardIcon, QuoteIcon } from "../../later/icons.tsx";
import { save } from "../../later/requests.ts";
import { markUnread } from "../mark-unread.ts";
import type { MessageProps } from "../../../ui/message-props.ts";
import { threadOf } from "../../../core/protocol/event.ts";
import { toggle } from "./toggle.ts";
import { quote } from "./quote.ts";

/** `step`: the action continues in the menu, or in a dialog that takes its place. */
export type Action = { name: string; label: string; icon: VNode } & (
  | { run(): void }
  | { step: "remind" | "forward" | "reactors" }
);

const WITHOUT_JOINING = ["forward", "copy", "link", "versions", "xray"];

/** Without reactions, which need an emoji first. */
export function actionsOf(workspace: Workspace, message: MessageProps, inThread: boolean): Action[] {
  const { room, event, current } = message;
  const text = allWords.value.actions;
  const later = laterWords.value;
  const isSaved = laterOf(workspace).isSaved(room, event.seq);
  const { seq } = event;
  const is_own = event.author.id === workspace.user.id;
  const limits = workspace.room(room) ?? { controls: undefined, managers: [] };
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
    !current.deleted &&
      workspace.room(room)?.archived === false &&
      mayPost(workspace.me.value, limits, inThread) && {
        name: "quote",
        label: later.quote,
        icon: <QuoteIcon />,
        run: () => quote(workspace, message, inThread),
      },
    !current.deleted && {
      name: "forward",
      label: later.forward.open,
      icon: <ForwardIcon />,
      step: "forward",
    },
    !current.deleted && {
      name: "save",
      label: isSaved ? later.unsave : later.save,
      icon: <BookmarkIcon />,
      run: () => void save(workspace, room, seq, !isSaved),
    },
    !current.deleted && { name: "remind", label: later.remind, icon: <ClockIcon />, step: "remind" },
    current.reactions.length > 0 && {
      name: "reactors",
      label: panelWords.value.whoReacted,
      icon: <SmileIcon />,
      step: "reactors",
    },
    !current.deleted && {
      name: "copy",
      label: text.copy,
      icon: <CopyIcon />,
      run: () => void copy(withoutMarks(current.body)),
    },
    {
      name: "link",
      label: text.link,
      icon: <LinkIcon />,
      run: () => void copy(permalink(room, seq)),
    },
    !current.deleted &&
      mayPost(workspace.me.value, limits) && {
        name: "pin",
        label: current.pinned ? text.unpin : text.pin,
        icon: <PinIcon />,
        run: () => void pin(),
      },
    // Own and imported messages are never unread. The history on the device has no read marker to move.
    !is_own &&
      !event.imported &&
      !workspace.room(room)?.isStale && {
        name: "unread",
        label: text.markUnread,
        icon: <MarkUnreadIcon />,
        run: () => void markUnread(workspace, room, event),
      },
    is_own &&
      event.poll === undefined &&
      event.huddle === undefined &&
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
    (is_own || mayManage(workspace.me.value, workspace.room(room))) &&
      // The participants of a running huddle would continue in a new one.
      (current.huddle === undefined || current.huddle.ended_ms !== undefined) &&
      (!current.deleted || current.lost) && {
        name: "delete",
        label: `${is_own ? text.delete : text.remove}…`,
        icon: <TrashIcon />,
        run: () => {
          deleting.value = { room, seq };
        },
      },
  ];
  const available = actions.filter((action) => action !== false);
  return workspace.room(room) ? available : available.filter(({ name }) => WITHOUT_JOINING.includes(name));
}
