// A reference model of messages and their changes. It is as simple as possible: each state is
// computed from the first event on.

import type { MessageEvent, RoomEvent } from "../../src/core/protocol/event.ts";

export type Action =
  | { do: "post"; by: number; reply_to: number; mentions: number[] }
  | { do: "edit"; of: number; mentions: number[] }
  | { do: "delete"; of: number }
  | { do: "react"; by: number; of: number; emoji: string; on: boolean }
  | { do: "pin"; of: number; on: boolean }
  | { do: "join"; by: number };

/** The events that the state machine would create; an action without an effect creates none. */
export function eventsOf(actions: readonly Action[]): RoomEvent[] {
  const events: RoomEvent[] = [];
  for (const action of actions) {
    const messages = events.filter((event) => event.kind === "message");
    const seq = events.length + 1;
    const base = (by: number) => ({ seq, slot: seq, ts: seq * 1_000, author: person(by) });
    const target = "of" in action ? messages[action.of % Math.max(1, messages.length)] : undefined;
    const state = target === undefined ? undefined : stateAfter(events, events.length).get(target.seq);
    if ("of" in action && (target === undefined || state === undefined || state.deleted)) continue;
    const of = target?.seq ?? 0;
    switch (action.do) {
      case "post": {
        const root = messages[action.reply_to];
        events.push({
          ...base(action.by),
          kind: "message",
          msg_no: messages.length + 1,
          cid: `c${seq}`,
          body: `text ${seq}`,
          ...(root !== undefined && { reply_to: root.seq }),
          mentions: action.mentions.filter((user) => user !== action.by),
        });
        break;
      }
      case "edit": {
        const by = state?.author ?? 0;
        const mentions = action.mentions.filter((user) => user !== by);
        events.push({ ...base(by), kind: "edited", of, body: `edit ${seq}`, mentions });
        break;
      }
      case "delete":
        events.push({ ...base(state?.author ?? 0), kind: "deleted", of });
        break;
      case "react": {
        const has = state?.reactions.some(([e, who]) => e === action.emoji && who === action.by);
        if (has === action.on) break;
        const kind = action.on ? "reaction_added" : "reaction_removed";
        events.push({ ...base(action.by), kind, of, emoji: action.emoji });
        break;
      }
      case "pin":
        if (state?.pinned === action.on) break;
        events.push({ ...base(1), kind: action.on ? "pinned" : "unpinned", of });
        break;
      case "join":
        events.push({ ...base(action.by), kind: "joined" });
        break;
    }
  }
  return events;
}

function person(id: number): { id: number; name: string } {
  return { id, name: `u${id}` };
}

export interface State {
  author: number;
  body: string;
  deleted: boolean;
  pinned: boolean;
  edited: number;
  replies: number;
  reactions: [string, number][];
  mentions: number[];
  rev: number;
}

/** Each message by its `seq`, after the first `count` events. */
export function stateAfter(events: readonly RoomEvent[], count: number): Map<number, State> {
  const states = new Map<number, State>();
  for (const event of events.slice(0, count)) {
    if (event.kind === "message") {
      states.set(event.seq, {
        author: event.author.id,
        body: event.body,
        deleted: false,
        pinned: false,
        edited: 0,
        replies: 0,
        reactions: [],
        mentions: event.mentions ?? [],
        rev: 0,
      });
      const root = states.get(event.reply_to ?? 0);
      if (root !== undefined) {
        root.replies += 1;
        root.rev = event.seq;
      }
    }
    if (!("of" in event)) continue;
    const state = states.get(event.of);
    if (state === undefined) continue;
    state.rev = event.seq;
    if (event.kind === "edited") {
      state.body = event.body;
      state.edited = event.seq;
      state.mentions = event.mentions ?? [];
    }
    if (event.kind === "deleted") {
      const reply = events.find(({ seq }) => seq === event.of);
      const root = reply?.kind === "message" && states.get(reply.reply_to ?? 0);
      if (root) Object.assign(root, { replies: root.replies - 1, rev: event.seq });
      Object.assign(state, { body: "", deleted: true, pinned: false, edited: 0 });
      Object.assign(state, { reactions: [], mentions: [] });
    }
    if (event.kind === "reaction_added") state.reactions.push([event.emoji, event.author.id]);
    if (event.kind === "reaction_removed")
      state.reactions = state.reactions.filter(
        ([emoji, by]) => emoji !== event.emoji || by !== event.author.id,
      );
    if (event.kind === "pinned" || event.kind === "unpinned")
      state.pinned = event.kind === "pinned";
  }
  return states;
}

/** The event as returned by a replica that has applied the first `count` events. */
export function readAt(event: RoomEvent, events: readonly RoomEvent[], count: number): RoomEvent {
  if (event.kind !== "message") return event;
  const state = stateAfter(events, count).get(event.seq);
  if (state === undefined || state.rev === 0) return event;
  const reactions = [...new Set(state.reactions.map(([emoji]) => emoji))].map((emoji) => ({
    emoji,
    people: state.reactions.filter(([e]) => e === emoji).map(([, by]) => person(by)),
  }));
  const { mentions: _, ...rest } = event;
  return {
    ...(rest as MessageEvent),
    body: state.body,
    rev: state.rev,
    ...(state.deleted && { deleted: true }),
    ...(state.edited > 0 && { edited: { seq: state.edited, ts: state.edited * 1_000 } }),
    ...(state.pinned && { pinned: state.rev }),
    ...(state.replies > 0 && { replies: state.replies }),
    ...(reactions.length > 0 && { reactions }),
    ...(state.mentions.length > 0 && { mentions: state.mentions }),
  };
}

/** Whether the user has replied in the thread of the message `seq` after it. */
export function hasAnswered(events: readonly RoomEvent[], seq: number, user: number): boolean {
  const messages = events.filter((event) => event.kind === "message");
  const thread = messages.find((message) => message.seq === seq)?.reply_to ?? seq;
  return messages.some((reply) => reply.seq > seq && reply.reply_to === thread && reply.author.id === user);
}

/** Counts the messages of others after the read marker that are not deleted. */
export function countUnread(
  events: readonly RoomEvent[],
  read: number,
  own_id: number,
): { count: number; mentions: number } {
  const unread = [...stateAfter(events, events.length)].filter(
    ([seq, state]) => seq > read && state.author !== own_id && !state.deleted,
  );
  const mentions = unread.filter(
    ([seq, state]) => state.mentions.some((user) => user === own_id || user === 0) && !hasAnswered(events, seq, own_id),
  );
  return { count: unread.length, mentions: mentions.length };
}
