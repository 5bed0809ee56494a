// English texts of the side panel, the picture viewer and the notice of a lost room.

import { counter } from "../counter.ts";

const many = counter("en");

export const en = {
  thread: {
    inRoom: (room: string) => `Thread in ${room}`,
    withPeople: (names: string) => `Thread with ${names}`,
    copyLink: "Copy link to thread",
    newReplies: (count: number) => many(count, { one: "new reply", other: "new replies" }),
    latest: "Jump to latest reply",
  },
  search: {
    noWord: "Add at least one word, or search with filters alone, such as from:ann.",
    noDate: (filter: string) => `${filter}: needs a date in 1970 or later, such as ${filter}:2026-11-26.`,
    unknownHas: "The has: filter only supports has:file.",
    excludedFilter: "A minus sign excludes words and phrases, but not filters.",
    refused: (reason: string) => `This search doesn't work: ${reason}`,
  },
  viewer: {
    position: (number: number, count: number) => `${number} of ${count}`,
    previous: "Previous image",
    next: "Next image",
  },
  lostRoom: {
    title: (room: string) => `You're no longer in ${room}`,
    text: "You were removed, you left on another device, or the room no longer exists.",
    draft: "Your unsent text",
  },
};

export type PanelWords = typeof en;
