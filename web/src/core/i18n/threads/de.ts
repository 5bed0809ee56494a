// German texts of followed threads and of the list "Unread".

import { counter } from "../counter.ts";
import type { ThreadWords } from "./en.ts";

const many = counter("de");

export const de: ThreadWords = {
  follow: "Thread folgen",
  unfollow: "Thread nicht mehr folgen",
  followed: "Du wirst über neue Antworten benachrichtigt",
  unfollowed: "Du wirst nicht mehr über neue Antworten benachrichtigt",
  showInRoom: "In der Unterhaltung anzeigen",
  alsoSend: (room) => `Auch an ${room} senden`,
  alsoSendDirect: "Auch als Direktnachricht senden",
  alsoSendForced: (mention, room) => `Geht wegen ${mention} auch an ${room}`,
  alsoSent: (room) => `Auch an ${room} gesendet`,
  alsoSentDirect: "Auch als Direktnachricht gesendet",
  repliedTo: "Antwort in einem Thread",
  fresh: (count) => `${count} neu`,
  you: "@ dich",
  unread: "Neu",
  group: (people) => `Gruppe mit ${people} Personen`,
  markRead: "Als gelesen markieren",
  markReadOf: (title) => `Als gelesen markieren: ${title}`,
  showMore: (count) => `${count} weitere anzeigen`,
  moreMentions: (count) =>
    `${many(count, { one: "weitere Erwähnung", other: "weitere Erwähnungen" })} in den späteren Nachrichten`,
  moreConversations: (count) =>
    `${many(count, { one: "weitere Unterhaltung", other: "weitere Unterhaltungen" })} anzeigen`,
};
