// German texts with which admins look after bots.

import type { BotWords } from "./en.ts";

export const de: BotWords = {
  variables: "Für einen Bot, der für Slack geschrieben ist",
  variablesHint: "Starte ihn mit diesen Umgebungsvariablen, im Socket Mode.",
  copyVariables: "Zeilen kopieren",
  socketOpened: (when) => `Socket Mode: zuletzt verbunden am ${when}`,
  neverConnected: "Socket Mode: nie verbunden",

  troubles: {
    floods:
      "Er hat schneller geschrieben als erlaubt, und einige seiner Aufrufe wurden abgelehnt. Lass ihn seltener schreiben oder so lange warten, wie Retry-After angibt.",
    unacknowledged:
      "Er hat 100 Ereignisse in Folge nicht bestätigt oder sie nicht mehr gelesen. Prüf, ob er hängt, und schalte die Ereignisse ab, die er nicht braucht.",
    answers_itself:
      "Er hat in einem Raum 50 Nachrichten in Folge geschrieben und darum seine eigenen eine Weile nicht mehr bekommen. Falls er sich selbst antwortet, lass ihn eigene Nachrichten übergehen.",
    ambiguous_name:
      "Er hat einen Namen verwendet, der zu mehreren Räumen oder Personen passt. Die Aufrufe wurden abgelehnt, darum können Nachrichten fehlen. Trag im Bot die ID statt des Namens ein.",
    missed_events:
      "Er war länger als 7 Tage weg und hat die älteren Ereignisse verpasst. Falls er sie braucht, lass ihn den Verlauf seiner Räume lesen.",
  },
  lastSeen: (when) => `Zuletzt bemerkt: ${when}`,
  unknownMethods:
    "Er hat Methoden von Slack aufgerufen, die dieser Chat nicht hat. Schalte die Funktionen des Bots ab, die sie brauchen:",
  clear: "Meldungen löschen",
  clearOf: (bot) => `Meldungen löschen: ${bot}`,
  cleared: "Meldungen gelöscht",

  settings: "Einstellungen",
  settingsOf: (bot) => `Einstellungen von ${bot}`,
  commands: "Slash-Befehle",
  commandsHint: "Der Bot bekommt sie über den Socket Mode, in den Räumen, in denen er ist.",
  add: "Befehl hinzufügen",
  remove: (command) => `Befehl entfernen ${command}`.trim(),
  mistakes: {
    missing: "Gib den Namen des Befehls ein.",
    invalid: "Nimm bis zu 32 Buchstaben von a bis z, Ziffern, - und _.",
    built_in: "Diesen Befehl braucht der Chat selbst. Wähl einen anderen Namen.",
    twice: "Dieser Befehl steht schon in der Liste.",
  },
  taken:
    "Ein anderer Bot oder ein Programm hat einen dieser Befehle. Entferne ihn dort oder wähl einen anderen Namen.",
  gone: "Dieser Bot wurde deaktiviert.",
  events: "Ereignisse, die er bekommt",
  kinds: {
    message: "Alle Nachrichten, auch Änderungen und Löschungen",
    mention: "Erwähnungen des Bots",
    reaction: "Reaktionen",
    member: "Wer kommt oder geht",
  },
};
