// German texts of profile pictures.

import type { en } from "./en.ts";

export const de: typeof en = {
  upload: "Profilbild hochladen",
  remove: "Entfernen",
  saved: "Profilbild gespeichert",
  removed: "Profilbild entfernt",
  offer: "Mit einem Profilbild erkennt dich dein Team leichter.",
  decline: "Vorerst kein Profilbild",
  crop: "Foto zuschneiden",
  photo: "Sichtbarer Ausschnitt des Fotos",
  zoom: "Zoom",
  cropHint: "Zieh das Foto oder verschiebe es mit den Pfeiltasten.",
  save: "Speichern",
  unreadable: "Diese Datei ist kein lesbares Bild. Wähle ein JPEG, PNG, GIF oder WebP.",
  tooLarge: (mib) =>
    `Diese Datei ist zu groß, oder dein Speicher ist voll. Wähle ein JPEG oder PNG oder eine Datei bis ${mib} MB.`,
  noSpace: "Für dein Profilbild ist kein Speicher frei. Lösche einige deiner Dateien oder frag einen Admin.",
  removeOther: "Profilbild entfernen",
  removeOf: (name) => `Profilbild von ${name} entfernen`,
  removeWarning: "Stattdessen erscheinen die Initialen. Die Person kann ein neues Profilbild hochladen.",
};
