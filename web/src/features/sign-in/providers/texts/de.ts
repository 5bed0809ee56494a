// German texts of the rules for signing in, of providers and of their test.

import { counter } from "../../../../core/i18n/counter.ts";
import type { ProviderWords } from "./en.ts";

const many = counter("de");

const steps: ProviderWords["steps"] = {
  discovery: () => "Der Anbieter ist erreichbar und der Issuer stimmt überein.",
  clock: () => "Die Uhren stimmen überein.",
  keys: () => "Die Signaturschlüssel des Anbieters werden unterstützt.",
  client: () => "Der Anbieter akzeptiert Client-ID und Secret.",
  redirect: () => "Der Anbieter akzeptiert die Redirect-URI.",
  userinfo: () => "Der Userinfo-Endpunkt antwortet.",
  refresh_token: () => "Der Anbieter unterstützt Refresh-Tokens.",
  connection: () => "Der LDAP-Server ist über eine verschlüsselte Verbindung erreichbar.",
  service_account: () => "Der LDAP-Bind war erfolgreich.",
  people: (count) => `Der Filter findet ${many(Number(count), { one: "Person", other: "Personen" })}.`,
  groups: () => "Die Gruppen wurden gefunden.",
  person: () => "Diese Person wurde gefunden und darf sich anmelden.",
};

function clockGap(detail: string): string {
  const seconds = Number(detail);
  if (!seconds)
    return "Die Uhren von Anbieter und Chatterbox weichen um mehr als eine Minute voneinander ab.";
  const minutes = many(Math.max(1, Math.round(Math.abs(seconds) / 60)), { one: "Minute", other: "Minuten" });
  return `Die Uhr des Anbieters geht gegenüber diesem Server etwa ${minutes} ${seconds > 0 ? "vor" : "nach"}.`;
}

