// German texts.

import { counter } from "./counter.ts";
import type { Words } from "./en.ts";

const NUMBERS = ["keiner", "einer", "zwei", "drei", "vier"];
const many = counter("de");

export const de: Words = {
  errors: {
    bad_request: "Das hat nicht geklappt. Prüf deine Eingabe und versuch es noch einmal.",
    unauthenticated: "Du wurdest abgemeldet.",
    forbidden_origin:
      "Von dieser Adresse aus geht das nicht. Öffne den Chat unter seiner gewohnten Adresse. Ist es die gewohnte, muss ihr Proxy den Header Host weitergeben.",
    forbidden: "Dafür fehlt dir die Berechtigung.",
    not_found: "Diesen Raum oder diese Nachricht gibt es nicht mehr.",
    not_member: "Du bist nicht in diesem Raum. Tritt ihm zuerst bei.",
    name_taken: "Dieser Name ist schon vergeben.",
    wrong_credentials: "Name oder Passwort stimmt nicht.",
    sign_up_closed: "Für ein neues Konto brauchst du eine Einladung.",
    room_archived: "Dieser Raum ist archiviert. Du kannst ihn lesen, aber nichts mehr schreiben.",
    too_large: "Das ist zu lang.",
    rate_limited: "Das ging etwas zu schnell. Versuch es gleich noch einmal.",
    no_quorum: "Zu viele Server sind ausgefallen. Versuch es noch einmal, wenn sie wieder laufen.",
    overloaded: "Die Server sind gerade ausgelastet. Versuch es gleich noch einmal.",
    behind: "Der Server holt noch auf. Versuch es gleich noch einmal.",
    no_space: "Auf den Servern ist kein Speicherplatz mehr frei. Sag deinem Admin Bescheid.",
    internal: "Der Server ist nicht erreichbar. Versuch es gleich noch einmal.",
  },
  people: {
    room: {
      open: "Details zum Raum",
      private: "Privat",
      privateHint: "Nur wer hinzugefügt wird, kann diesen Raum sehen und finden.",
      directHint: "Zu dieser Unterhaltung kommt niemand dazu. Beginn dafür eine neue.",
      topic: "Thema",
      add: "Personen hinzufügen",
      find: "Personen suchen",
      notFound: "Niemanden gefunden.",
      remove: "Entfernen",
      removeOne: (name) => `${name} entfernen`,
      removeFrom: (name, room) => `${name} aus ${room} entfernen?`,
      removeHint: "Ein neuer Beitritt ist jederzeit möglich.",
      removeHintPrivate: "Die Person sieht den Raum erst wieder, wenn jemand sie hinzufügt.",
      archive: "Raum archivieren",
      restore: "Raum wiederherstellen",
      archiveTitle: (room) => `${room} archivieren?`,
      leaveTitle: (room) => `${room} verlassen?`,
      leftNow: (room) => `Du hast ${room} verlassen`,
      leaveHint: "Du kannst jederzeit wieder beitreten.",
      leaveHintPrivate: "Zurück kommst du nur, wenn dich jemand aus dem Raum hinzufügt.",
      archiveHint: "Einen archivierten Raum können alle lesen, aber niemand kann mehr schreiben.",
      isArchived: "archiviert",
      added: (name) => `${name} wurde hinzugefügt`,
      removed: (name) => `${name} wurde entfernt`,
      renamed: (who, name) => `${who} hat den Raum in ${name} umbenannt`,
      topicSet: (who, topic) =>
        topic === "" ? `${who} hat das Thema entfernt` : `${who} hat das Thema geändert: ${topic}`,
      archived: (who) => `${who} hat den Raum archiviert`,
      restored: (who) => `${who} hat den Raum wiederhergestellt`,
    },
    notifications: {
      title: "Benachrichtigungen",
      levels: {
        all: "Alle Nachrichten",
        mentions: "Nur Erwähnungen",
        nothing: "Keine (stumm)",
      },
      mentionsHint: (name) => `@${name} und @room`,
      nothingHint: "Der Raum bleibt in der Liste, erscheint aber nie als ungelesen",
      favourite: "Zu den Favoriten",
    },
    direct: {
      title: "Neue Direktnachricht",
      open: "Starten",
      chosen: "Ausgewählt",
      without: (name) => `${name} entfernen`,
      alone: "Bisher bist du allein hier.",
    },
  },
  cancel: "Abbrechen",
  waiting: "Noch nicht gespeichert",
  close: "Schließen",
  loading: "Wird geladen…",
  back: "Zurück zur Übersicht",
  rooms: {
    title: "Räume",
    create: "Neuer Raum",
    browse: "Räume entdecken",
    leave: "Raum verlassen",
    unread: "ungelesen",
    mentions: (count) => many(count, { one: "Erwähnung", other: "Erwähnungen" }),
    none: "Noch keine Räume",
    noneText: "Leg einen an oder schau, welche es schon gibt.",
    choose: "Such dir einen Raum aus",
    members: (count) => many(count, { one: "Mitglied", other: "Mitglieder" }),
  },
  composer: {
    label: (room) => `Nachricht an ${room}`,
    placeholder: (room) => `Nachricht an ${room}`,
    send: "Senden",
    hint: "Enter sendet · Umschalt+Enter für eine neue Zeile",
    tooLong: "Diese Nachricht ist zu lang. Kürze sie oder schick sie in Teilen.",
    notStored:
      "Deine Nachricht konnte auf diesem Gerät nicht gespeichert werden und wurde nicht gesendet. Versuch es noch einmal.",
    mention: "Jemanden erwähnen",
  },
  recovery: {
    title: "Seite neu laden",
    notLoaded:
      "Dieser Teil der Seite konnte nicht geladen werden. Was du geschrieben hast, bleibt erhalten.",
    broken: "Auf dieser Seite ist etwas schiefgegangen. Was du geschrieben hast, bleibt erhalten.",
    notSaved: (what, why) => `Nicht gespeichert: ${what}. ${why}`,
    notStored:
      "Dieses Gerät kann keine Nachrichten speichern. Lass die Seite offen, bis deine gesendet ist.",
  },
  timeline: {
    bot: "Bot",
    log: (room) => `Nachrichten in ${room}`,
    today: "Heute",
    yesterday: "Gestern",
    new: "Neu",
    beginning: (room) => `Hier fängt ${room} an.`,
    beginningDirect: (names) => `Hier fängt deine Unterhaltung mit ${names} an.`,
    gap: (count) =>
      `${many(count, { one: "weitere Nachricht", other: "weitere Nachrichten" })} laden`,
    gapFailed: "Das Laden hat nicht geklappt. Noch einmal versuchen",
    latest: "Zum Neuesten",
    latestUnread: (count) => many(count, { one: "neue Nachricht", other: "neue Nachrichten" }),
    created: (name) => `${name} hat diesen Raum erstellt`,
    createdDirect: (name) => `${name} hat diese Unterhaltung begonnen`,
    joined: (name) => `${name} ist beigetreten`,
    joinedMany: (name, others) =>
      `${name} und ${many(others, { one: "weitere Person", other: "weitere" })} sind beigetreten`,
    left: (name) => `${name} hat den Raum verlassen`,
    pinned: (name) => `${name} hat eine Nachricht angeheftet`,
    reacted: (name, emoji, text) => `${name} hat mit ${emoji} reagiert auf: ${text}`,
    reactedYourself: (emoji) => `Du hast mit ${emoji} reagiert`,
    quiet: "Hier steht, was auf deinen Servern passiert. Nur das System schreibt in diesen Raum.",
    nothing: "Noch keine Ereignisse.",
  },
  actions: {
    label: "Aktionen für diese Nachricht",
    react: "Reagieren",
    emoji: "Emoji",
    reactionOf: (emoji, names) => `${emoji} von ${names}`,
    reply: "Im Thread antworten",
    answers: "Antwort auf eine frühere Nachricht",
    replies: (count) => many(count, { one: "Antwort", other: "Antworten" }),
    lastReply: (time) => `zuletzt um ${time}`,
    lastReplyOn: (day) => `zuletzt am ${day}`,
    repliesTo: (name) => `an ${name}:`,
    pin: "Anheften",
    unpin: "Nicht mehr anheften",
    pinned: "Angeheftet",
    unpinned: "Nicht mehr angeheftet",
    notSent: "⚠️ Deine geplante Nachricht wurde nicht gesendet.",
    more: "Weitere Aktionen",
    markUnread: "Ab hier als ungelesen markieren",
    markedUnread: "Als ungelesen markiert",
    copy: "Text kopieren",
    link: "Link kopieren",
    versions: "Bearbeitungsverlauf",
    edit: "Bearbeiten",
    edited: "(bearbeitet)",
    save: "Speichern",
    delete: "Löschen",
    deleteTitle: "Diese Nachricht für alle löschen?",
    deleteReally: "Für alle löschen",
    deleted: "Diese Nachricht wurde gelöscht.",
    deletedNow: "Nachricht gelöscht",
    remove: "Nachricht entfernen",
    removeTitle: "Diese Nachricht für alle entfernen?",
    removeReally: "Für alle entfernen",
    removed: "Diese Nachricht wurde von der Moderation entfernt.",
  },
  panel: {
    thread: "Thread",
    versions: "Bearbeitungsverlauf",
    pins: "Angeheftete Nachrichten",
    files: "Dateien",
    search: "Suche",
    noPins: "Noch nichts angeheftet. Hefte an, was alle wiederfinden sollen.",
    noFiles: "Noch keine Dateien.",
    reply: "Antworten…",
    jump: "Im Raum ansehen",
    notThere: "Diese Nachricht wurde nicht gefunden.",
  },
  states: {
    queued: "Auf diesem Gerät gespeichert, wird später gesendet",
    proposed: "Wird gesendet…",
    chosen: "Auf den meisten Servern gespeichert",
    applied: "Gesendet",
    failed: "Nicht gesendet",
    waiting: "Gespeichert, wartet auf Verbindung",
  },
  failed: {
    retry: "Noch einmal senden",
    copy: "Kopieren",
    copied: "Kopiert",
    notCopied: "Kopieren hat nicht geklappt. Markiere den Text und kopiere ihn selbst.",
    dismiss: "Verwerfen",
  },
  banner: {
    details: "Details",
    reconnecting: "Verbindung wird wiederhergestellt…",
    blocked:
      "Die Live-Verbindung ist blockiert. Bitte deinen Admin, im Proxy WebSockets zu erlauben; das Log des Servers nennt, was fehlt.",
    noQuorum: (down, voters) =>
      `Senden pausiert: ${down} von ${many(voters, { one: "Server", other: "Servern" })} ${down === 1 ? "ist" : "sind"} ausgefallen.`,
    noAnswer: "Senden pausiert: Die Server antworten nicht.",
    waiting: (count) =>
      count === 0
        ? "Du kannst weiterschreiben."
        : `${many(count, { one: "Nachricht ist", other: "Nachrichten sind" })} auf diesem Gerät gespeichert und ${count === 1 ? "wird" : "werden"} automatisch gesendet.`,
    back: (missed) =>
      missed === 0
        ? "Du bist wieder verbunden."
        : `Du bist wieder verbunden. ${many(missed, { one: "neue Nachricht", other: "neue Nachrichten" })}.`,
    stopped: "Die Verbindung wurde getrennt. Lade die Seite neu, um weiterzumachen.",
    reload: "Neu laden",
  },
  cluster: {
    title: "Server",
    unknown: "Serverstatus unbekannt",
    noQuorum: "Senden pausiert",
    summary: (up, voters, spare) =>
      voters === 1 && up === 1 ? "Der Server läuft" : `${up} von ${many(voters, { one: "Server", other: "Servern" })} ${up === 1 ? "läuft" : "laufen"} · ${
        spare < 0
          ? "Senden pausiert"
          : spare === 0
            ? "keiner darf mehr ausfallen"
            : `${NUMBERS[spare] ?? spare} ${spare === 1 ? "darf" : "dürfen"} ausfallen`
      }`,
    gateway: "Gateway",
    membership: "Mitgliederverwaltung",
    answers: "läuft",
    absent: "antwortet nicht",
    replica: "Server",
    role: "Rolle",
    ballot: "Ballot",
    decided: "Bestätigt",
    applied: "Übernommen",
    lag: "Rückstand",
    suspected: "antwortet nicht",
    roles: {
      leader: "Leader",
      follower: "Follower",
      candidate: "Kandidat",
      unreachable: "nicht erreichbar",
    },
    epoch: "Epoche",
    open: "Serverstatus",
    meaningWell: (majority, voters) =>
      voters === 1
        ? "Jede Nachricht liegt auf deinem Server, bevor sie als gesendet gilt."
        : `Jede Nachricht liegt auf mindestens ${majority} von ${voters} Servern, bevor sie als gesendet gilt. ${
            voters - majority === 1
              ? "Fällt ein Server aus"
              : `Fallen bis zu ${voters - majority} Server aus`
          }, geht nichts verloren.`,
    meaningLast:
      "Alles läuft. Fällt noch ein Server aus, pausiert das Senden, bis er zurück ist. Verloren geht nichts.",
    meaningNone: (majority) =>
      `Das Senden pausiert, bis wieder ${majority === 1 ? "ein Server läuft" : `${majority} Server laufen`}. Was du schreibst, bleibt auf diesem Gerät und wird später gesendet.`,
    uptime: (time) => `läuft seit ${time}`,
    log: (size) => `Log ${size}`,
    disk: (time) => `Schreiben auf die Platte: ${time}`,
    timeline: "Letzte Ereignisse",
    allEvents: (room) => `Alle in #${room} ansehen`,
    latency: {
      title: "Wie schnell Nachrichten sicher sind",
      none: "Schreib eine Nachricht, um zu sehen, wie schnell sie gespeichert ist.",
      figures: (p50, p99, count) =>
        count === 1
          ? `Deine letzte Nachricht brauchte ${p50}.`
          : `Deine letzten ${many(count, { one: "Nachricht", other: "Nachrichten" })}: meist ${p50}, fast immer unter ${p99}.`,
    },
  },
  body: {
    more: "Mehr anzeigen",
    less: "Weniger anzeigen",
    copyCode: "Kopieren",
    code: (language) => (language === undefined ? "Code" : `Code: ${language}`),
    table: "Tabelle",
    done: "erledigt",
    open: "offen",
  },
  profile: {
    open: (name) => `Profil von ${name}`,
    message: "Nachricht",
    mention: "Erwähnen",
    localTime: (time) => `Ortszeit: ${time}`,
  },
  sidebar: {
    palette: "Suchen oder wechseln…",
    paletteKeys: "Strg K",
    administration: "Verwaltung",
    unread: "Ungelesen",
    mentions: "Erwähnungen",
    threads: "Threads",
    later: "Später",
    favourites: "Favoriten",
    direct: "Direktnachrichten",
    quiet: (count) => many(count, { one: "ruhiger Raum", other: "ruhige Räume" }),
    quietDirect: (count) => many(count, { one: "ältere Unterhaltung", other: "ältere Unterhaltungen" }),
    draft: "Entwurf",
    muted: "stumm",
    moreUnread: (count) => `${count} weitere ungelesen`,
    compose: "Neue Nachricht",
    people: "Personen",
    tabs: "Hauptmenü",
    home: "Start",
    you: "Du",
    menu: "Profil und Einstellungen",
    appearance: "Darstellung",
    appearances: { light: "Hell", dark: "Dunkel", system: "System" },
    invite: "Einladen",
  },
  header: {
    more: "Mehr",
    notifications: "Benachrichtigungen",
    copyLink: "Link zu diesem Raum kopieren",
    settings: "Raumeinstellungen",
  },
  safety: {
    good: "Nachrichten sicher",
    // Without the number of servers, which stands in the title: the place is narrow.
    down: (down) => `${down} Server ausgefallen`,
    paused: "Senden pausiert",
    title: "Deine Nachrichten sind sicher",
    server: (name) => `Server ${name}`,
    up: (time) => `läuft seit ${time}`,
    isUp: "läuft",
    isDown: "antwortet nicht",
    lastMessage: "Deine letzte Nachricht war sicher nach",
    lastFailure: "Letzter Ausfall eines Servers",
    pause: (day, pause) => `${day}, ${pause} Pause`,
    details: "Technische Details",
  },
  connection: {
    offline: "Du bist offline. Schreib ruhig weiter, gesendet wird später.",
    resumed: "Das Senden geht wieder.",
    sent: (count) =>
      count === 1 ? "Deine Nachricht wurde gesendet." : `Deine ${count} Nachrichten wurden gesendet.`,
  },
  regions: { rooms: "Räume", account: "Konto", room: "Raum", toasts: "Status" },
  languages: "Sprache",
};
