// English texts of followed threads and of the list "Unread".

import { counter } from "../counter.ts";

const many = counter("en");

export const en = {
  follow: "Follow thread",
  unfollow: "Stop following thread",
  followed: "You'll be notified of new replies",
  unfollowed: "You won't be notified of new replies",
  showInRoom: "Show in the conversation",
  alsoSend: (room: string) => `Also send to ${room}`,
  alsoSendDirect: "Also send as direct message",
  alsoSendForced: (mention: string, room: string) => `Also sent to ${room}, because of ${mention}`,
  alsoSent: (room: string) => `Also sent to ${room}`,
  alsoSentDirect: "Also sent as direct message",
  repliedTo: "Replied in a thread",
  fresh: (count: string) => `${count} new`,
  you: "@ you",
  unread: "New",
  group: (people: number) => `Group of ${people}`,
  markRead: "Mark as read",
  markReadOf: (title: string) => `Mark as read: ${title}`,
  showMore: (count: number) => `Show ${count} more`,
  moreMentions: (count: number) =>
    `${many(count, { one: "more mention", other: "more mentions" })} in later messages`,
  moreConversations: (count: number) =>
    `Show ${many(count, { one: "more conversation", other: "more conversations" })}`,
};

export type ThreadWords = typeof en;