const problems: ProviderWords["problems"] = {
  address_refused: ({ isDirectory }) => [
    "Chatterbox darf keine Verbindung zu dieser Adresse herstellen.",
    `${isDirectory ? "" : "Eine öffentliche URL muss mit https:// beginnen. "}Steht der Server in einem privaten Netzwerk, bitte den Betreiber, dieses Netzwerk in die Einstellung outgoing_networks aufzunehmen.`,
  ],
  unreachable: () => [
    "Chatterbox kann diesen Server nicht erreichen.",
    "Prüfe Hostname und Port und ob der Server läuft. Er muss von den Chatterbox-Servern aus erreichbar sein, nicht nur von deinem Browser.",
  ],
  timeout: () => [
    "Der Server hat nicht rechtzeitig geantwortet.",
    "Versuch es noch einmal. Besteht das Problem weiter, blockiert vielleicht eine Firewall die Verbindung, oder der Server ist überlastet.",
  ],
  certificate: () => [
    "Chatterbox vertraut dem Zertifikat des Servers nicht.",
    "Füge unter „Zertifikat“ das Zertifikat eurer CA ein, oder das des Servers, wenn es selbstsigniert ist. Ist das Serverzertifikat abgelaufen oder nennt es diesen Hostnamen nicht als subjectAltName, stelleein neues aus.",
  ],
  no_tls: () => [
    "Der LDAP-Server unterstützt unter dieser URL kein TLS.",
    "Verwende ldaps:// für Port 636 und ldap:// für StartTLS auf Port 389. Funktioniert beides nicht, installiere ein Zertifikat auf dem LDAP-Server. Chatterbox sendet Passwörter nie unverschlüsselt.",
  ],
  bad_answer: ({ isDirectory }) =>
    isDirectory
      ? ["Der Server unter dieser URL hat keine gültige LDAP-Antwort gesendet.", "Prüfe Hostname und Port."]
      : [
          "Der Server unter dieser URL hat keine gültige OpenID-Connect-Antwort gesendet.",
          "Prüfe die Issuer-URL samt Pfad. Mit angehängtem /.well-known/openid-configuration muss sie ein JSON-Dokument liefern.",
        ],
  issuer_differs: ({ detail }) => [
    `Der Anbieter meldet den Issuer ${detail}, der von deiner Eingabe abweicht.`,
    detail.includes("{")
      ? "Gib die Issuer-URL mit eurer Mandanten-ID ein."
      : "Die URLs müssen exakt übereinstimmen, auch beim Schrägstrich am Ende. Gehört die gemeldete URL zu eurem Anbieter, übernimm sie.",
  ],
  clock: ({ detail }) => [
    clockGap(detail),
    "Tokens werden möglicherweise als abgelaufen oder noch nicht gültig abgelehnt. Synchronisiere beide Uhren per NTP.",
  ],
  no_keys: () => [
    "Der Anbieter hat keinen Signaturschlüssel, den Chatterbox unterstützt.",
    "Wähle beim Anbieter einen Signaturschlüssel für diesen Client, etwa für RS256. Tokens, die mit dem Client-Secret signiert sind (HS256), werden abgelehnt.",
  ],
  client_refused: () => [
    "Der Anbieter hat die Client-ID oder das Secret abgelehnt.",
    "Kopiere beide Werte erneut vom Anbieter und prüfe, ob das Secret abgelaufen ist.",
  ],
  redirect_refused: ({ redirectAddress = "die oben angezeigte URI" }) => [
    "Der Anbieter hat die Redirect-URI abgelehnt.",
    `Trage beim Anbieter genau ${redirectAddress} als Redirect-URI des Clients ein. Steht sie dort schon, prüfe die Client-ID.`,
  ],
  request_refused: () => [
    "Der Anbieter hat die Anmeldeanfrage abgelehnt.",
    "Erlaube dem Client beim Anbieter den Authorization Code Flow und alles, was unter „Scopes“ steht.",
  ],
  not_checked: () => [
    "Dieser Schritt ließ sich nicht prüfen.",
    "Speichere den Anbieter und probiere die Anmeldung aus.",
  ],
  no_refresh_token: () => [
    "Der Anbieter stellt keine Refresh-Tokens aus. Ausgeschiedene Personen bleiben deshalb angemeldet.",
    "Ergänze offline_access unter „Scopes“, falls der Anbieter es unterstützt. Begrenze sonst die Sitzungsdauer.",
  ],
  no_public_url: () => [
    "Dieser Server hat keine öffentliche URL, zu der der Anbieter nach der Anmeldung weiterleiten kann.",
    "Bitte den Betreiber, public_url zu setzen.",
  ],
  bind_refused: () => [
    "Der LDAP-Server hat den Bind-DN oder das Passwort abgelehnt.",
    "Gib den vollständigen DN des Dienstkontos ein, etwa cn=chat,dc=example,dc=org. Gib auch das Passwort erneut ein.",
  ],
  base_missing: () => [
    "Der Basis-DN wurde auf dem LDAP-Server nicht gefunden.",
    "Prüfe die Schreibweise und die Leserechte des Dienstkontos.",
  ],
  filter_invalid: () => [
    "Die Syntax des Filters ist ungültig.",
    "Jede Bedingung braucht eigene Klammern, wie in (&(objectClass=person)(ou=Vertrieb)).",
  ],
  no_people: () => [
    "Der Filter findet niemanden.",
    "Prüfe Benutzerfilter, Basis-DN und die Leserechte des Dienstkontos.",
  ],
  incomplete: () => [
    "Der LDAP-Server hat eine unvollständige Benutzerliste geliefert.",
    "Erhöhe auf dem Server das Größenlimit für das Dienstkonto oder schränke den Filter ein. Bis dahin werden ausgeschiedene Personen nicht deaktiviert.",
  ],
  attribute_missing: ({ detail }) => [
    `In Benutzereinträgen fehlt das Attribut ${detail}.`,
    "Korrigiere den Namen unter „Attribute“ oder gib dem Dienstkonto Leserechte für das Attribut.",
  ],
  groups_missing: ({ detail }) => [
    `In diesen Gruppen ist niemand: ${detail}.`,
    "Prüfe die Gruppennamen und das Gruppenattribut. OpenLDAP liefert memberOf nur, wenn das Overlay memberof aktiviert ist.",
  ],
  person_not_found: () => [
    "Mit diesem Namen wurde niemand gefunden.",
    "Gib den Anmeldenamen der Person ein und prüfe, ob Basis-DN und Benutzerfilter sie einschließen.",
  ],
  person_ambiguous: () => [
    "Mehrere Personen haben diesen Namen, also kann sich keine damit anmelden.",
    "Wähle unter „Attribute“ ein eindeutiges Attribut für den Anmeldenamen oder schränke den Filter ein.",
  ],
  person_not_allowed: () => [
    "Diese Person wurde gefunden, aber ihr Konto ist deaktiviert, abgelaufen oder in keiner erlaubten Domain oder Gruppe.",
    "Prüfe ihr Konto und ihre Gruppen auf dem LDAP-Server oder ändere die Listen unter „Wer sich anmelden darf“.",
  ],
};

