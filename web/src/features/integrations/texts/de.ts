// German texts with which admins look after bots.

import type { BotWords } from "./en.ts";

export const de: BotWords = {
  variables: "Für Slack-Bots",
  variablesHint: "Starte den Bot mit diesen Umgebungsvariablen im Socket Mode.",
  copyVariables: "Variablen kopieren",
  socketOpened: (when) => `Socket Mode: zuletzt verbunden am ${when}`,
  neverConnected: "Socket Mode: nie verbunden",

  troubles: {
    floods:
      "Der Bot hat sein Rate-Limit überschritten, deshalb wurden einige API-Aufrufe abgelehnt. Er sollte seltener senden oder den Header Retry-After beachten.",
    unacknowledged:
      "Der Bot hat 100 Ereignisse in Folge nicht bestätigt oder liest keine Ereignisse mehr. Prüfe, ob er noch reagiert, und deaktiviere nicht benötigte Ereignisse.",
    answers_itself:
      "Der Bot hat in einem Raum 50 Nachrichten in Folge gesendet. Deshalb wurden ihm seine eigenen Nachrichten vorübergehend nicht zugestellt. Falls er sich selbst antwortet, sollte er eigene Nachrichten ignorieren.",
    ambiguous_name:
      "Der Bot hat einen Namen verwendet, der zu mehreren Räumen oder Personen passt. Die Aufrufe wurden abgelehnt, darum können Nachrichten fehlen. Trage im Bot die ID statt des Namens ein.",
    missed_events:
      "Der Bot war länger als 7 Tage offline und hat ältere Ereignisse verpasst. Bei Bedarf kann er den Verlauf seiner Räume abrufen.",
  },
  lastSeen: (when) => `Zuletzt aufgetreten: ${when}`,
  unknownMethods:
    "Der Bot hat Slack-API-Methoden aufgerufen, die Chatterbox nicht unterstützt. Deaktiviere die Bot-Funktionen, die diese Methoden verwenden:",
  clear: "Meldungen löschen",
  clearOf: (bot) => `Meldungen löschen: ${bot}`,
  cleared: "Meldungen gelöscht",

  settings: "Einstellungen",
  settingsOf: (bot) => `Einstellungen für ${bot}`,
  commands: "Slash-Befehle",
  commandsHint: "Die Befehle funktionieren in den Räumen des Bots und werden per Socket Mode zugestellt.",
  add: "Befehl hinzufügen",
  remove: (command) => `Befehl entfernen ${command}`.trim(),
  mistakes: {
    missing: "Gib den Namen des Befehls ein.",
    invalid: "Verwende bis zu 32 Zeichen: a bis z, Ziffern, - und _.",
    built_in: "Dieser Befehl ist reserviert. Wähle einen anderen Namen.",
    twice: "Dieser Befehl steht schon in der Liste.",
  },
  taken:
    "Ein anderer Bot oder eine Integration verwendet bereits einen dieser Befehle. Entferne den Befehl dort oder wähle einen anderen Namen.",
  gone: "Dieser Bot wurde deaktiviert.",
  events: "Abonnierte Ereignisse",
  kinds: {
    message: "Alle Nachrichten, auch Änderungen und Löschungen",
    mention: "Erwähnungen des Bots",
    reaction: "Reaktionen",
    member: "Beitritte und Austritte",
  },
};
