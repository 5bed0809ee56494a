// German texts of import, export, retention and erasure.

import { counter } from "../counter.ts";
import type { MovingWords } from "./en.ts";

const many = counter("de");
const messages = (count: number): string => many(count, { one: "Nachricht", other: "Nachrichten" });
const people = (count: number): string => many(count, { one: "Person", other: "Personen" });
const willBe = (count: number): string => many(count, { one: "Nachricht wird", other: "Nachrichten werden" });

export const de: MovingWords = {
  importing: {
    lead: "Hol Personen, Räume und den Verlauf aus Slack oder Mattermost herüber. Der Verlauf benachrichtigt niemanden und gilt als gelesen. Du kannst einen Import wiederholen: Er ergänzt nur, was neu ist.",
    onlyOwners: "Nur Hauptadmins können importieren.",
    format: "Exportiert aus",
    file: "Export",
    fileHint: {
      slack: "Die ZIP-Datei, die Slack erstellt hat.",
      mattermost: "Ein Bulk-Export: eine ZIP- oder JSONL-Datei.",
    },
    choose: "Export auswählen",
    noFile: "Wähl zuerst den Export aus.",
    mapping: "Wer ist wer (optional)",
    mappingHint:
      "Eine CSV-Datei mit zwei Spalten: eine Person im Export und ihr Konto hier. Ohne sie werden Personen über ihre bestätigte E-Mail-Adresse zugeordnet.",
    chooseMapping: "CSV-Datei auswählen",
    remove: (name) => `${name} entfernen`,
    source: "Name des Servers (optional)",
    sourceHint:
      "Nur wenn du aus mehreren Mattermost-Servern importierst. Nimm für denselben Server immer denselben Namen.",
    publicTeams: "Teams öffentlich machen (optional)",
    publicTeamsHint:
      "Öffentliche Kanäle eines geschlossenen Teams oder Workspace werden private Räume. Die Kanäle der hier genannten Teams (durch Kommas getrennt) stehen stattdessen allen Mitgliedern offen.",
    latest: "Dies ist der neueste Export",
    latestHint:
      "Übernimmt Rollen und Mitgliedschaften auch dann, wenn er älter als ein früherer Import wirkt.",
    keepRoles: "Admin-Rollen übernehmen",
    keepRolesHint:
      "Admins im Export werden hier Admins, und wer einen Raum erstellt hat, kann ihn verwalten.",
    fetchFiles: "Verlinkte Dateien abrufen",
    fetchFilesHint: "Der Server dieses Chats lädt die Dateien und Fotos, auf die der Export nur verweist.",
    modes: { dry_run: "Ausprobieren", import: "Importieren", check: "Prüfen" },
    modesHint:
      "Ausprobieren zeigt, was ein Import tun würde. Prüfen vergleicht den Export mit diesem Chat. Beides ändert nichts.",
    question: (file) => `${file} importieren?`,
    warning:
      "Das legt Konten und Räume an, fügt den Verlauf hinzu und entzieht Zugriffe, die im bisherigen Chat geendet haben. Ein Import lässt sich nicht rückgängig machen.",
    running: { dry_run: "Der Probelauf läuft", import: "Der Import läuft", check: "Die Prüfung läuft" },
    steps: {
      uploading: "Hochladen",
      reading: "Export lesen",
      people: "Personen",
      rooms: "Räume",
      history: "Verlauf",
      checking: "Vergleichen",
    },
    left: (duration) => `noch etwa ${duration}`,
    keepOpen: "Du kannst dieses Fenster schließen, aber lass die Seite geöffnet.",
    stop: "Anhalten",
    stopped: "Angehalten. Wenn du mit derselben Datei neu beginnst, kommt nichts doppelt hinzu.",
    errors: {
      bad_request: "Diese Datei lässt sich nicht importieren.",
      too_large:
        "Diese Datei ist zu groß für die Seite. Wer diesen Chat betreibt, kann sie mit einem Befehl importieren.",
      overloaded:
        "Ein anderer Import läuft, oder die Server sind ausgelastet. Versuch es später noch einmal.",
      internal: "Die Verbindung ist abgebrochen. Beginn mit derselben Datei neu: Nichts kommt doppelt hinzu.",
    },
  },
  report: {
    titles: {
      dry_run: "Was ein Import tun würde",
      import: "Ergebnis des Imports",
      check: "Ergebnis der Prüfung",
    },
    ended: {
      dry_run: "Der Probelauf ist fertig",
      import: "Der Import ist fertig",
      check: "Die Prüfung ist fertig",
    },
    complete: "Alles, was sich importieren lässt, ist hier.",
    incomplete: (count) =>
      `${many(count, { one: "Eintrag fehlt oder weicht", other: "Einträge fehlen oder weichen" })} ab.`,
    contents: "Inhalt",
    inExport: "Im Export",
    added: { dry_run: "Käme hinzu", import: "Neu", check: "Noch nicht hier" },
    counts: {
      people: "Personen",
      rooms: "Räume",
      messages: "Nachrichten",
      replies: "Antworten",
      reactions: "Reaktionen",
      files: "Dateien",
    },
    skipped: "Ausgelassene Einträge",
    withoutContent: "Dateien ohne Inhalt",
    renamed: "Schon vergebene Namen",
    kinds: { person: "Person", room: "Raum" },
    becomes: "wird zu",
    matched: "Personen, die schon ein Konto haben",
    is: "ist",
    rooms: "Nach Raum",
    room: (count, skipped, missing) =>
      [
        messages(count),
        skipped > 0 && `${skipped.toLocaleString("de")} ausgelassen`,
        missing > 0 && many(missing, { one: "fehlt", other: "fehlen" }),
      ]
        .filter(Boolean)
        .join(", "),
    access: "Geänderte Zugriffe",
    accessKinds: {
      older_export: "Dieser Export ist älter als ein früherer Import",
      needs_review: "Bitte prüfen: hier mehr Zugriff als im Export",
      private_room: "Privater Raum",
      public_room: "Für alle Mitglieder geöffnet",
      deactivated: "Konto deaktiviert",
      role_lowered: "Rolle herabgestuft",
      removed: "Aus einem Raum entfernt",
      not_added: "Nicht zu einem Raum hinzugefügt",
      new_admin: "Neuer Admin",
      matched: "Der Verlauf geht an ein bestehendes Konto",
      added: "Zu einem Raum hinzugefügt",
      other_readers: "Alle Mitglieder können öffentliche Räume lesen",
    },
    findings: "Befunde",
    reasons: {
      event: "Ausgelassen: ein Hinweis wie ein Beitritt, keine Nachricht",
      not_a_message: "Ausgelassen: keine Nachricht",
      unknown_room: "Ausgelassen: Der Export führt den Raum nicht auf",
      malformed: "Ausgelassen: nicht lesbar",
      limit: "Ausgelassen: über einer Grenze dieses Chats",
      picture_unusable: "Ausgelassen: Das Bild ist unbrauchbar",
      file_not_included: "Der Export enthält die Datei nicht",
      file_deleted: "Die Datei wurde vor dem Export gelöscht",
      file_withheld: "Der alte Chat hat die Datei zurückgehalten",
      file_too_large: "Die Datei ist zu groß",
      fetch_failed: "Die Datei ließ sich nicht abrufen",
      missing: "Fehlt in diesem Chat",
      differs: "Weicht in diesem Chat ab",
      shortened: "Das Thema wurde gekürzt",
      access: "Geänderter Zugriff",
      deleted_here: "In diesem Chat gelöscht oder abgelaufen",
    },
    onlyFirst: (count) =>
      `Nur die ersten ${count.toLocaleString("de")} stehen hier. Der Befehl chatterbox import nennt alle.`,
  },
  unclaimed: {
    title: "Nicht übernommene Konten",
    none: "Keine importierte Person wartet auf ihr Konto.",
    lead: (count) =>
      `${many(count, { one: "importierte Person hat", other: "importierte Personen haben" })} noch kein Passwort. Mit einem persönlichen Link lässt sich eines wählen. Er gilt einmal, 3 Tage lang.`,
    noAddress: "keine E-Mail-Adresse",
    mail: (count) => `E-Mail an ${people(count)} senden`,
    mailWarning: "Jede Person bekommt einen neuen Link. Ihre früheren Links gelten dann nicht mehr.",
    downloadAll: "Alle Links herunterladen",
    downloadRest: (count) => `${many(count, { one: "Link", other: "Links" })} ohne Adresse herunterladen`,
    downloadWarning:
      "Wer einen Link hat, kann das Konto übernehmen. Gib ihn also nur der richtigen Person. Ihre früheren Links gelten dann nicht mehr.",
    progress: "Links erstellen",
    mailed: (count, total) => `E-Mail an ${count.toLocaleString("de")} von ${people(total)} gesendet.`,
    downloaded: (count, total) =>
      `Die Datei enthält Links für ${count.toLocaleString("de")} von ${people(total)}.`,
    passwordsOff:
      "Passwörter sind aus, also melden sich diese Personen über einen Anbieter an, der ihre E-Mail-Adresse kennt.",
  },
  exporting: {
    lead: "Lade den Chat herunter, wie er jetzt ist: Personen, öffentliche Räume, Nachrichten und Dateien in einer ZIP-Datei im Bulk-Format von Mattermost. Jeder Export steht im Protokoll.",
    withPrivate: "Private Räume und Direktnachrichten einschließen",
    privateHint: "Die Datei enthält dann die privaten Unterhaltungen aller, auch die ohne dich.",
    onlyOwners: "Nur Hauptadmins können private Räume und Direktnachrichten exportieren.",
    start: "Export herunterladen",
    started: "Das Herunterladen hat begonnen",
  },
  retention: {
    lead: "Nachrichten, die älter sind, als ihre Regel erlaubt, werden mit ihren Dateien endgültig gelöscht. Die Regel eines Raums geht der des Teams vor.",
    onlyOwners: "Nur Hauptadmins können diese Regeln ändern.",
    team: "Ganzes Team",
    forEver: "Für immer aufbewahren",
    asTeam: "Wie im ganzen Team",
    after: (count) => `Nach ${many(count, { one: "Tag", other: "Tagen" })} löschen`,
    afterDays: "Nach einer Anzahl von Tagen löschen",
    hold: "Löschsperre: nichts löschen",
    waiting: (count) => `${willBe(count)} demnächst gelöscht`,
    change: "Ändern",
    room: "Eine Regel für einen Raum",
    add: "Hinzufügen",
    title: (subject) => `Aufbewahrung: ${subject}`,
    rule: "Nachrichten",
    days: "Tage",
    daysWrong: (max) => `Gib eine ganze Zahl von 1 bis ${max} ein.`,
    preview: "Vorschau",
    nothing: "Keine Nachricht ist alt genug, um jetzt gelöscht zu werden.",
    due: (count) => `${willBe(count)} in den nächsten Minuten endgültig gelöscht.`,
    dueAtLeast: (count) =>
      `Mindestens ${willBe(count)} endgültig gelöscht. In diesem Chat sind es zu viele, um alle zu zählen.`,
    elsewhere: "Räume, die du nicht siehst",
    otherRooms: (count) => many(count, { one: "weiterer Raum", other: "weitere Räume" }),
    save: "Speichern",
    saveAndDelete: "Speichern und löschen",
    saved: "Regel gespeichert",
  },
  own: {
    download: "Meine Daten herunterladen",
    downloadLead: "Dein Profil, deine Nachrichten und deine Dateien in einer ZIP-Datei.",
    erase: "Mein Konto löschen",
    eraseLead:
      "Entfernt deinen Namen und deine persönlichen Daten endgültig. Du wählst, was mit deinen Nachrichten geschieht.",
    onlyOwner: "Du bist der einzige Hauptadmin. Mach zuerst jemand anderen zum Hauptadmin.",
  },
  erasure: {
    open: "Löschen",
    mark: "gelöscht",
    title: (name) => `Konto von ${name} löschen`,
    warning:
      "Das lässt sich nicht rückgängig machen. Das Konto kann sich nie wieder anmelden und erscheint als ehemaliges Mitglied. Profil, Foto, E-Mail-Adressen, Erinnerungen sowie gespeicherte und geplante Nachrichten werden gelöscht.",
    messages: "Nachrichten und Dateien dieses Kontos",
    keep: "Behalten, ohne den Namen",
    remove: "Löschen, außer in Räumen mit Löschsperre",
    choose: "Wähl aus, was mit den Nachrichten geschieht.",
    action: "Endgültig löschen",
    done: "Konto gelöscht",
  },
};