export const de: ProviderWords = {
  onlyOwners: "Nur Hauptadmins können die Anmeldeeinstellungen ändern.",
  time: {
    never: "Nie",
    minutes: (count) => many(count, { one: "Minute", other: "Minuten" }),
    hours: (count) => many(count, { one: "Stunde", other: "Stunden" }),
    days: (count) => many(count, { one: "Tag", other: "Tage" }),
  },
  policy: {
    title: "Anmelderichtlinie",
    passwords: "Anmeldung mit Passwort erlauben",
    passwordsHint:
      "Hauptadmins können sich immer mit Passwort anmelden, falls ein Identitätsanbieter ausfällt.",
    passwordsWarning:
      "Personen ohne verknüpften Identitätsanbieter werden möglicherweise ausgesperrt. Einladungen funktionieren dann nicht mehr.",
    needsProvider:
      "Füge einen Identitätsanbieter hinzu und aktiviere ihn, bevor du die Anmeldung mit Passwort deaktivierst.",
    secondFactor: "Zwei-Faktor-Authentifizierung verlangen",
    secondFactorHint:
      "Betroffene müssen 2FA einrichten, bevor sie weiterarbeiten können. Das gilt auch für dich.",
    rules: { optional: "Aus", admins: "Für Hauptadmins und Admins", all: "Für alle" },
    lifetime: "Sitzungen laufen ab",
    lifetimeHint: "Gilt auch für bestehende Sitzungen. Zugriffstokens sind nicht betroffen.",
    afterSignIn: (length) => `${length} nach der Anmeldung`,
    idle: "Inaktive Sitzungen laufen ab",
    afterIdle: (length) => `${length} nach der letzten Aktivität`,
    help: "Support-Kontakt",
    helpHint:
      "Wird bei Anmeldeproblemen angezeigt, etwa „Schreib an it@example.org“. Der Text ist öffentlich.",
    save: "Richtlinie speichern",
    saved: "Anmelderichtlinie gespeichert",
  },
  list: {
    title: "Identitätsanbieter",
    lead: "Mit Single Sign-on (SSO) oder LDAP meldet sich dein Team über bestehende Firmenkonten an.",
    none: "Noch keine Identitätsanbieter.",
    kinds: { openid: "OpenID Connect", directory: "LDAP" },
    add: { openid: "SSO hinzufügen (OIDC)", directory: "LDAP-Server hinzufügen" },
    full: (max) => `Ein Team kann bis zu ${max} Anbieter haben. Lösche zuerst einen.`,
    off: "Deaktiviert",
    compared: (date) => `Letzte Synchronisierung: ${date}`,
    notComparedYet: "Seit der letzten Änderung nicht synchronisiert",
    neverCompared: "Keine Synchronisierung: Ausgeschiedene Personen behalten ihren Zugang",
    comparisonFailed: "Die letzte Synchronisierung ist fehlgeschlagen:",
    edit: "Bearbeiten",
    view: "Ansehen",
    delete: "Löschen",
    deleteOne: (name) => `${name} löschen`,
    deleteWarning:
      "Die Konten bleiben erhalten, werden aber dauerhaft von diesem Anbieter getrennt. Personen ohne andere Anmeldemethode brauchen dann einen Link zum Zurücksetzen des Passworts. Um die Verknüpfungen zu behalten, deaktiviere den Anbieter stattdessen.",
    deleted: "Anbieter gelöscht",
    lastWayIn: "Mindestens ein Anbieter muss aktiv bleiben. Erlaube zuerst die Anmeldung mit Passwort.",
  },
  sync: {
    now: "Synchronisieren",
    started: "Synchronisierung gestartet",
    held: (name, affected, total) =>
      `Die Synchronisierung mit ${name} würde ${affected} von ${total} Personen den Zugang entziehen und muss deshalb freigegeben werden. Prüfe, ob sich eine Gruppe oder ein Filter geändert hat. Betroffen:`,
    approve: "Zugang entziehen",
    approveTitle: (count) => `${count} Personen den Zugang entziehen?`,
    approveWarning: "Die Personen werden abgemeldet und ihre Zugriffstokens dauerhaft widerrufen.",
    changed: "Das Ergebnis der Synchronisierung hat sich geändert. Prüfe es noch einmal.",
    unchecked: (name, count) =>
      `${name} hat für ${many(count, { one: "Konto", other: "Konten" })} kein Refresh-Token ausgestellt. Sperrst du diese Personen beim Anbieter, bleiben sie in Chatterbox angemeldet, bis ihre Sitzungen ablaufen.`,
    limit: "Sitzungen auf 1 Tag begrenzen",
    limitWarning: "Das gilt für alle, auch für dich. Ältere Sitzungen laufen sofort ab.",
  },
  presets: {
    other: {
      label: "Beliebiger Anbieter",
      hint: "Lege bei deinem Anbieter einen Client für eine Webanwendung an. Verwende dafür die folgende Redirect-URI.",
    },
    keycloak: {
      label: "Keycloak",
      hint: "Lege einen Client mit Client-Authentifizierung an. Die Issuer-URL endet ohne Schrägstrich. Gruppen werden nur übermittelt, wenn der Client einen Mapper „Group Membership“ hat.",
    },
    authentik: {
      label: "Authentik",
      hint: "Lege eine Anwendung mit einem OAuth2/OpenID-Provider und einem Signaturschlüssel an. Die Issuer-URL endet mit einem Schrägstrich.",
    },
    google: {
      label: "Google",
      hint: "Lege einen OAuth-Client für eine Webanwendung an und trage eure Workspace-Domain unter „Erlaubte Domains“ ein. Google übermittelt keine Gruppen.",
    },
    entra: {
      label: "Microsoft Entra ID",
      hint: "Registriere eine Webanwendung für euren Mandanten. App-Rollen werden als Gruppen verwendet. Für E-Mail-Adressen sind die optionalen Claims email und xms_edov nötig.",
    },
    openldap: {
      label: "OpenLDAP",
      hint: "Die Anmeldung erfolgt mit der uid. Für Gruppen ist das Overlay memberof nötig.",
    },
    activeDirectory: {
      label: "Active Directory",
      hint: "Die Anmeldung erfolgt mit dem Windows-Anmeldenamen. Deaktivierte und abgelaufene Konten können sich nicht anmelden.",
    },
  },
  fields: {
    name: { label: "Name", hint: "Wird auf der Anmeldeseite angezeigt." },
    enabled: { label: "Diesen Anbieter aktivieren" },
    issuer: {
      label: "Issuer-URL",
      hint: "Muss exakt dem Issuer des Anbieters entsprechen, auch beim Schrägstrich am Ende.",
    },
    client_id: { label: "Client-ID" },
    secret: { label: "Secret" },
    removes_secret: { label: "Gespeichertes Secret entfernen" },
    scopes: {
      label: "Scopes",
      hint: "Standard: openid email profile. Manche Anbieter brauchen auch den Scope groups.",
    },
    groups_claim: {
      label: "Gruppen-Claim",
      hint: "Ein Name oder ein Pfad wie /realm_access/roles. Standard: groups.",
    },
    checks_second_factor: {
      label: "Dieser Anbieter erzwingt 2FA",
      hint: "Anmeldungen über diesen Anbieter erfüllen dann die 2FA-Pflicht. Chatterbox kann nicht prüfen, ob der Anbieter 2FA tatsächlich verlangt.",
    },
    url: { label: "Server-URL", hint: "Verwende ldaps:// für TLS oder ldap:// für StartTLS." },
    bind_dn: {
      label: "Bind-DN",
      hint: "Der vollständige DN eines Dienstkontos, das Benutzereinträge lesen darf. Für einen anonymen Bind leer lassen.",
    },
    base_dn: { label: "Basis-DN", hint: "Unterhalb dieses Eintrags werden Personen gesucht." },
    filter: {
      label: "Benutzerfilter",
      hint: "Nur Personen, auf die der Filter zutrifft, können sich anmelden.",
    },
    recheck_minutes: {
      label: "Konten synchronisieren",
      hint: "Wer beim Anbieter gesperrt ist, verliert Sitzungen, Tokens und Benachrichtigungen. Fällt der Anbieter aus, wird niemand abgemeldet.",
    },
    compare_minutes: {
      label: "Konten synchronisieren",
      hint: "Die LDAP-Synchronisierung deaktiviert ausgeschiedene Personen und aktualisiert Namen, Rollen und Gruppen. Ist der LDAP-Server nicht erreichbar oder liefert er keine Benutzer, ändert sich nichts.",
    },
    login_attribute: { label: "Anmeldename", hint: "Wird bei der Anmeldung eingegeben. Standard: uid." },
    id_attribute: {
      label: "Eindeutige ID",
      hint: "Darf sich nicht ändern, wenn eine Person umbenannt wird. Standard: entryUUID.",
    },
    name_attribute: {
      label: "Anzeigename",
      hint: "Gilt, solange die Person keinen eigenen Namen wählt. Standard: cn.",
    },
    email_attribute: { label: "E-Mail-Adresse", hint: "Standard: mail." },
    groups_attribute: { label: "Gruppen", hint: "Standard: memberOf." },
    certificate: {
      label: "CA-Zertifikat oder selbstsigniertes Zertifikat",
      hint: "Nur nötig, wenn das Zertifikat des Servers nicht von einer öffentlichen Zertifizierungsstelle (CA) stammt. Füge es im PEM-Format ein, beginnend mit -----BEGIN CERTIFICATE-----.",
    },
    creates_accounts: {
      label: "Bei der ersten Anmeldung ein Konto erstellen",
      hint: "Eine Einladung ist nicht nötig, auch wenn die Registrierung geschlossen ist.",
    },
    links_by_address: {
      label: "Bestehende Konten über ihre E-Mail-Adresse verknüpfen",
      hint: "Erfordert eine bestätigte E-Mail-Adresse und gilt nie für Hauptadmins. Ohne diese Option verknüpft jede Person ihr Konto selbst in den Einstellungen.",
    },
    trusts_addresses: { label: "E-Mail-Adressen als bestätigt behandeln" },
    allowed_domains: {
      label: "Erlaubte Domains",
      hint: "Nur Personen mit einer bestätigten E-Mail-Adresse in diesen Domains können sich anmelden. Beispiel: example.org, example.com. Leer lassen, um alle Domains zu erlauben.",
    },
    allowed_groups: {
      label: "Erlaubte Gruppen",
      hint: "Eine pro Zeile. Nur Mitglieder mindestens einer dieser Gruppen können sich anmelden. Leer lassen, wenn keine Gruppe nötig ist.",
    },
    default_role: { label: "Standardrolle", hint: "Gilt, wenn keine Rollenzuordnung zutrifft." },
    roles: {
      label: "Rollenzuordnung",
      hint: "Es gilt die höchste passende Rolle. Sie ersetzt manuell vergebene Rollen, außer bei Hauptadmins.",
    },
    groups: {
      label: "Gruppenzuordnung",
      hint: "Synchronisiert die Mitglieder einer Chatterbox-Gruppe mit einer Gruppe beim Anbieter.",
    },
  },
  mappings: {
    group: "Gruppe beim Anbieter",
    target: { roles: "Rolle", groups: "Chatterbox-Gruppe" },
    add: { roles: "Rolle hinzufügen", groups: "Gruppe hinzufügen" },
    remove: (group) => `Zuordnung ${group} entfernen`,
    noGroups: "Dein Team hat noch keine Gruppen. Erstelle sie zuerst unter „Gruppen“.",
    gone: "Gelöschte Gruppe",
  },
  form: {
    preset: "Vorlage",
    redirect: "Redirect-URI",
    redirectHint: "Trage diese URI beim Identitätsanbieter ein. Manche Anbieter nennen sie Callback-URL.",
    logout: {
      label: "URL für Back-Channel-Logout",
      hint: "Trage diese URL beim Identitätsanbieter ein, damit eine Abmeldung dort auch für Chatterbox gilt.",
    },
    noRedirect: "Dieser Server hat noch keine Redirect-URI. Bitte den Betreiber, public_url zu setzen.",
    secret: { openid: "Client-Secret", directory: "Bind-Passwort" },
    secretStored: "Das gespeicherte Secret wird nie angezeigt. Lass das Feld leer, um es zu behalten.",
    secretNeeded: "Gib das Passwort des Dienstkontos ein.",
    secretAgain:
      "Gib das Secret erneut ein. Aus Sicherheitsgründen wird ein gespeichertes Secret nie an eine neue URL gesendet.",
    every: (length) => (length.startsWith("1 ") ? `Einmal pro ${length.slice(2)}` : `Alle ${length}`),
    admission: "Wer sich anmelden darf",
    trust: {
      openid: {
        label: "E-Mail-Adressen als bestätigt behandeln",
        hint: "Gilt auch für Adressen, die der Anbieter nicht als bestätigt kennzeichnet. Lass die Option aus, wenn Personen ihre Adresse beim Anbieter selbst ändern können. Sie könnten sich sonst als jemand anderes ausgeben.",
      },
      directory: {
        label: "E-Mail-Adressen als bestätigt behandeln",
        hint: "Bestätigte Adressen werden für die Anmeldung, erlaubte Domains und die Kontoverknüpfung verwendet. Deaktiviere die Option, wenn Personen ihre Adresse im LDAP selbst ändern können. Sie könnten sich sonst als jemand anderes ausgeben.",
      },
    },
    world: "Ohne erlaubte Domain können weltweit alle beitreten, die ein Google-Konto haben.",
    rolesAndGroups: "Rollen und Gruppen",
    further: { openid: "Scopes, Claims und 2FA", directory: "Attribute" },
    certificate: "Zertifikat",
    mistakes: {
      empty: "Fülle dieses Feld aus.",
      noWebAddress: "Gib eine URL ein, die mit https:// beginnt.",
      noDirectoryAddress: "Gib eine URL ein, die mit ldaps:// oder ldap:// beginnt.",
      needsTrust:
        "LDAP-Server bestätigen keine E-Mail-Adressen. Aktiviere deshalb auch „E-Mail-Adressen als bestätigt behandeln“.",
      privateKey:
        "Die Eingabe enthält einen privaten Schlüssel, der geheim bleiben muss. Füge nur das Zertifikat ein.",
      noCertificate: "Ein Zertifikat beginnt mit -----BEGIN CERTIFICATE-----.",
    },
    refused: (reason) => `Ungültige Einstellung: ${reason}`,
    samePeopleNeeded:
      "Mit diesem Anbieter sind Konten verknüpft, und du hast eine Einstellung geändert, über die Benutzer identifiziert werden. Bestätige die Änderung unten.",
    samePeople: {
      label: "Die Benutzer-IDs gehören weiterhin zu denselben Personen",
      hint: "Wähle dies nur, wenn es derselbe Anbieter mit denselben Benutzern ist, etwa unter einer neuen URL. Füge andernfalls einen neuen Anbieter hinzu, damit niemand Zugriff auf ein fremdes Konto erhält.",
    },
    gone: "Ein anderer Hauptadmin hat diesen Anbieter oder eine zugeordnete Gruppe gelöscht.",
    save: "Speichern",
    saved: "Anbieter gespeichert",
    back: "Zurück",
  },
  test: {
    title: "Test",
    lead: "Prüft die Einstellungen oben, ohne sie zu speichern.",
    person: "Person suchen (optional)",
    personHint: "Gib den Anmeldenamen ein. Ein Passwort ist nicht nötig.",
    run: "Testen",
    running: "Test läuft…",
    passed: "Der Test hat keine Probleme gefunden.",
    failed: (count) => `Der Test hat ${many(count, { one: "Problem", other: "Probleme" })} gefunden.`,
    warned: "Der Test wurde mit Warnungen bestanden.",
    outdated: "Du hast die Einstellungen seit diesem Test geändert.",
    detail: "Details:",
    takeIssuer: "Diesen Issuer übernehmen und neu testen",
    showField: (label) => `Zu „${label}“`,
    unknown: (problem) => `Unbekanntes Problem (${problem}). Lade die Seite neu und wiederhole den Test.`,
  },
  steps,
  problems,
};
