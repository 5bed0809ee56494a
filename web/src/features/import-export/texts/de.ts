// German texts of import, export, retention and erasure.

import { counter } from "../../../core/i18n/counter.ts";
import type { ImportExportWords } from "./en.ts";

const many = counter("de");
const messages = (count: number): string => many(count, { one: "Nachricht", other: "Nachrichten" });
const people = (count: number): string => many(count, { one: "Person", other: "Personen" });
const willBe = (count: number): string => many(count, { one: "Nachricht wird", other: "Nachrichten werden" });

export const de: ImportExportWords = {
  importing: {
    lead: "Importiere Personen, Räume und den Nachrichtenverlauf aus Slack oder Mattermost. Importierte Nachrichten gelten als gelesen und lösen keine Benachrichtigungen aus. Ein erneuter Import erzeugt keine Duplikate.",
    onlyOwners: "Nur Hauptadmins können importieren.",
    format: "Exportiert aus",
    file: "Exportdatei",
    fileHint: {
      slack: "Die ZIP-Datei, die Slack erstellt hat.",
      mattermost: "Ein Bulk-Export: eine ZIP- oder JSONL-Datei.",
    },
    choose: "Exportdatei auswählen",
    noFile: "Wähle zuerst eine Exportdatei aus.",
    mapping: "Benutzerzuordnung (optional)",
    mappingHint:
      "Eine CSV-Datei mit zwei Spalten: eine Person im Export und ihr Chatterbox-Konto. Standardmäßig werden Personen über ihre bestätigte E-Mail-Adresse zugeordnet.",
    chooseMapping: "CSV-Datei auswählen",
    remove: (name) => `${name} entfernen`,
    source: "Name des Quellservers (optional)",
    sourceHint:
      "Nur nötig, wenn du aus mehreren Mattermost-Servern importierst. Verwende für denselben Server immer denselben Namen.",
    publicTeams: "Teams öffentlich machen (optional)",
    publicTeamsHint:
      "Öffentliche Kanäle eines geschlossenen Teams oder Workspace werden private Räume. Die Kanäle der hier genannten Teams (durch Kommas getrennt) stehen stattdessen allen Mitgliedern offen.",
    latest: "Dies ist der neueste Export",
    latestHint:
      "Übernimmt Rollen und Mitgliedschaften auch dann, wenn der Export älter als ein früherer Import zu sein scheint.",
    keepRoles: "Admin-Rollen übernehmen",
    keepRolesHint:
      "Admins im Export werden hier Admins, und wer einen Raum erstellt hat, kann ihn verwalten.",
    fetchFiles: "Verlinkte Dateien abrufen",
    fetchFilesHint: "Lädt Dateien und Profilbilder herunter, die im Export nur verlinkt sind.",
    modes: { dry_run: "Probelauf", import: "Importieren", check: "Prüfen" },
    modesHint:
      "„Probelauf“ zeigt eine Vorschau des Imports. „Prüfen“ vergleicht den Export mit den Daten in Chatterbox. In beiden Fällen wird nichts geändert.",
    question: (file) => `${file} importieren?`,
    warning:
      "Der Import legt Konten und Räume an und fügt den Verlauf hinzu. Im Quellsystem entzogene Zugriffsrechte werden auch hier entzogen. Ein Import lässt sich nicht rückgängig machen.",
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
    keepOpen: "Du kannst diesen Dialog schließen, aber lass den Browser-Tab geöffnet.",
    stop: "Anhalten",
    stopped: "Angehalten. Du kannst mit derselben Datei neu starten, ohne dass Duplikate entstehen.",
    errors: {
      bad_request: "Diese Datei lässt sich nicht importieren.",
      too_large:
        "Diese Datei ist zu groß zum Hochladen. Der Betreiber kann sie über die Kommandozeile importieren.",
      overloaded:
        "Ein anderer Import läuft, oder die Server sind ausgelastet. Versuch es später noch einmal.",
      internal:
        "Die Verbindung ist abgebrochen. Du kannst mit derselben Datei neu starten, ohne dass Duplikate entstehen.",
    },
  },
  report: {
    titles: {
      dry_run: "Ergebnis des Probelaufs",
      import: "Ergebnis des Imports",
      check: "Ergebnis der Prüfung",
    },
    ended: {
      dry_run: "Der Probelauf ist abgeschlossen",
      import: "Der Import ist abgeschlossen",
      check: "Die Prüfung ist abgeschlossen",
    },
    complete: "Alle importierbaren Daten sind vorhanden.",
    incomplete: (count) =>
      `${many(count, { one: "Eintrag fehlt oder weicht", other: "Einträge fehlen oder weichen" })} ab.`,
    contents: "Inhalt",
    inExport: "Im Export",
    added: { dry_run: "Käme hinzu", import: "Neu", check: "Fehlt noch" },
    counts: {
      people: "Personen",
      rooms: "Räume",
      messages: "Nachrichten",
      replies: "Antworten",
      reactions: "Reaktionen",
      files: "Dateien",
    },
    skipped: "Übersprungene Einträge",
    withoutContent: "Dateien ohne Inhalt",
    renamed: "Namenskonflikte",
    kinds: { person: "Person", room: "Raum" },
    becomes: "wird zu",
    matched: "Personen, die schon ein Konto haben",
    is: "entspricht",
    rooms: "Nach Raum",
    room: (count, skipped, missing) =>
      [
        messages(count),
        skipped > 0 && `${skipped.toLocaleString("de")} übersprungen`,
        missing > 0 && many(missing, { one: "fehlt", other: "fehlen" }),
      ]
        .filter(Boolean)
        .join(", "),
    access: "Geänderte Zugriffsrechte",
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
    findings: "Hinweise",
    reasons: {
      event: "Übersprungen: Systemmeldung, etwa zu einem Beitritt",
      not_a_message: "Übersprungen: keine Nachricht",
      unknown_room: "Übersprungen: Der Export führt den Raum nicht auf",
      malformed: "Übersprungen: nicht lesbar",
      limit: "Übersprungen: überschreitet ein Limit von Chatterbox",
      picture_unusable: "Übersprungen: Das Bild ist unbrauchbar",
      file_not_included: "Der Export enthält die Datei nicht",
      file_deleted: "Die Datei wurde vor dem Export gelöscht",
      file_withheld: "Das Quellsystem hat die Datei nicht freigegeben",
      file_too_large: "Die Datei ist zu groß",
      fetch_failed: "Die Datei ließ sich nicht abrufen",
      missing: "Fehlt in Chatterbox",
      differs: "Weicht in Chatterbox ab",
      shortened: "Das Thema wurde gekürzt",
      access: "Geänderter Zugriff",
      deleted_here: "In Chatterbox gelöscht oder abgelaufen",
    },
    onlyFirst: (count) =>
      `Nur die ersten ${count.toLocaleString("de")} werden angezeigt. Die vollständige Liste liefert der Befehl chatterbox import.`,
  },
  unclaimed: {
    title: "Nicht übernommene Konten",
    none: "Es gibt keine Konten, die noch übernommen werden müssen.",
    lead: (count) =>
      `${many(count, { one: "importierte Person hat", other: "importierte Personen haben" })} noch kein Passwort. Das Passwort wird über einen persönlichen Link festgelegt. Jeder Link ist 3 Tage gültig und funktioniert nur einmal.`,
    noAddress: "keine E-Mail-Adresse",
    mail: (count) => `E-Mail an ${people(count)} senden`,
    mailWarning: "Jede Person bekommt einen neuen Link. Ihre früheren Links gelten dann nicht mehr.",
    downloadAll: "Alle Links herunterladen",
    downloadRest: (count) => `${many(count, { one: "übrigen Link", other: "übrige Links" })} herunterladen`,
    downloadWarning:
      "Wer einen Link hat, kann das Konto übernehmen. Gib ihn also nur der richtigen Person. Ihre früheren Links gelten dann nicht mehr.",
    progress: "Links werden erstellt",
    mailed: (count, total) => `E-Mail an ${count.toLocaleString("de")} von ${people(total)} gesendet.`,
    downloaded: (count, total) =>
      `Die Datei enthält Links für ${count.toLocaleString("de")} von ${people(total)}.`,
    passwordsOff:
      "Die Anmeldung mit Passwort ist deaktiviert. Diese Personen müssen sich mit derselben E-Mail-Adresse per SSO oder LDAP anmelden.",
  },
  exporting: {
    lead: "Lade Personen, öffentliche Räume, Nachrichten und Dateien als ZIP-Datei im Bulk-Format von Mattermost herunter. Jeder Export wird im Audit-Protokoll erfasst.",
    withPrivate: "Private Räume und Direktnachrichten einschließen",
    privateHint:
      "Der Export enthält dann alle privaten Unterhaltungen, auch solche, an denen du nicht beteiligt bist.",
    onlyOwners: "Nur Hauptadmins können private Räume und Direktnachrichten exportieren.",
    start: "Export herunterladen",
    started: "Der Download wurde gestartet",
  },
  retention: {
    lead: "Eine Aufbewahrungsrichtlinie löscht Nachrichten samt Dateien nach einer festgelegten Frist endgültig. Die Richtlinie eines Raums hat Vorrang vor der Team-Richtlinie.",
    onlyOwners: "Nur Hauptadmins können Aufbewahrungsrichtlinien ändern.",
    team: "Ganzes Team",
    forEver: "Unbegrenzt aufbewahren",
    asTeam: "Team-Richtlinie verwenden",
    after: (count) => `Nach ${many(count, { one: "Tag", other: "Tagen" })} löschen`,
    afterDays: "Nach einer Frist löschen",
    hold: "Löschsperre: nicht automatisch löschen",
    waiting: (count) => `${willBe(count)} demnächst gelöscht`,
    change: "Ändern",
    room: "Richtlinie für einen Raum",
    add: "Hinzufügen",
    title: (subject) => `Aufbewahrung: ${subject}`,
    rule: "Nachrichten",
    days: "Tage",
    daysWrong: (max) => `Gib eine ganze Zahl von 1 bis ${max} ein.`,
    preview: "Vorschau",
    nothing: "Keine Nachricht ist alt genug, um jetzt gelöscht zu werden.",
    due: (count) => `${willBe(count)} in den nächsten Minuten endgültig gelöscht.`,
    dueAtLeast: (count) =>
      `Mindestens ${willBe(count)} endgültig gelöscht. Für eine genaue Zählung sind es zu viele Nachrichten.`,
    elsewhere: "Räume, die du nicht siehst",
    otherRooms: (count) => many(count, { one: "weiterer Raum", other: "weitere Räume" }),
    save: "Speichern",
    saveAndDelete: "Speichern und löschen",
    saved: "Aufbewahrungsrichtlinie gespeichert",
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
      "Das lässt sich nicht rückgängig machen. Das Konto wird dauerhaft geschlossen und erscheint als ehemaliges Mitglied. Profil, Profilbild, E-Mail-Adressen, Erinnerungen sowie gespeicherte und geplante Nachrichten werden gelöscht.",
    messages: "Nachrichten und Dateien dieses Kontos",
    keep: "Ohne Namen behalten",
    remove: "Löschen, außer in Räumen mit Löschsperre",
    choose: "Wähle aus, was mit den Nachrichten geschieht.",
    action: "Endgültig löschen",
    done: "Konto gelöscht",
  },
};
