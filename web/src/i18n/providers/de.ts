// German texts of the rules for signing in, of providers and of their test.

import { counter } from "../counter.ts";
import type { ProviderWords } from "./en.ts";

const many = counter("de");

const steps: ProviderWords["steps"] = {
  discovery: () => "Der Anbieter antwortet, und sein Issuer stimmt.",
  clock: () => "Die Uhren stimmen überein.",
  keys: () => "Die Schlüssel des Anbieters sind verwendbar.",
  client: () => "Der Anbieter nimmt Client-ID und Secret an.",
  redirect: () => "Der Anbieter nimmt die Weiterleitungsadresse an.",
  userinfo: () => "Der Userinfo-Endpunkt antwortet.",
  refresh_token: () => "Der Anbieter bietet Refresh-Token an.",
  connection: () => "Das Verzeichnis antwortet über eine verschlüsselte Verbindung.",
  service_account: () => "Das Verzeichnis lässt den Chat herein.",
  people: (count) => `Der Filter findet ${many(Number(count), { one: "Person", other: "Personen" })}.`,
  groups: () => "Die Gruppen wurden gefunden.",
  person: () => "Diese Person wurde gefunden und darf sich anmelden.",
};

function clockGap(detail: string): string {
  const seconds = Number(detail);
  if (!seconds) return "Die Uhren von Anbieter und Chat weichen um mehr als eine Minute voneinander ab.";
  const minutes = many(Math.max(1, Math.round(Math.abs(seconds) / 60)), { one: "Minute", other: "Minuten" });
  return `Die Uhr des Anbieters geht gegenüber der des Chats etwa ${minutes} ${seconds > 0 ? "vor" : "nach"}.`;
}

