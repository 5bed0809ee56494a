// German texts around the blocks of bots' messages.

import type { BlockWords } from "./en.ts";

export const de: BlockWords = {
  picture: "Bild",
  choose: "Auswählen…",
  send: "Senden",
  pressEnter: "Drück Enter, um deine Auswahl zu senden",
  question: "Bist du sicher?",
  askedBy: (bot) => `Diese Frage stellt der Bot ${bot}.`,
  confirm: "Weiter",
  sent: (bot) => `An ${bot} gesendet`,
  changed:
    "Diese Nachricht wurde geändert oder gelöscht, darum wurde nichts gesendet. Sieh sie dir noch einmal an.",
  expired: "Diese Nachricht ist zu alt, darum wurde nichts gesendet. Frag den Bot noch einmal.",
  archived: "Dieser Raum ist archiviert, darum funktionieren die Schaltflächen nicht mehr.",
  unanswered: (bot) =>
    `Der Server hat nicht geantwortet. Prüf, ob ${bot} die Aktion ausgeführt hat, bevor du es noch einmal versuchst.`,
};
