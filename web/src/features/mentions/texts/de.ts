// German texts of mentions.

import { counter } from "../../../core/i18n/counter.ts";
import type { MentionWords } from "./en.ts";

const many = counter("de");
const people = (count: number) => many(count, { one: "Person", other: "Personen" });
const notNotified = (count: number) => `${count === 1 ? "wurde" : "wurden"} nicht benachrichtigt`;

export const de: MentionWords = {
  completion: {
    everyone: "alle in diesem Raum",
    here: "alle, die online sind",
    group: "Gruppe",
    notifies: (count) => (count === 0 ? "Benachrichtigt niemanden" : `Benachrichtigt ${people(count)}`),
    online: "Benachrichtigt alle, die online sind",
    notByEdit: "Bearbeiten benachrichtigt nicht",
    outside: "Nicht in diesem Raum",
  },
  card: {
    label: (group) => `Mitglieder von @${group}`,
    members: (count) =>
      count === 0 ? "Keine Mitglieder" : many(count, { one: "Mitglied", other: "Mitglieder" }),
    find: "Mitglied suchen",
  },
  notice: {
    label: "Nur für dich sichtbar",
    others: (count) => many(count, { one: "weitere Person", other: "weitere" }),
    guest: (name) => `${name} (Gast)`,
    outside: (names, count, isDirect) =>
      `${names} ${count === 1 ? "ist" : "sind"} nicht in ${isDirect ? "dieser Unterhaltung" : "diesem Raum"} und ${notNotified(count)}.`,
    ofGroup: (names, group) => `${names} aus @${group}`,
    wholeGroup: (group) => `@${group} hat niemanden benachrichtigt.`,
    cameLater: (names, count) =>
      `${names} ${count === 1 ? "kam" : "kamen"} erst nach deiner Nachricht dazu und ${notNotified(count)}.`,
    deactivated: (names, count) =>
      `${names} ${count === 1 ? "ist" : "sind"} deaktiviert und ${notNotified(count)}.`,
    notFound: (names, count) =>
      `${names} ${notNotified(count)}: Ein Name hat sich geändert, oder die Nachricht hat zu viele Erwähnungen.`,
    emptyGroup: (group) =>
      `@${group} hat niemanden benachrichtigt: Die Gruppe hat keine anderen aktiven Mitglieder.`,
    alone: "Niemand wurde benachrichtigt: Du bist allein in diesem Raum.",
    nobodyOnline: "@here hat niemanden benachrichtigt: In diesem Raum ist sonst niemand online.",
    unknownKeyword: (keyword) =>
      `${keyword} hat niemanden benachrichtigt: Der Server unterstützt diese Erwähnung noch nicht.`,
    edited: (mentions) => `Bearbeiten löst keine Benachrichtigung aus, auch nicht für ${mentions}.`,
    add: "Hinzufügen und benachrichtigen",
    notify: "Benachrichtigen",
    notifyAll: "Alle benachrichtigen",
    byReply: "Zum Benachrichtigen wird eine Antwort auf deine Nachricht gesendet.",
    readsAll: "Neue Mitglieder können alle früheren Nachrichten lesen.",
    reply: (mentions) => `${mentions}, bitte die Nachricht oben ansehen.`,
    notAdded: (name, reason) => `${name} wurde weder hinzugefügt noch benachrichtigt. ${reason}`,
    elsewhere: (room, sentence) => `Deine Nachricht in ${room}: ${sentence}`,
  },
};
