// German texts of the administration.

import type { AccountRole, AuditAction, SignInMethod } from "../../../generated/api.ts";
import { counter } from "../counter.ts";
import type { AdministrationWords, Subjects } from "./en.ts";

const many = counter("de");

const ROLES: Record<AccountRole, string> = {
  owner: "Hauptadmin",
  admin: "Admin",
  moderator: "Moderator",
  member: "Mitglied",
  guest: "Gast",
  bot: "Bot",
};

/** In the accusative. */
const nameOf = (room = "") => (room === "" ? "einen privaten Raum" : `#${room}`);
const place = (before: string, room: string | undefined) => {
  if (room === undefined) return "";
  return ` ${before} ${room === "" ? "einem privaten Raum" : `#${room}`}`;
};

/** In the dative. */
const METHODS: Partial<Record<SignInMethod, string>> = {
  password: "einem Passwort",
  totp: "einer Authenticator-App",
  recovery_code: "einem Wiederherstellungscode",
  passkey: "einem Passkey",
};

/** In the accusative. */
const factor = ({ method }: Subjects) => (method === "passkey" ? "einen Passkey" : "eine Authenticator-App");
const way = ({ method, provider }: Subjects) => {
  const means = method && METHODS[method];
  return `${provider === undefined ? "" : ` über ${provider}`}${means === undefined ? "" : ` mit ${means}`}`;
};

function retentionChange({ author, room, detail = "0" }: Subjects): string {
  if (detail === "hold") return `${author} hat für ${nameOf(room)} eine Löschsperre gesetzt`;
  const subject = `${author} hat festgelegt, dass Nachrichten${place("in", room)}`;
  if (detail !== "0") return `${subject} nach ${many(Number(detail), { one: "Tag", other: "Tagen" })} gelöscht werden`;
  return `${subject} ${room === undefined ? "unbegrenzt" : "gemäß der Team-Richtlinie"} aufbewahrt werden`;
}

