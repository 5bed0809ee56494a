// German texts of the administration of groups.

import type { GroupWords } from "./en.ts";

export const de: GroupWords = {
  lead: "Eine Gruppe benachrichtigt mehrere Personen mit einer Erwähnung, etwa @design.",
  create: "Neue Gruppe",
  createAction: "Erstellen",
  find: "Gruppe suchen",
  none: "Noch keine Gruppen.",
  notFound: "Keine Gruppe gefunden.",
  full: (limit) => `Ein Team kann bis zu ${limit} Gruppen haben. Lösche zuerst eine.`,
  edit: "Bearbeiten",
  editOne: (name) => `@${name} bearbeiten`,
  name: "Name",
  description: "Beschreibung (optional)",
  save: "Speichern",
  saved: "Gruppe gespeichert",
  nameTaken:
    "Eine Person oder eine andere Gruppe heißt schon so, oder der Name ist reserviert. Wähle einen anderen.",
  invalid: (name, description) =>
    `Gib einen Namen mit bis zu ${name} sichtbaren Zeichen und eine Beschreibung mit bis zu ${description} Zeichen ein.`,
  gone: "Diese Gruppe oder Person gibt es nicht mehr.",
  delete: "Löschen",
  deleteOne: (name) => `@${name} löschen`,
  deleteWarning: "Die Gruppe kann nicht mehr erwähnt werden. Konten und Nachrichten bleiben erhalten.",
  findPerson: "Person suchen, um sie hinzuzufügen oder zu entfernen",
  nobodyFound: "Niemanden gefunden.",
  add: "Hinzufügen",
  addOne: (name) => `${name} hinzufügen`,
  remove: "Entfernen",
  removeOne: (name) => `${name} entfernen`,
  member: "In der Gruppe",
  deactivated: "In der Gruppe, aber deaktiviert",
  groupFull: (limit) => `Eine Gruppe kann bis zu ${limit} Mitglieder haben. Entferne zuerst eines.`,
};
