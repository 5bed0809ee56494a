// German texts of signing in, and of the user's own ways in.

import { counter } from "../../../core/i18n/counter.ts";
import type { SignInWords } from "./en.ts";

const many = counter("de");
const list = new Intl.ListFormat("de", { type: "disjunction" });

export const de: SignInWords = {
  first: {
    lead: "Willkommen zurück.",
    name: "Name oder E-Mail-Adresse",
    directories: (names) => `Du kannst dich mit deinen Zugangsdaten für ${list.format(names)} anmelden.`,
    passwordMissing: "Gib dein Passwort ein.",
    provider: (name) => `Weiter mit ${name}`,
    passkey: "Mit Passkey anmelden",
    unknownPasskey:
      "Dieser Passkey gehört zu keinem Konto auf diesem Server. Wähle eine andere Anmeldemethode.",
    or: "oder",
    owner: "Als Hauptadmin mit Passwort anmelden",
    noAddress:
      "Das funktioniert nur unter der üblichen Chatterbox-URL deines Teams. Falls du sie schon verwendest, sag deinem Admin Bescheid.",
  },
  back: "Zurück zur Anmeldung",
  forgot: {
    title: "Passwort vergessen?",
    lead: "Wir schicken dir per E-Mail einen Link zum Zurücksetzen deines Passworts.",
    submit: "Link senden",
    sent: "Wenn das Konto eine bestätigte E-Mail-Adresse hat, ist ein Link unterwegs. Er ist eine Stunde gültig und funktioniert nur einmal.",
    noMail: "Keine E-Mail bekommen oder keine E-Mail-Adresse hinterlegt?",
    askAdmin: (team) => `Bitte einen Admin von ${team} um einen Link zum Zurücksetzen deines Passworts.`,
    elsewhere: (names) => `Dein Passwort für ${list.format(names)} kann Chatterbox nicht zurücksetzen.`,
    onlyOwner:
      "Wenn du der einzige Hauptadmin bist, kannst du den Link mit diesem Befehl auf dem Server erzeugen.",
  },
  link: {
    title: "Wähle ein neues Passwort",
    lead: (name) =>
      `Du legst das Passwort für das Konto ${name} fest. Alle anderen Geräte werden abgemeldet.`,
    otherUser: (name) =>
      `Du bist hier als ${name} angemeldet. Beim Speichern wirst du von diesem Konto abgemeldet.`,
    submit: "Speichern und anmelden",
    saved: "Dein neues Passwort ist gespeichert.",
    signInNow:
      "Dein neues Passwort ist gespeichert, aber die automatische Anmeldung hat nicht geklappt. Bitte melde dich an.",
    deadTitle: "Dieser Link gilt nicht mehr",
    dead: "Er wurde schon benutzt oder ist abgelaufen. Einen neuen bekommst du unter „Passwort vergessen?“.",
    leave: "Zu Chatterbox",
  },
  second: {
    title: "Zwei-Faktor-Authentifizierung",
    lead: (name) => `Bestätige, dass du ${name} bist.`,
    submit: "Anmelden",
    expired: "Das hat zu lange gedauert. Melde dich noch einmal an.",
    lost: "Gerät und Wiederherstellungscodes verloren? Ein Admin kann deine 2FA zurücksetzen.",
  },
  proof: {
    labels: {
      password: "Passwort",
      app: "Code aus deiner Authenticator-App",
      recovery: "Wiederherstellungscode",
    },
    switches: {
      password: "Passwort verwenden",
      app: "Authenticator-App verwenden",
      recovery: "Wiederherstellungscode verwenden",
    },
    wrong: {
      password: "Das ist nicht dein Passwort.",
      app: "Der Code ist falsch oder wurde schon benutzt. Gib den nächsten Code aus deiner App ein.",
      recovery: "Der Wiederherstellungscode ist falsch oder wurde schon benutzt.",
    },
    missing: {
      password: "Gib dein Passwort ein.",
      app: "Gib den 6-stelligen Code ein.",
      recovery: "Gib einen Wiederherstellungscode ein.",
    },
    recoveryHint: "Du kannst jeden Wiederherstellungscode nur einmal verwenden.",
    passkey: "Passkey verwenden",
    wrongPasskey:
      "Der Passkey wurde nicht akzeptiert. Versuch es noch einmal oder wähle eine andere Methode.",
  },
  confirm: {
    title: "Bestätige, dass du es bist",
    lead: "Diese Änderung betrifft die Sicherheit. Danach wirst du zehn Minuten lang nicht mehr gefragt.",
    submit: "Bestätigen",
    provider: (name) => `Mit ${name} bestätigen`,
    otherWindow: "Melde dich im neuen Fenster an. Danach geht es hier mit deiner Änderung weiter.",
  },
  browser: {
    cancelled: "Es wurde kein Passkey verwendet. Versuch es noch einmal oder wähle eine andere Methode.",
    exists: "Dieses Gerät hat schon einen Passkey für dein Konto.",
    address: "Passkeys funktionieren nur unter der üblichen Chatterbox-URL deines Teams.",
    failed: "Dieser Browser oder dieses Gerät konnte keinen Passkey verwenden.",
  },
  results: {
    linked: "Die Konten sind verknüpft.",
    confirmed: "Bestätigt. Du kannst deine Änderung jetzt vornehmen.",
    expired:
      "Die Anmeldung hat zu lange gedauert oder wurde in einem anderen Browser gestartet. Versuch es noch einmal.",
    denied: "Die Anmeldung wurde beim Identitätsanbieter abgebrochen oder abgelehnt.",
    taken: "Eines der beiden Konten ist schon mit einem anderen Konto verknüpft.",
    wrong_person:
      "Du hast dich beim Identitätsanbieter als jemand anderes angemeldet. Verwende das Konto, das du mit Chatterbox verknüpft hast.",
    unreachable: "Der Identitätsanbieter antwortet nicht. Versuch es später oder sag deinem Admin Bescheid.",
    invalid:
      "Die Antwort des Identitätsanbieters ließ sich nicht prüfen. Dein Admin findet den Grund im Audit-Protokoll.",
    unavailable: "Chatterbox konnte die Anmeldung nicht abschließen. Versuch es gleich noch einmal.",
  },
  required: {
    title: "Zwei-Faktor-Authentifizierung einrichten",
    lead: (team, name) =>
      `${team} verlangt Zwei-Faktor-Authentifizierung (2FA). Richte sie für dein Konto ${name} ein, um fortzufahren.`,
    app: "Authenticator-App verwenden",
    passkey: "Passkey verwenden",
    other: "Andere Methode wählen",
    done: "Weiter zu Chatterbox",
  },
  address: {
    title: "E-Mail-Adresse",
    lead: "Mit einer bestätigten E-Mail-Adresse kannst du dich anmelden und dein Passwort zurücksetzen.",
    noMail:
      "Auf diesem Server ist kein E-Mail-Versand eingerichtet. Deshalb kannst du keine E-Mail-Adresse hinzufügen.",
    add: "Deine E-Mail-Adresse",
    change: "Neue E-Mail-Adresse",
    hint: "Du bekommst auch E-Mails zu verpassten Nachrichten. Das kannst du unter „Benachrichtigungen“ abschalten.",
    removeTitle: "Deine E-Mail-Adresse entfernen?",
    removeWarning:
      "Du kannst dich dann nicht mehr mit dieser Adresse anmelden. Du bekommst auch keine E-Mails mehr, auch nicht zum Zurücksetzen deines Passworts.",
  },
  factors: {
    required:
      "Dein Team verlangt Zwei-Faktor-Authentifizierung (2FA) mit einer Authenticator-App oder einem Passkey.",
    last: "Dein Team verlangt Zwei-Faktor-Authentifizierung. Füge eine andere Methode hinzu, bevor du diese entfernst.",
    remove: "Entfernen",
    removeOne: (name) => `${name} entfernen`,
    removed: "Entfernt",
    lastWarning:
      "Damit schaltest du die Zwei-Faktor-Authentifizierung aus, und deine Wiederherstellungscodes werden ungültig.",
  },
  app: {
    title: "Authenticator-App",
    lead: "Schütze dein Konto mit Zwei-Faktor-Authentifizierung (2FA). Beim Anmelden gibst du dann zusätzlich einen Code aus einer App auf deinem Handy ein.",
    isOn: "Deine Authenticator-App ist für 2FA eingerichtet.",
    setUp: "App einrichten",
    scan: "Scanne diesen QR-Code mit deiner Authenticator-App oder gib den Schlüssel manuell ein.",
    qr: "QR-Code für deine Authenticator-App",
    open: "In einer App auf diesem Gerät öffnen",
    key: "Schlüssel",
    code: "6-stelliger Code",
    wrong: "Der Code stimmt nicht. Gib den aktuellen Code ein und prüf die Uhrzeit auf deinem Handy.",
    expired: "Dieser Schlüssel ist nicht mehr gültig. Starte die Einrichtung neu.",
    submit: "Einschalten",
    added: "Authenticator-App hinzugefügt",
    removeTitle: "Authenticator-App entfernen?",
    removeWarning: "Codes aus der App gelten dann nicht mehr für dieses Konto.",
  },
  passkeys: {
    title: "Passkeys",
    lead: "Mit einem Passkey meldest du dich per Fingerabdruck, Gesichtserkennung oder PIN an. Ein Passkey schaltet auch die Zwei-Faktor-Authentifizierung (2FA) ein.",
    unavailable: "Passkeys sind in diesem Browser oder unter dieser URL nicht verfügbar.",
    name: "Name des Passkeys",
    example: "Arbeitslaptop",
    unnamed: "Passkey",
    add: "Passkey hinzufügen",
    added: "Passkey hinzugefügt",
    refused: "Der Passkey wurde nicht akzeptiert. Versuch es noch einmal.",
    full: (most) => `Ein Konto kann bis zu ${most} Passkeys haben. Entferne zuerst einen.`,
    created: (when) => `hinzugefügt: ${when}`,
    used: (when) => `zuletzt benutzt: ${when}`,
    removeTitle: (name) => `${name} entfernen?`,
    removeWarning: "Du kannst dich dann nicht mehr mit diesem Passkey anmelden.",
  },
  recovery: {
    title: "Wiederherstellungscodes",
    left: (count) => `Du hast ${many(count, { one: "unbenutzten Code", other: "unbenutzte Codes" })}.`,
    lead: "Mit diesen Codes meldest du dich an, wenn du deine Authenticator-App oder deinen Passkey verlierst. Jeder Code gilt einmal. Bewahre sie sicher auf: Sie werden nicht noch einmal angezeigt.",
    renew: "Neue Codes erstellen",
    renewTitle: "Neue Wiederherstellungscodes erstellen?",
    renewWarning: "Deine alten Codes gelten dann nicht mehr.",
    copy: "Kopieren",
    download: "Herunterladen",
    file: "wiederherstellungscodes.txt",
    heading: (name, address) => `Wiederherstellungscodes für ${name} auf ${address}`,
    done: "Ich habe sie gesichert",
    used: "Dieser Wiederherstellungscode ist jetzt verbraucht. Neue gibt es unter Einstellungen › Anmeldung.",
  },
  providers: {
    title: "Verknüpfte Konten",
    lead: "Verknüpfe dein Organisationskonto, um dich per Single Sign-on (SSO) oder LDAP anzumelden.",
    linked: "verknüpft",
    notLinked: "nicht verknüpft",
    link: "Verknüpfen",
    linkOne: (name) => `${name} verknüpfen`,
    managed: "Nur ein Admin kann die Verknüpfung aufheben.",
    unlink: "Trennen",
    unlinkOne: (name) => `${name} trennen`,
    unlinkTitle: (name) => `${name} trennen?`,
    unlinkWarning: "Du kannst dich dann nicht mehr mit dem verknüpften Konto anmelden.",
    unlinked: "Getrennt",
    last: "Deine einzige Anmeldemethode kannst du nicht entfernen.",
    name: (directory) => `Dein Benutzername bei ${directory}`,
    password: (directory) => `Dein Passwort bei ${directory}`,
  },
};
