// German texts of a message's details.

import type { en } from "./en.ts";

export const de: typeof en = {
  way: "Ihr Weg, Schritt für Schritt",
  steps: {
    written: "Auf diesem Gerät geschrieben",
    uploading: "Wartet auf das Hochladen der Dateien",
    offline: "Wartet auf eine Verbindung",
    no_quorum: "Wartet auf eine Mehrheit der Server",
    postponed: "Um einen späteren Versuch gebeten",
    sent: "An die Server geschickt",
    proposed: "Vom leitenden Server vorgeschlagen",
    chosen: "Von der Mehrheit gespeichert",
    applied: "In den Raum aufgenommen",
    shown: "Auf diesem Gerät angezeigt",
  },
  sentAgain: (attempt) => `Erneut geschickt (${attempt}. Versuch)`,
  after: (time) => `nach ${time}`,
  within: (time) => `spätestens nach ${time}`,
  noTime: "keine Zeit gemeldet",
  measured: "Die Zeiten geben an, wann dieses Gerät nach seiner eigenen Uhr von einem Schritt erfahren hat.",
  notMeasured: (count) =>
    `Die Zeiten der Schritte kennt nur das Gerät, das eine Nachricht gesendet hat. Es behält sie für seine letzten ${count} Nachrichten.`,
  servers: "Was die Server wissen",
  when: "Serverzeit",
  place: "Position",
  placeText: (slot, seq) => `Slot ${slot} im Log, Ereignis ${seq} in diesem Raum`,
  placeHint: "Das Log ist die Liste der Änderungen, die alle Server in derselben Reihenfolge führen.",
  ballot: "Ballot",
  ballotText: (ballot, leader) => `${ballot}, vorgeschlagen von ${leader}`,
  ballotHint: (round, leader) => `${leader} hat in Wahlrunde ${round} die Leitung übernommen.`,
  acceptedBy: "Gespeichert auf",
  compacted: "Log gekürzt auf",
  compactedText: (names) => `${names} (die Nachricht selbst ist noch da)`,
  silent: "Antwortet nicht",
  appliedBy: "Sichtbar auf",
  notYet: "Noch nicht auf",
  unknown: "gerade nicht bekannt",
  id: "Nachrichten-ID",
};
