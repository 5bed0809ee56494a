// English texts of mentions. This table defines the keys of all languages.

import { counter } from "../../../core/i18n/counter.ts";

const many = counter("en");
const people = (count: number) => many(count, { one: "person", other: "people" });

export const en = {
  completion: {
    everyone: "everyone in this room",
    here: "everyone who is online",
    group: "group",
    notifies: (count: number) => (count === 0 ? "Notifies no one" : `Notifies ${people(count)}`),
    online: "Notifies online members",
    notByEdit: "Edits notify no one",
    outside: "Not in this room",
  },
  card: {
    label: (group: string) => `Members of @${group}`,
    members: (count: number) =>
      count === 0 ? "No members" : many(count, { one: "member", other: "members" }),
    find: "Find a member",
  },
  notice: {
    label: "Only you can see this",
    others: (count: number) => many(count, { one: "other", other: "others" }),
    guest: (name: string) => `${name} (guest)`,
    outside: (names: string, count: number, isDirect: boolean) =>
      `${names} ${count === 1 ? "isn't" : "aren't"} in this ${isDirect ? "conversation" : "room"} and ${count === 1 ? "wasn't" : "weren't"} notified.`,
    ofGroup: (names: string, group: string) => `${names} from @${group}`,
    wholeGroup: (group: string) => `@${group} notified no one.`,
    cameLater: (names: string, count: number) =>
      `${names} joined after your message and ${count === 1 ? "wasn't" : "weren't"} notified.`,
    deactivated: (names: string, count: number) =>
      count === 1
        ? `${names} is deactivated and wasn't notified.`
        : `${names} are deactivated and weren't notified.`,
    notFound: (names: string, count: number) =>
      `${names} ${count === 1 ? "wasn't" : "weren't"} notified: a name has changed, or the message has too many mentions.`,
    emptyGroup: (group: string) => `@${group} notified no one: the group has no other active members.`,
    alone: "No one was notified: you're the only one in this room.",
    nobodyOnline: "@here notified no one: nobody else in this room is online.",
    unknownKeyword: (keyword: string) => `${keyword} notified no one: the server doesn't support it yet.`,
    edited: (mentions: string) => `Edits notify no one, so ${mentions} may miss this.`,
    add: "Add and notify",
    notify: "Notify",
    notifyAll: "Notify everyone",
    byReply: "This posts a reply to your message.",
    readsAll: "New members can read all earlier messages.",
    reply: (mentions: string) => `${mentions}, please see the message above.`,
    notAdded: (name: string, reason: string) => `${name} wasn't added or notified. ${reason}`,
    elsewhere: (room: string, sentence: string) => `Your message in ${room}: ${sentence}`,
  },
};

export type MentionWords = typeof en;
