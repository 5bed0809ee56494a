// A rule of retention as its form holds it, and what a preview says about it.
// Tests: test/features/retention/retention-rule.test.ts

import type { RetentionAnswer } from "../../generated/api.ts";
import type { RetentionRule } from "./http.ts";
import type { RoomId } from "../../core/protocol/event.ts";

/** The gateway's limit: a hundred years. */
export const DAYS_MAX = 36_500;

/** `none`: for ever, or for a room as long as the team says. */
export type RuleKind = "none" | "days";

/** Undefined if `typed` is no number of days. */
export function ruleOf({ room }: RetentionRule, kind: RuleKind, typed: string): RetentionRule | undefined {
  if (kind === "none") return { room, days: 0 };
  const days = /^\d+$/.test(typed.trim()) ? Number(typed) : 0;
  return days >= 1 && days <= DAYS_MAX ? { room, days } : undefined;
}

export interface Due {
  total: number;
  /** The rooms with due messages, the one with most first. */
  rooms: RetentionAnswer["rooms"];
  /** In rooms that the user cannot see. */
  elsewhere: number;
  /** Visible rooms that the gateway has only counted, and their messages. */
  unlisted: { rooms: number; due: number };
  /** The gateway has stopped counting. */
  hasMore: boolean;
}

/** What is due in one room, or without `room` in all of them. */
export function dueIn(answer: RetentionAnswer, room: RoomId | undefined): Due {
  const rooms = answer.rooms.filter(({ id, due }) => due > 0 && (room === undefined || id === room));
  const elsewhere = room === undefined ? answer.due_elsewhere : 0;
  const { unlisted_rooms = 0, due_unlisted = 0 } =
    room === undefined ? answer : ({} as Partial<RetentionAnswer>);
  return {
    total: rooms.reduce((sum, { due }) => sum + due, elsewhere),
    rooms: rooms.sort((a, b) => b.due - a.due),
    elsewhere: elsewhere - due_unlisted,
    unlisted: { rooms: unlisted_rooms, due: due_unlisted },
    hasMore: answer.has_more,
  };
}
