// German texts of "Later", and of quoting and forwarding.

import { counter } from "../../../core/i18n/counter.ts";
import type { LaterWords } from "./en.ts";

const many = counter("de");

export const de: LaterWords = {
  quote: "Zitieren",
  forward: {
    open: "Weiterleiten…",
    title: "Nachricht weiterleiten",
    find: "Raum oder Person suchen",
    noResults: "Keine Treffer",
    to: "An",
    change: "Ändern",
    comment: "Kommentar (optional)",
    hiddenFromOne: (name) => `${name} kann das Original nicht sehen.`,
    hiddenFromMany: (count) =>
      `${many(count, { one: "Person", other: "Personen" })} dort können das Original nicht sehen.`,
    unchecked: "Nur Mitglieder des ursprünglichen Raums können die Nachricht sehen.",
    unlessJoined: (room) => `Wer ${room} beitritt, kann die Nachricht sehen.`,
    include: "Text als Zitat mitsenden",
    includeHint:
      "Alle dort können das Zitat lesen, auch wenn das Original gelöscht wird. Dateien werden nicht kopiert.",
    send: "Weiterleiten",
    done: (where) => `An ${where} weitergeleitet`,
  },
  save: "Für später merken",
  unsave: "Nicht mehr merken",
  saved: "Für später gemerkt",
  unsaved: "Nicht mehr gemerkt",
  remind: "Erinnere mich",
  remindAgain: "Erneut erinnern",
  otherTime: "Andere Zeit…",
  back: "Zurück",
  setReminder: "Erinnerung erstellen",
  reminderSet: (when) => `Erinnerung für ${when} erstellt`,
  reminderText: (author, room) =>
    room === undefined ? `Nachricht von ${author}` : `Nachricht von ${author} in ${room}`,
  waitingReminders: (count) =>
    `${many(count, { one: "Erinnerung steht", other: "Erinnerungen stehen" })} noch aus.`,
  unavailable:
    "Diese Nachricht ist nicht verfügbar. Sie wurde gelöscht, oder du bist nicht mehr in ihrem Raum.",
  notLoaded: "Diese Nachricht lässt sich gerade nicht laden.",
  open: "„Später“ öffnen",
  show: "Anzeigen",

  sendLater: "Später senden",
  schedule: "Planen",
  writeFirst: "Schreib zuerst deine Nachricht und wähle dann, wann sie gesendet wird.",
  isCommand:
    "Befehle lassen sich nicht planen. Wenn du den Text als Nachricht planst, können ihn alle hier lesen.",
  asMessage: "Als Nachricht planen",
  uploading: "Deine Dateien werden noch hochgeladen…",
  uploadFailed: "Eine Datei wurde nicht hochgeladen. Versuch es noch einmal oder entferne sie.",
  scheduling: "Wird geplant…",
  scheduled: (when) => `Geplant für ${when}.`,
  undo: "Rückgängig",
  undone: "Nicht mehr geplant",
  scheduledHere: (count, when) =>
    count === 1
      ? `Eine Nachricht ist für ${when} geplant.`
      : `Hier sind ${count} Nachrichten geplant, die erste für ${when}.`,
  failedHere: (count) =>
    `${many(count, { one: "geplante Nachricht wurde", other: "geplante Nachrichten wurden" })} nicht gesendet.`,

  sections: { failed: "Nicht gesendet", scheduled: "Geplant", reminders: "Erinnerungen", saved: "Gemerkt" },
  empty:
    "Nichts für später. Im Menü einer Nachricht kannst du sie dir merken oder eine Erinnerung erstellen. Mit der Uhr neben „Senden“ planst du eine Nachricht.",
  more: (count) => `Mehr anzeigen (${count})`,
  to: (room) => `An ${room}`,
  inThread: (room) => `An einen Thread in ${room}`,
  lostRoom: "An einen Raum, in dem du nicht mehr bist",
  done: "Erledigt",
  changeTime: "Zeit ändern",
  timeChanged: (when) => `Verschoben auf ${when}`,
  edit: "Bearbeiten",
  editTitle: "Geplante Nachricht bearbeiten",
  text: "Nachricht",
  removeFiles: (names) => `Dateien entfernen: ${names}`,
  noText: "Gib einen Text ein oder lösche die Nachricht.",
  edited: "Änderungen gespeichert",
  sendNow: "Jetzt senden",
  sent: "Nachricht gesendet",
  delete: "Löschen",
  deleteTitle: "Geplante Nachricht löschen?",
  deleteWarning: "Sie wird nicht gesendet, und ihr Text und ihre Dateien werden gelöscht.",
  deleted: "Geplante Nachricht gelöscht",
  reminderDone: "Erinnerung entfernt",

  failures: {
    not_member: "Du bist nicht mehr in dem Raum.",
    room_archived: "Der Raum ist archiviert.",
    thread_deleted: "Die erste Nachricht des Threads wurde gelöscht.",
    file_missing: "Eine der Dateien fehlt.",
    token_ended: "Das Zugriffstoken, mit dem sie geplant wurde, gilt nicht mehr.",
    deactivated: "Dein Konto wurde deaktiviert.",
    refused: "Der Server hat sie abgelehnt.",
  },
  problems: {
    upgrade: "Die Server werden gerade aktualisiert. Versuch es danach noch einmal.",
    tooFar: "Wähle einen Zeitpunkt in den nächsten 366 Tagen.",
    past: "Dieser Zeitpunkt ist schon vorbei.",
    threadDeleted: "Die erste Nachricht des Threads wurde gelöscht.",
    fileMissing: "Eine der Dateien fehlt. Entferne die Dateien aus der Nachricht.",
    notScheduled: "Diese Nachricht wurde schon gesendet oder gelöscht.",
    notWaiting: "Diese Erinnerung wurde schon gesendet oder entfernt.",
  },
  limits: {
    saved: "Du kannst dir bis zu 500 Nachrichten merken. Markiere zuerst einige unter „Später“ als erledigt.",
    reminders:
      "Du kannst bis zu 100 offene Erinnerungen haben. Markiere zuerst einige unter „Später“ als erledigt.",
    scheduled: "Du kannst bis zu 100 Nachrichten planen. Sende oder lösche zuerst einige unter „Später“.",
  },
};
