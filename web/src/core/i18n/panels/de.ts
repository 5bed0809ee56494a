// German texts of the side panel, the picture viewer and the notice of a lost room.

import { counter } from "../counter.ts";
import type { PanelWords } from "./en.ts";

const many = counter("de");

export const de: PanelWords = {
  thread: {
    inRoom: (room) => `Thread in ${room}`,
    withPeople: (names) => `Thread mit ${names}`,
    copyLink: "Link zum Thread kopieren",
    newReplies: (count) => many(count, { one: "neue Antwort", other: "neue Antworten" }),
    latest: "Zur neuesten Antwort",
  },
  search: {
    noWord: "Gib mindestens ein Wort ein, oder suche nur mit Filtern wie from:anna.",
    noDate: (filter) => `${filter}: braucht ein Datum ab 1970, zum Beispiel ${filter}:2026-11-26.`,
    unknownHas: "Der Filter has: unterstützt nur has:file.",
    excludedFilter: "Ein Minus schließt Wörter und Wortfolgen aus, aber keine Filter.",
    refused: (reason) => `Diese Suche ist nicht möglich. Der Server meldet: ${reason}`,
  },
  viewer: {
    position: (number, count) => `${number} von ${count}`,
    previous: "Vorheriges Bild",
    next: "Nächstes Bild",
  },
  lostRoom: {
    title: (room) => `Du bist nicht mehr in ${room}`,
    text: "Du wurdest entfernt, hast den Raum auf einem anderen Gerät verlassen, oder es gibt ihn nicht mehr.",
    draft: "Dein nicht gesendeter Text",
  },
};
