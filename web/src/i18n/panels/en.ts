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
    refused: (reason: string) => `This search doesn't work: ${reason}`,
  },
  viewer: {
    position: (number: number, count: number) => `${number} of ${count}`,
    previous: "Previous picture",
    next: "Next picture",
  },
  lostRoom: {
    title: (room: string) => `You're no longer in ${room}`,
    text: "You were removed, you left on another device, or the room no longer exists.",
    draft: "Your unsent text",
  },
};

export type PanelWords = typeof en;
