// German texts of choosing a time.

import type { TimeWords } from "./en.ts";

export const de: TimeWords = {
  today: "heute",
  tomorrow: "morgen",
  dayAt: (day, time) => `${day} um ${time}`,
  title: "Zeit wählen",
  choose: "Zeit wählen…",
  which: "Welche Zeit meinst du?",
  confirm: "Meinst du diese Zeit?",
  phrase: "Zeit eintippen",
  phraseExample: "Freitag um 15 Uhr",
  date: "Datum",
  time: "Uhrzeit",
  noDate: "Wähle ein Datum.",
  presets: {
    minutes20: "In 20 Minuten",
    hour: "In 1 Stunde",
    hours3: "In 3 Stunden",
    tomorrow: "Morgen",
    nextWeek: "Nächste Woche",
  },
  reasons: {
    no_time:
      "Wann? Schreib zum Beispiel „in 10 Minuten“, „um 15:30“, „morgen um 9“, „Freitag“ oder „24.12.“.",
    past: "Dieser Zeitpunkt ist schon vorbei.",
    repeats: "Das lässt sich nicht wiederholen. Wähle einen einzelnen Tag.",
  },
};
