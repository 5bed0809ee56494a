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
  custom: {
    title: "Eigene Emoji",
    open: "Eigene Emoji verwalten…",
    choose: "Bild auswählen",
    name: "Name",
    add: "Hinzufügen",
    limits: (kib, side) => `PNG, JPEG, GIF oder WebP, bis ${kib} kB und ${side} × ${side} Pixel.`,
    noPicture: "Wähle zuerst ein Bild aus.",
    badName: (max) => `Verwende bis zu ${max} Zeichen: a bis z, Ziffern, _, + und -.`,
    taken: "Ein Emoji mit diesem Namen gibt es schon. Wähle einen anderen.",
    unreadable: "Diese Datei eignet sich nicht als Emoji.",
    tooLarge: "Dieses Bild ist zu groß.",
    tooLargeOrNoSpace: "Dieses Bild ist zu groß, oder dein Speicher ist voll.",
    full: (max) => `Dein Team hat die Grenze von ${max} Emoji erreicht. Lösche zuerst eines.`,
    added: (name) => `:${name}: hinzugefügt`,
    notForGuests: "Gäste können diese Emoji verwenden, aber keine hinzufügen.",
    count: (count) =>
      count === 0 ? "Noch keine eigenen Emoji" : `${count} ${count === 1 ? "eigenes" : "eigene"} Emoji`,
    find: "Nach Namen suchen",
    addedBy: (name) => `Hinzugefügt von ${name}`,
    delete: "Löschen",
    deleteOne: (name) => `:${name}: löschen`,
    deleteWarning: "Nachrichten und Reaktionen zeigen dann den Namen statt des Bildes.",
    deleted: (name) => `:${name}: gelöscht`,
  },
};