const problems: ProviderWords["problems"] = {
  address_refused: ({ isDirectory }) => [
    "Der Chat darf diese Adresse nicht aufrufen.",
    `${isDirectory ? "" : "Eine öffentliche Adresse muss mit https:// beginnen. "}Steht der Server in eurem eigenen Netz, bitte den Betreiber, es in die Einstellung outgoing_networks aufzunehmen.`,
  ],
  unreachable: () => [
    "Der Chat erreicht diesen Server nicht.",
    "Prüf Hostname und Port, und ob der Server läuft. Die Server des Chats müssen ihn erreichen, nicht nur dein Browser.",
  ],
  timeout: () => [
    "Der Server hat nicht rechtzeitig geantwortet.",
    "Versuch es noch einmal. Bleibt es dabei, verwirft vielleicht eine Firewall die Verbindung, oder der Server ist überlastet.",
  ],
  certificate: () => [
    "Der Chat vertraut dem Zertifikat des Servers nicht.",
    "Füg unter „Zertifikat“ das Zertifikat eurer CA ein, oder das des Servers, wenn es selbstsigniert ist. Ist das Serverzertifikat abgelaufen oder nennt es diesen Hostnamen nicht als subjectAltName, stell ein neues aus.",
  ],
  no_tls: () => [
    "Das Verzeichnis bietet unter dieser Adresse keine Verschlüsselung an.",
    "Nimm ldaps:// für Port 636 und ldap:// für StartTLS auf Port 389. Geht beides nicht, braucht das Verzeichnis ein Zertifikat: Der Chat sendet Passwörter nie unverschlüsselt.",
  ],
  bad_answer: ({ isDirectory }) =>
    isDirectory
      ? ["Unter dieser Adresse antwortet etwas, aber nicht wie ein Verzeichnis.", "Prüf Hostname und Port."]
      : [
          "Unter dieser Adresse antwortet etwas, aber nicht wie ein Anbieter von OpenID Connect.",
          "Prüf den Issuer samt Pfad. Gefolgt von /.well-known/openid-configuration muss er ein JSON-Dokument zeigen.",
        ],
  issuer_differs: ({ detail }) => [
    `Der Anbieter nennt sich ${detail}, und das ist nicht der eingegebene Issuer.`,
    detail.includes("{")
      ? "Gib den Issuer mit der ID eures eigenen Mandanten ein."
      : "Beide müssen bis zum letzten Schrägstrich gleich sein. Ist das die Adresse eures Anbieters, übernimm sie.",
  ],
  clock: ({ detail }) => [
    clockGap(detail),
    "Anmeldungen können als abgelaufen oder noch nicht gültig scheitern. Lass beide Server ihre Uhr automatisch stellen, per NTP.",
  ],
  no_keys: () => [
    "Der Anbieter hat keinen Signaturschlüssel, den der Chat verwenden kann.",
    "Wähl beim Anbieter einen Signaturschlüssel für diesen Client, etwa für RS256. Tokens, die mit dem Client-Secret signiert sind (HS256), werden abgelehnt.",
  ],
  client_refused: () => [
    "Der Anbieter nimmt die Client-ID oder das Secret nicht an.",
    "Kopier beide noch einmal vom Anbieter, und prüf, ob das Secret abgelaufen ist.",
  ],
  redirect_refused: ({ redirectAddress = "die Adresse des Chats" }) => [
    "Der Anbieter nimmt die Weiterleitungsadresse des Chats nicht an.",
    `Trag beim Anbieter genau ${redirectAddress} als Weiterleitungsadresse des Clients ein. Steht sie dort schon, prüf die Client-ID.`,
  ],
  request_refused: () => [
    "Der Anbieter lehnt diese Art der Anmeldung ab.",
    "Erlaub dem Client beim Anbieter den Authorization Code Flow und alles, was unter „Scopes“ steht.",
  ],
  not_checked: () => [
    "Dieser Schritt ließ sich nicht prüfen.",
    "Speichere den Anbieter und probiere die Anmeldung aus.",
  ],
  no_refresh_token: () => [
    "Der Anbieter bietet keine Refresh-Token an. Wer ausscheidet, behält deshalb seine Sitzungen.",
    "Ergänze offline_access unter „Scopes“, falls der Anbieter es unterstützt. Begrenze sonst die Sitzungsdauer.",
  ],
  no_public_url: () => [
    "Der Chat kennt seine eigene Adresse nicht, also kann der Anbieter niemanden zurückschicken.",
    "Bitte den Betreiber, public_url zu setzen.",
  ],
  bind_refused: () => [
    "Das Verzeichnis nimmt das Dienstkonto oder sein Passwort nicht an.",
    "Gib den vollständigen Namen des Kontos ein, etwa cn=chat,dc=example,dc=org, und noch einmal sein Passwort.",
  ],
  base_missing: () => [
    "Diese Suchbasis gibt es im Verzeichnis nicht.",
    "Prüf die Schreibweise, und ob das Dienstkonto sie lesen darf.",
  ],
  filter_invalid: () => [
    "Der Filter ist nicht richtig geschrieben.",
    "Jede Bedingung braucht eigene Klammern, wie in (&(objectClass=person)(ou=Vertrieb)).",
  ],
  no_people: () => [
    "Der Filter findet niemanden.",
    "Prüf Filter und Suchbasis, und ob das Dienstkonto die Personen dort lesen darf.",
  ],
  incomplete: () => [
    "Das Verzeichnis bricht ab, bevor es alle genannt hat.",
    "Erhöh dort die Größengrenze für das Dienstkonto, oder fass den Filter enger. Bis dahin wird niemand deaktiviert, der ausscheidet.",
  ],
  attribute_missing: ({ detail }) => [
    `Personen im Verzeichnis fehlt das Attribut ${detail}.`,
    "Korrigier seinen Namen unter „Attribute“, oder erlaub dem Dienstkonto, es zu lesen.",
  ],
  groups_missing: ({ detail }) => [
    `In diesen Gruppen ist niemand: ${detail}.`,
    "Prüf ihre Schreibweise und das Attribut für Gruppen. OpenLDAP füllt memberOf nur mit dem Overlay memberof.",
  ],
  person_not_found: () => [
    "Mit diesem Namen wurde niemand gefunden.",
    "Gib den Namen ein, mit dem sich die Person anmeldet, und prüf, ob Suchbasis und Filter sie einschließen.",
  ],
  person_ambiguous: () => [
    "Mehrere Personen haben diesen Namen, also kann sich keine damit anmelden.",
    "Wähl unter „Attribute“ einen eindeutigen Anmeldenamen, oder fass den Filter enger.",
  ],
  person_not_allowed: () => [
    "Diese Person wurde gefunden, ist aber deaktiviert, abgelaufen oder in keiner erlaubten Domain oder Gruppe.",
    "Prüf ihr Konto und ihre Gruppen im Verzeichnis, oder ändere die Listen unter „Wer hereinkommt“.",
  ],
};

