// German texts of a message's details.

import type { en } from "./en.ts";

export const de: typeof en = {
  way: "Schritt für Schritt",
  steps: {
    written: "Auf diesem Gerät geschrieben",
    uploading: "Wartet auf das Hochladen der Dateien",
    offline: "Wartet auf eine Verbindung",
    no_quorum: "Wartet auf eine Mehrheit der Server",
    postponed: "Server hat um einen späteren Versuch gebeten",
    sent: "An die Server geschickt",
    proposed: "Vom Leader vorgeschlagen",
    chosen: "Von der Mehrheit gespeichert",
    applied: "Zum Raum hinzugefügt",
    shown: "Auf diesem Gerät angezeigt",
  },
  sentAgain: (attempt) => `Erneut geschickt (${attempt}. Versuch)`,
  after: (time) => `nach ${time}`,
  within: (time) => `spätestens nach ${time}`,
  noTime: "keine Zeit gemeldet",
  measured: "Die Zeiten geben an, wann dieses Gerät nach seiner eigenen Uhr von einem Schritt erfahren hat.",
  notMeasured: (count) =>
    `Die Zeiten kennt nur das Gerät, das die Nachricht gesendet hat. Es speichert sie für seine letzten ${count} Nachrichten.`,
  servers: "Serverdetails",
  when: "Serverzeit",
  place: "Position",
  placeText: (slot, seq) => `Slot ${slot} im Log, Ereignis ${seq} in diesem Raum`,
  placeHint: "Das Log ist die Liste der Änderungen, die alle Server in derselben Reihenfolge führen.",
  ballot: "Ballot",
  ballotText: (ballot, leader) => `${ballot}, vorgeschlagen von ${leader}`,
  ballotHint: (round, leader) => `${leader} wurde in Wahlrunde ${round} zum Leader gewählt.`,
  acceptedBy: "Gespeichert auf",
  compacted: "Log kompaktiert auf",
  compactedText: (names) => `${names} (die Nachricht selbst ist noch da)`,
  silent: "Antwortet nicht",
  appliedBy: "Sichtbar auf",
  notYet: "Noch nicht auf",
  unknown: "gerade nicht bekannt",
  id: "Nachrichten-ID",
};
