// German texts of the emoji picker.

import type { en } from "./en.ts";

export const de: typeof en = {
  find: "Emoji suchen oder einfügen",
  found: (count) => (count === 0 ? "Kein Emoji gefunden." : `${count} Emoji gefunden`),
  notLoaded: "Die übrigen Emoji konnten nicht geladen werden.",
  categories: "Kategorien",
  recent: "Zuletzt verwendet und beliebt",
  groups: {
    smileys: "Smileys",
    people: "Menschen",
    nature: "Tiere und Natur",
    food: "Essen und Trinken",
    travel: "Reisen und Orte",
    activities: "Aktivitäten",
    objects: "Objekte",
    symbols: "Symbole",
    flags: "Flaggen",
  },
  tone: "Hautfarbe",
  tones: ["Standard", "Hell", "Mittelhell", "Mittel", "Mitteldunkel", "Dunkel"],
};