export const de: ProviderWords = {
  onlyOwners: "Nur Hauptadmins können ändern, wie man sich anmeldet.",
  time: {
    never: "Nie",
    minutes: (count) => many(count, { one: "Minute", other: "Minuten" }),
    hours: (count) => many(count, { one: "Stunde", other: "Stunden" }),
    days: (count) => many(count, { one: "Tag", other: "Tage" }),
  },
  policy: {
    title: "Regeln",
    passwords: "Passwörter des Chats erlauben",
    passwordsHint:
      "Hauptadmins können ihres immer verwenden, damit sie auch hereinkommen, wenn ein Anbieter ausfällt.",
    passwordsWarning:
      "Wer sein Konto mit keinem Anbieter verknüpft hat, kommt vielleicht nicht mehr herein, und Einladungen funktionieren nicht mehr.",
    needsProvider: "Füg einen Anbieter hinzu und schalt ihn ein, bevor du Passwörter ausschaltest.",
    secondFactor: "Zweiten Faktor verlangen",
    secondFactorHint:
      "Wer keinen hat, muss sofort einen einrichten, um weiterzumachen. Das gilt auch für dich.",
    rules: { optional: "Von niemandem", admins: "Von Hauptadmins und Admins", all: "Von allen" },
    lifetime: "Jede Sitzung beenden",
    lifetimeHint: "Das beendet auch offene Sitzungen, die älter sind. Zugriffstokens betrifft es nicht.",
    afterSignIn: (length) => `${length} nach der Anmeldung`,
    idle: "Ungenutzte Sitzungen beenden",
    afterIdle: (length) => `${length} nach der letzten Aktivität`,
    help: "Wer weiterhilft",
    helpHint:
      "Für alle, die sich nicht anmelden können, etwa „Schreib an it@example.org“. Jeder Besucher kann es lesen.",
    save: "Regeln speichern",
    saved: "Regeln gespeichert",
  },
  list: {
    title: "Anbieter",
    lead: "So melden sich alle mit dem Konto an, das sie bei der Arbeit schon haben.",
    none: "Noch keine Anbieter.",
    kinds: { openid: "OpenID Connect", directory: "Verzeichnis" },
    add: { openid: "OpenID Connect hinzufügen", directory: "Verzeichnis hinzufügen (LDAP)" },
    full: (max) => `Ein Team kann bis zu ${max} Anbieter haben. Lösch zuerst einen.`,
    off: "Ausgeschaltet",
    compared: (date) => `Letzter Abgleich: ${date}`,
    notComparedYet: "Seit der letzten Änderung nicht abgeglichen",
    neverCompared: "Wird nie abgeglichen: Wer ausscheidet, behält den Zugang",
    comparisonFailed: "Der letzte Abgleich ist fehlgeschlagen:",
    edit: "Bearbeiten",
    view: "Ansehen",
    delete: "Löschen",
    deleteOne: (name) => `${name} löschen`,
    deleteWarning:
      "Die Konten bleiben, verlieren aber endgültig ihre Verknüpfung. Wer sich nicht anders anmelden kann, braucht dann einen Link für ein neues Passwort. Sollen die Verknüpfungen bleiben, schalt den Anbieter stattdessen aus.",
    deleted: "Anbieter gelöscht",
    lastWayIn: "Passwörter sind aus, also muss ein Anbieter eingeschaltet bleiben. Erlaub zuerst Passwörter.",
  },
  sync: {
    now: "Jetzt abgleichen",
    started: "Abgleich gestartet",
    held: (name, affected, total) =>
      `Der Abgleich mit ${name} würde ${affected} von ${total} Personen den Zugang entziehen und hat deshalb nichts geändert. Prüfe, ob sich eine Gruppe oder ein Filter geändert hat. Betroffen:`,
    approve: "Zugang entziehen",
    approveTitle: (count) => `${count} Personen den Zugang entziehen?`,
    approveWarning: "Sie werden abgemeldet, und ihre Zugangstoken werden dauerhaft widerrufen.",
    changed: "Das Ergebnis des Abgleichs hat sich geändert. Prüfe es noch einmal.",
    unchecked: (name, count) =>
      `${name} hat für ${many(count, { one: "Konto", other: "Konten" })} kein Refresh-Token ausgestellt. Sperrst du diese Personen dort, bleiben sie hier angemeldet, bis ihre Sitzungen ablaufen.`,
    limit: "Sitzungen auf 1 Tag begrenzen",
    limitWarning: "Das gilt für alle, auch für dich. Ältere Sitzungen laufen sofort ab.",
  },
  presets: {
    other: {
      label: "Beliebiger Anbieter",
      hint: "Leg bei deinem Anbieter einen Client für eine Webanwendung an, mit der Weiterleitungsadresse unten.",
    },
    keycloak: {
      label: "Keycloak",
      hint: "Leg einen Client mit Client-Authentifizierung an. Der Issuer endet ohne Schrägstrich. Gruppen kommen erst an, wenn der Client einen Mapper „Group Membership“ hat.",
    },
    authentik: {
      label: "Authentik",
      hint: "Leg eine Anwendung mit einem OAuth2/OpenID-Provider und einem Signaturschlüssel an. Der Issuer endet mit einem Schrägstrich.",
    },
    google: {
      label: "Google",
      hint: "Leg einen OAuth-Client für eine Webanwendung an, und trag eure Workspace-Domain unter „Erlaubte Domains“ ein. Google nennt keine Gruppen.",
    },
    entra: {
      label: "Microsoft Entra ID",
      hint: "Registrier eine Webanwendung für euren eigenen Mandanten. Ihre App-Rollen treten an die Stelle von Gruppen. Adressen zählen nur mit den optionalen Claims email und xms_edov.",
    },
    openldap: {
      label: "OpenLDAP",
      hint: "Man meldet sich mit der uid an. Gruppen brauchen das Overlay memberof.",
    },
    activeDirectory: {
      label: "Active Directory",
      hint: "Man meldet sich mit dem Windows-Anmeldenamen an. Deaktivierte und abgelaufene Konten können sich nicht anmelden.",
    },
  },
  fields: {
    name: { label: "Name", hint: "Er ist beim Anmelden zu sehen." },
    enabled: { label: "Man kann sich damit anmelden" },
    issuer: { label: "Issuer", hint: "Die Adresse des Anbieters, genau wie er sie selbst schreibt." },
    client_id: { label: "Client-ID" },
    secret: { label: "Secret" },
    removes_secret: { label: "Gespeichertes entfernen" },
    scopes: { label: "Scopes", hint: "Leer: openid email profile. Manche Anbieter brauchen auch groups." },
    groups_claim: {
      label: "Claim mit den Gruppen",
      hint: "Ein Name oder ein Pfad wie /realm_access/roles. Leer: groups.",
    },
    checks_second_factor: {
      label: "Der Anbieter fragt selbst nach einem zweiten Faktor",
      hint: "Seine Anmeldungen erfüllen dann die Regel für zweite Faktoren. Ob er es tut, kann der Chat nicht prüfen.",
    },
    url: { label: "Adresse", hint: "Beginn mit ldaps://, oder mit ldap:// für StartTLS." },
    bind_dn: {
      label: "Dienstkonto",
      hint: "Der vollständige Name (DN) eines Kontos, das Personen lesen darf. Leer: Der Chat sucht anonym.",
    },
    base_dn: { label: "Suchbasis", hint: "Unterhalb dieses Eintrags werden Personen gesucht." },
    filter: { label: "Filter", hint: "Nur wen er findet, kann sich anmelden." },
    recheck_minutes: {
      label: "Konten erneut prüfen",
      hint: "Wer beim Anbieter gesperrt ist, verliert Sitzungen, Token und Benachrichtigungen. Fällt der Anbieter aus, wird niemand abgemeldet.",
    },
    compare_minutes: {
      label: "Konten mit dem Verzeichnis abgleichen",
      hint: "Ein Abgleich deaktiviert, wer ausgeschieden ist, und aktualisiert Rollen und Gruppen. Ist das Verzeichnis nicht erreichbar oder nennt es niemanden, ändert er nichts.",
    },
    login_attribute: { label: "Anmeldename", hint: "Was man zum Anmelden eingibt. Leer: uid." },
    id_attribute: {
      label: "Dauerhafte ID",
      hint: "Sie muss bleiben, wenn eine Person umbenannt wird. Leer: entryUUID.",
    },
    name_attribute: { label: "Angezeigter Name", hint: "Der Name eines neuen Kontos. Leer: cn." },
    email_attribute: { label: "E-Mail-Adresse", hint: "Leer: mail." },
    groups_attribute: { label: "Gruppen", hint: "Leer: memberOf." },
    certificate: {
      label: "CA-Zertifikat oder selbstsigniertes Zertifikat",
      hint: "Nur nötig, wenn das Zertifikat des Servers von keiner öffentlichen Stelle stammt. Füg es im PEM-Format ein, ab -----BEGIN CERTIFICATE-----.",
    },
    creates_accounts: {
      label: "Bei der ersten Anmeldung ein Konto erstellen",
      hint: "Das braucht keine Einladung und geht auch, wenn sonst niemand beitreten kann.",
    },
    links_by_address: {
      label: "Bestehende Konten über ihre E-Mail-Adresse verknüpfen",
      hint: "Es zählen nur bestätigte Adressen, und nie die eines Hauptadmins. Sonst verknüpft man sein Konto selbst, in den Einstellungen.",
    },
    trusts_addresses: { label: "Seinen E-Mail-Adressen vertrauen" },
    allowed_domains: {
      label: "Erlaubte Domains",
      hint: "Nur wer dort eine bestätigte Adresse hat, kommt herein, etwa example.org, example.com. Leer: jede Domain.",
    },
    allowed_groups: {
      label: "Erlaubte Gruppen",
      hint: "Eine pro Zeile. Nur wer in einer davon ist, kommt herein. Leer: Es ist keine Gruppe nötig.",
    },
    default_role: { label: "Standardrolle", hint: "Für alle, die über keine Gruppe eine Rolle bekommen." },
    roles: {
      label: "Rollen nach Gruppe",
      hint: "Die höchste passende Rolle zählt und ersetzt eine von Hand vergebene. Hauptadmins behalten ihre.",
    },
    groups: {
      label: "Gruppen des Chats nach Gruppe",
      hint: "Wer der Gruppe beim Anbieter beitritt oder sie verlässt, tut das auch im Chat.",
    },
  },
  mappings: {
    group: "Gruppe beim Anbieter",
    target: { roles: "Rolle", groups: "Gruppe des Chats" },
    add: { roles: "Rolle hinzufügen", groups: "Gruppe hinzufügen" },
    remove: (group) => `Zeile ${group} entfernen`,
    noGroups: "Der Chat hat noch keine Gruppen. Erstell sie zuerst unter „Gruppen“.",
    gone: "Gelöschte Gruppe",
  },
  form: {
    preset: "Vorlage",
    redirect: "Weiterleitungsadresse",
    redirectHint: "Trag sie beim Anbieter ein. Dort heißt sie vielleicht Redirect-URI oder Callback-URL.",
    logout: {
      label: "URL für Back-Channel-Logout",
      hint: "Trag sie beim Anbieter ein, damit eine Abmeldung dort auch hier gilt.",
    },
    noRedirect: "Der Chat hat noch keine Weiterleitungsadresse. Bitte den Betreiber, public_url zu setzen.",
    secret: { openid: "Client-Secret", directory: "Passwort des Dienstkontos" },
    secretStored: "Eines ist gespeichert und wird nie angezeigt. Lass das Feld leer, um es zu behalten.",
    secretNeeded: "Das Dienstkonto braucht sein Passwort.",
    secretAgain: "Gib es noch einmal ein: Das gespeicherte wird nie an eine andere Adresse gesendet.",
    every: (length) => (length.startsWith("1 ") ? `Einmal pro ${length.slice(2)}` : `Alle ${length}`),
    admission: "Wer hereinkommt",
    trust: {
      openid: {
        label: "Seinen E-Mail-Adressen vertrauen",
        hint: "Adressen gelten dann als bestätigt, auch wenn der Anbieter das nicht sagt. Lass das aus, wenn man dort die eigene Adresse ändern kann: Man könnte sich die einer anderen Person geben.",
      },
      directory: {
        label: "Seinen E-Mail-Adressen vertrauen",
        hint: "Adressen gelten dann als bestätigt: Man kann sich mit ihnen anmelden, und sie entscheiden über erlaubte Domains und Verknüpfungen. Schalt das aus, wenn man dort die eigene Adresse ändern kann: Man könnte sich die einer anderen Person geben.",
      },
    },
    world: "Ohne erlaubte Domain können weltweit alle beitreten, die ein Google-Konto haben.",
    rolesAndGroups: "Rollen und Gruppen",
    further: { openid: "Scopes, Claims und zweiter Faktor", directory: "Attribute" },
    certificate: "Zertifikat",
    mistakes: {
      empty: "Füll dieses Feld aus.",
      noWebAddress: "Gib eine Adresse ein, die mit https:// beginnt.",
      noDirectoryAddress: "Gib eine Adresse ein, die mit ldaps:// oder ldap:// beginnt.",
      needsTrust:
        "Ein Verzeichnis bestätigt keine Adressen, also braucht das auch „Seinen E-Mail-Adressen vertrauen“.",
      privateKey: "Darin steht ein privater Schlüssel, der geheim bleiben muss. Füg nur das Zertifikat ein.",
      noCertificate: "Ein Zertifikat beginnt mit -----BEGIN CERTIFICATE-----.",
    },
    refused: (reason) => `Der Chat nimmt das nicht an: ${reason}`,
    samePeopleNeeded:
      "Mit diesem Anbieter sind Konten verknüpft, und du hast geändert, woran ihre Personen erkannt werden.",
    samePeople: {
      label: "Dieselben IDs stehen weiter für dieselben Personen",
      hint: "Wähl das nur, wenn der Anbieter bloß umgezogen ist. Sonst könnte jemand in ein fremdes Konto gelangen; füg dann lieber einen neuen Anbieter hinzu.",
    },
    gone: "Ein anderer Hauptadmin hat diesen Anbieter gelöscht, oder eine Gruppe, die er nennt.",
    save: "Speichern",
    saved: "Anbieter gespeichert",
    back: "Zurück",
  },
  test: {
    title: "Test",
    lead: "Der Chat probiert die Einstellungen oben aus und speichert nichts.",
    person: "Eine Person nachschlagen (optional)",
    personHint: "Der Name, mit dem sie sich anmeldet. Ein Passwort ist nicht nötig.",
    run: "Testen",
    running: "Test läuft…",
    passed: "Der Test hat kein Problem gefunden.",
    failed: (count) => `Der Test hat ${many(count, { one: "Problem", other: "Probleme" })} gefunden.`,
    warned: "Der Test wurde mit Warnungen bestanden.",
    outdated: "Du hast die Einstellungen seit diesem Test geändert.",
    detail: "Einzelheiten:",
    takeIssuer: "Diesen Issuer übernehmen und neu testen",
    showField: (label) => `Zu „${label}“`,
    unknown: (problem) => `Es gibt ein Problem, das diese Seite nicht kennt (${problem}). Lade sie neu.`,
  },
  steps,
  problems,
};
