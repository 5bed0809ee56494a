// German texts of slash commands.

import type { CommandWords } from "./en.ts";

export const de: CommandWords = {
  uses: {
    away: { arguments: "", meaning: "Als abwesend anzeigen" },
    back: { arguments: "", meaning: "Wieder als online anzeigen" },
    dm: { arguments: "@Name Text", meaning: "Wie /msg" },
    help: { arguments: "", meaning: "Hilfe öffnen" },
    msg: { arguments: "@Name Text", meaning: "Direktnachricht" },
    invite: { arguments: "@Name", meaning: "Personen hinzufügen" },
    me: { arguments: "Text", meaning: "Sag, was du tust" },
    remind: { arguments: "Text um 15:30", meaning: "Erinnerung erstellen" },
    shrug: { arguments: "Text", meaning: "¯\\_(ツ)_/¯ anhängen" },
    status: { arguments: ":emoji: Text", meaning: "Status setzen" },
    topic: { arguments: "Text", meaning: "Thema ändern" },
  },
  incomplete: (example) => `Da fehlt noch etwas. Schreib ${example}`,
  hasFiles: "Dieser Befehl lässt sich nicht mit Dateien senden. Entferne sie zuerst.",
  noTopic: "Direktnachrichten haben kein Thema.",
  topicInThread: "Threads haben kein Thema. Ändere es im Raum.",
  unknownPerson: (name) => `Hier heißt niemand „${name}“.`,
  ambiguousPerson: (one, other) =>
    `Damit können zwei Personen gemeint sein. Setz einen Doppelpunkt hinter den Namen: „${one}:“ oder „${other}:“.`,
  isMember: (names) => `${names.join(", ")} ${names.length === 1 ? "ist" : "sind"} schon in diesem Raum`,
  statusSet: (status) => `Status gesetzt: ${status}`,
  statusRemoved: "Status entfernt",

  title: "Befehle",
  question: "Rückfrage zu deinem Text",
  unknown: (name) => `/${name} ist kein Befehl.`,
  unchecked: (name) => `Die Befehle deines Teams lassen sich nicht laden. /${name} wurde nicht ausgeführt.`,
  misplaced: (name) =>
    `Das sieht aus wie der Befehl /${name}. Er muss ganz vorn stehen, mit einem Leerzeichen danach.`,
  oneLine: (name) => `/${name} muss in einer einzigen Zeile stehen.`,
  noText: (name) => `Sende /${name} ohne weiteren Text.`,
  instead: (name) => `In /${name} ändern`,
  runOwn: (name) => `Eingebautes /${name} verwenden`,
  sendAsMessage: "Als Nachricht senden",
  seeCommands: "Befehle ansehen",
  deactivated: (name) => `Das Konto von ${name} ist deaktiviert. Niemand liest, was du dort schreibst.`,
  nobodyReads: (name) => `Das Konto von ${name} ist deaktiviert. Niemand liest, was du hier schreibst.`,
  toYourself: "Du kannst dir nicht selbst schreiben. Wähle eine andere Person.",
  noConversation: (name) =>
    `Die Unterhaltung mit ${name} lässt sich gerade nicht beginnen. Versuch es gleich noch einmal.`,
  written: (name) => `Deine Nachricht steht in deiner Unterhaltung mit ${name}.`,
  openConversation: "Öffnen",
  noSubject: "Woran sollen wir dich erinnern?",
  forOthers: "Du kannst nur dich selbst erinnern, keine anderen Personen oder Räume. Schreib /remind mich …",
  noRepeats: "Erinnerungen lassen sich nicht wiederholen. Wähle einen einzelnen Tag.",
};