const sentences: Record<AuditAction, (names: Subjects) => string> = {
  signed_up: (names) => `${names.author} hat${way(names)} ein Konto erstellt`,
  signed_in: (names) => `${names.author} hat sich${way(names)} angemeldet`,
  sign_in_failed: (names) =>
    `${names.author} konnte sich nicht${names.user === "" ? "" : ` als ${names.user}`}${way(names)} anmelden`,
  password_link_created: ({ author, user, is_visitor }) =>
    is_visitor
      ? `${author} hat für ${user} eine E-Mail zum Zurücksetzen des Passworts angefordert`
      : `${author} hat für ${user} einen Link zum Zurücksetzen des Passworts erstellt`,
  password_link_used: ({ author }) => `${author} hat das Passwort per Link zurückgesetzt`,
  second_factor_added: (names) => `${names.author} hat ${factor(names)} hinzugefügt`,
  second_factor_removed: (names) => `${names.author} hat ${factor(names)} entfernt`,
  second_factor_cleared: ({ author, user }) => `${author} hat die Zwei-Faktor-Authentifizierung für ${user} zurückgesetzt`,
  recovery_codes_replaced: ({ author }) => `${author} hat neue Wiederherstellungscodes erstellt`,
  provider_saved: ({ author, provider }) => `${author} hat den Identitätsanbieter ${provider} gespeichert`,
  provider_deleted: ({ author, provider }) => `${author} hat den Identitätsanbieter ${provider} gelöscht`,
  provider_linked: ({ author, user, provider, is_own }) =>
    is_own
      ? `${author} hat das eigene Konto mit ${provider} verknüpft`
      : `${author} wurde über die E-Mail-Adresse mit ${user} verknüpft`,
  provider_unlinked: ({ author, user, provider = "einem Identitätsanbieter", is_own }) =>
    `${author} hat ${is_own || user === "" ? "das eigene Konto" : user} von ${provider} getrennt`,
  sign_in_policy_changed: ({ author }) => `${author} hat die Anmelderichtlinie geändert`,
  address_changed: ({ author, user }) =>
    `${author} hat die ${user === "" ? "eigene E-Mail-Adresse" : `E-Mail-Adresse von ${user}`} geändert`,
  access_revoked: ({ author, user }) => `${author} hat die Sitzungen und Tokens von ${user} widerrufen`,
  name_synced: ({ author, user }) => `${author} hat ein Konto in ${user} umbenannt`,
  sync_held: ({ provider, detail }) =>
    `Die Synchronisierung mit ${provider} muss freigegeben werden: ${detail} Personen würden den Zugang verlieren`,
  sync_approved: ({ author, provider, detail }) =>
    `${author} hat die Synchronisierung mit ${provider} freigegeben, die ${detail} Personen den Zugang entzieht`,
  groups_mapped: ({ author, user }) => `${author} hat die Gruppen von ${user} geändert`,
  password_changed: ({ author }) => `${author} hat das eigene Passwort geändert`,
  password_reset: ({ author, user }) => `${author} hat das Passwort von ${user} zurückgesetzt`,
  role_changed: ({ author, user, role = "member", is_own }) =>
    is_own
      ? `${author} hat jetzt die Rolle ${ROLES[role]}`
      : `${author} hat ${user} die Rolle ${ROLES[role]} gegeben`,
  deactivated: ({ author, user, is_own }) =>
    is_own ? `${author} hat das eigene Konto deaktiviert` : `${author} hat ${user} deaktiviert`,
  reactivated: ({ author, user }) => `${author} hat ${user} wieder aktiviert`,
  settings_changed: ({ author }) => `${author} hat die Team-Einstellungen geändert`,
  invitation_created: ({ author, room, role }) =>
    `${author} hat eine Einladung${role === "guest" ? " für Gäste" : ""}${room === undefined ? "" : ` in ${nameOf(room)}`} erstellt`,
  invitation_revoked: ({ author }) => `${author} hat eine Einladung widerrufen`,
  group_created: ({ author, group }) => `${author} hat die Gruppe @${group} erstellt`,
  group_changed: ({ author, group }) => `${author} hat die Gruppe @${group} geändert`,
  group_deleted: ({ author, group }) => `${author} hat die Gruppe @${group} gelöscht`,
  hook_created: ({ author, user, room }) =>
    `${author} hat den Webhook ${user}${place("in", room)} erstellt`,
  hook_deleted: ({ author, user }) => `${author} hat den Webhook ${user} gelöscht`,
  bot_created: ({ author, user }) => `${author} hat den Bot ${user} erstellt`,
  bot_configured: ({ author, user }) => `${author} hat die Einstellungen des Bots ${user} geändert`,
  token_created: ({ author }) => `${author} hat ein Zugriffstoken erstellt`,
  token_revoked: ({ author, user, is_own }) =>
    is_own
      ? `${author} hat ein Zugriffstoken widerrufen`
      : `${author} hat das Zugriffstoken von ${user} widerrufen`,
  room_made_private: ({ author, room }) => `${author} hat ${nameOf(room)} privat gemacht`,
  room_archived: ({ author, room }) => `${author} hat ${nameOf(room)} archiviert`,
  room_restored: ({ author, room }) => `${author} hat ${nameOf(room)} wiederhergestellt`,
  member_removed: ({ author, user, room }) =>
    `${author} hat ${user}${place("aus", room)} entfernt`,
  picture_removed: ({ author, user }) => `${author} hat das Profilbild von ${user} entfernt`,
  emoji_deleted: ({ author, user, emoji, is_own }) =>
    `${author} hat das Emoji :${emoji}:${is_own || user === "" ? "" : ` von ${user}`} gelöscht`,
  link_previews_enabled: ({ author }) => `${author} hat die Linkvorschau eingeschaltet`,
  link_previews_disabled: ({ author }) => `${author} hat die Linkvorschau ausgeschaltet`,
  message_removed: ({ author, user, room }) =>
    `${author} hat eine Nachricht von ${user}${place("in", room)} entfernt`,
  test_mail_sent: ({ author }) => `${author} hat eine Test-E-Mail gesendet`,
  import_started: ({ author, detail }) => `${author} hat einen Import${detail ? ` aus ${detail}` : ""} gestartet`,
  export_started: ({ author }) => `${author} hat einen Export gestartet`,
  exported_public: ({ author }) => `${author} hat die öffentlichen Räume exportiert`,
  exported_all: ({ author }) => `${author} hat alle Räume exportiert, auch private Räume und Direktnachrichten`,
  exported_own: ({ author }) => `${author} hat die eigenen Daten heruntergeladen`,
  retention_changed: retentionChange,
  account_erased: ({ author, user, is_own }) =>
    `${author} hat ${is_own ? "das eigene Konto" : `das Konto von ${user}`} gelöscht`,
  other: ({ author }) =>
    `${author} hat eine Änderung vorgenommen, die nicht angezeigt werden kann. Lade die Seite neu.`,
};

