// German texts of file cards and uploads.

import type { en } from "./en.ts";

export const de: typeof en = {
  openInTab: (name) => `${name} in neuem Tab öffnen`,
  notText: "Diese Datei ist kein Text. Lade sie herunter, um sie zu öffnen.",
  notLoaded: "Die Vorschau konnte nicht geladen werden. Schließ sie und versuch es noch einmal.",
  progress: (sent, size) => `${sent} von ${size}`,
  stop: (name) => `Hochladen von ${name} abbrechen`,
  stopped: "Hochladen abgebrochen",
  stoppedWithRest: "Hochladen abgebrochen. Der Rest deiner Nachricht steht wieder im Eingabefeld.",
  noField: "Öffne einen Raum, in dem du schreiben kannst, um eine Datei zu senden.",
  addedToRoom: "Zu deiner Nachricht im Raum hinzugefügt",
  missing: {
    not_included: "Nicht im Import enthalten",
    deleted: "Vor dem Import gelöscht",
    withheld: "Vom vorherigen Chat-Dienst zurückgehalten",
    too_large: "Zu groß für den Import",
  },
};