export const de: AdministrationWords = {
  section: "Bereich",
  sections: {
    people: "Personen",
    groups: "Gruppen",
    invitations: "Einladungen",
    providers: "Anmeldung",
    rooms: "Räume",
    hooks: "Webhooks",
    bots: "Bots und Tokens",
    storage: "Speicherplatz",
    previews: "Linkvorschau",
    delivery: "Zustellung",
    import: "Import",
    export: "Export",
    retention: "Aufbewahrung",
    audit: "Audit-Protokoll",
    settings: "Team-Einstellungen",
  },
  noLonger: "Du bist kein Admin mehr.",
  people: {
    filter: "Anzeigen",
    filters: {
      all: "Alle",
      owner: "Hauptadmins",
      admin: "Admins",
      moderator: "Moderatoren",
      member: "Mitglieder",
      guest: "Gäste",
      bot: "Bots",
      deactivated: "Deaktivierte",
    },
    count: (count) => many(count, { one: "Person", other: "Personen" }),
    first: (count) => `${many(count, { one: "Person", other: "Personen" })} angezeigt`,
    none: "Niemanden gefunden.",
    onlyOwner: "einziger Hauptadmin",
    ownRole: "Deine eigene Rolle ändern?",
    ownRoleWarning: "Nur ein anderer Admin kann dir deine bisherige Rolle zurückgeben.",
    ownRoleAction: "Ändern",
  },
  access: {
    open: "Anmeldung",
    title: (name) => `Wie sich ${name} anmeldet`,
    password: "Passwort",
    email: "E-Mail-Adresse",
    secondFactor: "Zwei-Faktor-Authentifizierung",
    isSet: "Eingerichtet",
    none: "Nicht eingerichtet",
    linked: "Verknüpft",
    remove: "Zurücksetzen",
    removeFactor: (name) => `2FA für ${name} zurücksetzen`,
    removeWarning:
      "Authenticator-App, Passkeys und Wiederherstellungscodes gelten danach nicht mehr, und alle Geräte werden abgemeldet. Prüfe vorher die Identität der Person.",
    removed: "Zwei-Faktor-Authentifizierung zurückgesetzt",
    rejected:
      "Der Identitätsanbieter hat diese Person abgelehnt. Sie hat erst wieder Zugang, wenn sie sich erneut per SSO anmeldet oder du die Verknüpfung trennst.",
    unlink: "Trennen",
    unlinkOne: (name, provider) => `${name} von ${provider} trennen`,
    unlinkWarning:
      "Die Person kann sich dann nicht mehr über diesen Anbieter bei ihrem Konto anmelden. Beim Versuch kann ein zweites Konto entstehen. Hat sie keine andere Anmeldemethode, erstelle ihr einen Link zum Zurücksetzen des Passworts.",
    unlinked: "Anbieter getrennt",
    newPassword: "Passwort zurücksetzen",
    linkLead: "Über den Link legt die Person selbst ein neues Passwort fest. Die Zwei-Faktor-Authentifizierung wird nicht zurückgesetzt.",
    stop: "Aktuelles Passwort sofort sperren",
    stopHint:
      "Wähle dies, wenn Dritte das Passwort kennen könnten. Alle Geräte werden abgemeldet, die Zugriffstokens widerrufen und die E-Mail-Adresse entfernt.",
    makeLink: "Link erstellen",
    link: (name) => `Link für ${name}`,
    linkHint: "Kopiere den Link jetzt und gib ihn nur an diese Person weiter. Er ist 3 Tage gültig, funktioniert nur einmal und ersetzt frühere Links.",
    deactivated: "Aktiviere das Konto zuerst wieder.",
    passwordsOff: "Die Anmeldung mit Passwort ist deaktiviert. Diese Person muss sich per SSO oder LDAP anmelden.",
  },
  bots: {
    none: "Noch keine Bots.",
    remove: "Deaktivieren",
    removeOne: (name) => `Bot ${name} deaktivieren`,
    removeWarning: "Das Token des Bots wird dauerhaft widerrufen. Seine Nachrichten bleiben erhalten.",
    own: "Deine Zugriffstokens",
  },
  storage: {
    used: "Alle Dateien",
    usedOf: (used, limit) => (limit === undefined ? used : `${used} von ${limit}`),
    perPerson: "Limit pro Person",
    perFile: "Limit pro Datei",
    noLimit: "unbegrenzt",
    noFiles: "Datei-Uploads sind deaktiviert",
    largest: "Höchster Verbrauch",
    none: "Noch keine Dateien.",
    onlyFirst: (count) => `Nur die ${count} Personen mit dem höchsten Verbrauch werden angezeigt.`,
  },
  delivery: {
    kinds: {
      push: "Push-Benachrichtigungen",
      mail: "E-Mail",
      webhook: "Ausgehende Webhooks",
      reminder: "Erinnerungen",
      link_preview: "Linkvorschau",
      retention: "Aufbewahrung",
    },
    retention: {
      states: { off: "Nicht eingerichtet", idle: "Noch nichts gelöscht", working: "Funktioniert", failing: "Gestört" },
      offHint: "Ein Hauptadmin kann unter „Aufbewahrung“ eine Aufbewahrungsrichtlinie festlegen.",
      succeeded: (date) => `Letzter Lauf: ${date}`,
    },
    states: {
      off: "Nicht eingerichtet",
      idle: "Noch nichts gesendet",
      working: "Funktioniert",
      failing: "Gestört",
    },
    offHint: "Der Betreiber kann das in den Einstellungen des Gateways einrichten.",
    succeeded: (date) => `Letzte Zustellung: ${date}`,
    failed: (date) => `Letzter Fehler: ${date}`,
    recipient: "Test-E-Mail senden an",
    send: "Test-E-Mail senden",
    sending: "Wird gesendet…",
    sent: (email) => `Der Mailserver hat die E-Mail an ${email} angenommen.`,
    notSent: (reason) => `Die E-Mail wurde nicht gesendet: ${reason}`,
  },
  audit: {
    sentences,
    operator: "Der Betreiber",
    visitor: "Ein Besucher",
    provider: (name) => `Der Identitätsanbieter ${name}`,
    actions: {
      signed_in: "Anmeldungen",
      sign_in_failed: "Fehlgeschlagene Anmeldungen",
      signed_up: "Neue Konten",
      role_changed: "Rollen",
      deactivated: "Deaktivierungen",
      reactivated: "Wieder aktivierte Konten",
      account_erased: "Gelöschte Konten",
      password_changed: "Geänderte Passwörter",
      password_reset: "Zurückgesetzte Passwörter",
      password_link_created: "Erstellte Passwort-Links",
      password_link_used: "Verwendete Passwort-Links",
      second_factor_added: "Neue 2FA-Methoden",
      second_factor_removed: "Entfernte 2FA-Methoden",
      second_factor_cleared: "2FA zurückgesetzt",
      recovery_codes_replaced: "Neue Wiederherstellungscodes",
      address_changed: "Geänderte E-Mail-Adressen",
      sign_in_policy_changed: "Anmelderichtlinie",
      provider_saved: "Gespeicherte Identitätsanbieter",
      provider_deleted: "Gelöschte Identitätsanbieter",
      provider_linked: "Mit einem Anbieter verknüpfte Konten",
      provider_unlinked: "Von einem Anbieter getrennte Konten",
      access_revoked: "Von einem Anbieter entzogene Zugänge",
      name_synced: "Von einem Anbieter geänderte Namen",
      sync_held: "Angehaltene Synchronisierungen",
      sync_approved: "Freigegebene Synchronisierungen",
      groups_mapped: "Von einem Anbieter geänderte Gruppen",
      member_removed: "Aus Räumen entfernte Personen",
      message_removed: "Entfernte Nachrichten",
      picture_removed: "Entfernte Profilbilder",
      emoji_deleted: "Gelöschte Emoji",
      link_previews_enabled: "Linkvorschau eingeschaltet",
      link_previews_disabled: "Linkvorschau ausgeschaltet",
      room_made_private: "Privat gemachte Räume",
      room_archived: "Archivierte Räume",
      room_restored: "Wiederhergestellte Räume",
      invitation_created: "Neue Einladungen",
      invitation_revoked: "Widerrufene Einladungen",
      group_created: "Neue Gruppen",
      group_changed: "Geänderte Gruppen",
      group_deleted: "Gelöschte Gruppen",
      hook_created: "Neue Webhooks",
      hook_deleted: "Gelöschte Webhooks",
      bot_created: "Neue Bots",
      bot_configured: "Bot-Einstellungen",
      token_created: "Neue Zugriffstokens",
      token_revoked: "Widerrufene Tokens",
      import_started: "Importe",
      export_started: "Gestartete Exporte",
      exported_public: "Exporte der öffentlichen Räume",
      exported_all: "Exporte aller Räume",
      exported_own: "Downloads persönlicher Daten",
      retention_changed: "Aufbewahrungsrichtlinien",
      settings_changed: "Team-Einstellungen",
      test_mail_sent: "Test-E-Mails",
      other: "Andere Änderungen",
    },
    everything: "Alle Änderungen",
    kind: "Änderungen",
    choose: "Von allen",
    person: (name) => `Filter entfernen: ${name}`,
    download: "Als CSV herunterladen",
    none: "Nichts gefunden.",
    end: "Keine weiteren Einträge. Einträge werden ein Jahr lang aufbewahrt.",
    manifest: (hash) => `SHA-256 des Manifests: ${hash}`,
    zone: (zone) => `Zeitzone: ${zone}`,
  },
  settings: {
    onlyOwners: "Nur Hauptadmins können den Teamnamen ändern und festlegen, wer beitreten kann.",
    noName: "Noch kein Name",
    notLoaded:
      "Die Standardräume und die URL des Anrufdienstes lassen sich nicht laden. Vielleicht werden die Server gerade aktualisiert.",
    upgrading: "Die Server sind ausgelastet oder werden gerade aktualisiert. Versuch es später noch einmal.",
  },
  defaultRooms: {
    title: "Standardräume",
    hint: "Neue Mitglieder treten diesen öffentlichen Räumen bei, Gäste und bestehende Konten nicht.",
    choose: "Raum hinzufügen",
    add: "Hinzufügen",
    remove: (name) => `#${name} aus den Standardräumen entfernen`,
    tooMany: (max) => `Du kannst bis zu ${max} Räume hinzufügen. Entferne zuerst einen.`,
    refused: "Standardräume müssen öffentlich sein und dürfen nicht archiviert sein. Öffne diesen Bereich erneut, um die Liste zu aktualisieren.",
  },
  calls: {
    address: "URL des Anrufdienstes",
    hint: "Fügt jedem Raum eine Schaltfläche für Anrufe hinzu. Gib die URL eines Dienstes wie Jitsi Meet ein, etwa https://meet.jit.si. Ein zufälliger Meeting-Name wird an die URL angehängt oder ersetzt {room}. Lass das Feld leer, um Anrufe zu deaktivieren.",
    refused:
      "Gib eine URL wie https://meet.example.org ein. Sie darf höchstens 512 Zeichen lang sein und weder Leerzeichen noch ein Passwort enthalten. Als Platzhalter ist nur {room} erlaubt.",
  },
};
