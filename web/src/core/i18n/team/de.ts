// German texts of invitations, calls and the list of people.

import { counter } from "../counter.ts";
import type { TeamWords } from "./en.ts";

const many = counter("de");

export const de: TeamWords = {
  invitations: {
    role: "Rolle",
    roles: { member: "Mitglied", guest: "Gast (sieht nur eigene Räume)" },
    noRoom: "Kein bestimmter Raum",
    roomRequired: "Wähle einen Raum für den Gast.",
    expires: "Läuft ab",
    after: (days) => `Nach ${many(days, { one: "Tag", other: "Tagen" })}`,
    never: "Nie",
    anyNumber: "Beliebig viele",
    usesRefused: (max) =>
      `Gib eine Zahl von 1 bis ${max.toLocaleString("de")} ein, oder lass das Feld für beliebig viele leer.`,
    upgrading:
      "Die Server sind ausgelastet oder werden gerade aktualisiert. Versuch es später, oder wähle „Nie“ und gib eine Anzahl an.",
    caption: (roleAndRoom) => `Link für: ${roleAndRoom}`,
    forAnyone: "Für beliebig viele Personen",
    forPeople: (left) => `Für ${many(left, { one: "weitere Person", other: "weitere Personen" })}`,
    forAddress: (address) => `Für ${address}`,
    passwordsOff:
      "Die Anmeldung mit Passwort ist deaktiviert, deshalb funktionieren Einladungen nicht. Schicke deinem Team stattdessen die URL dieses Servers. Die Anmeldung erfolgt per SSO oder LDAP.",
    until: (date) => `gültig bis ${date}`,
    noEnd: "unbegrenzt gültig",
    by: (name) => `von ${name}`,
  },
  mail: {
    title: "Per E-Mail einladen",
    addresses: "E-Mail-Adressen",
    addressesHint:
      "Gib eine oder mehrere Adressen ein. Jede Person erhält einen eigenen Link, der nur einmal gilt.",
    count: (max) => `Gib 1 bis ${max} Adressen ein.`,
    language: "Sprache der E-Mail",
    send: "Einladungen senden",
    sending: "Wird gesendet…",
    sent: "Einladung gesendet",
    noAddress: "Das ist keine E-Mail-Adresse.",
    notSent: (reason) => `Nicht gesendet: ${reason}`,
    summary: (sent, all) => `${sent} von ${many(all, { one: "Einladung", other: "Einladungen" })} gesendet`,
  },
  closing: {
    title: "Sind alle beigetreten?",
    lead: (count) =>
      `${many(count, { one: "Person hat", other: "Personen haben" })} ein Konto. Die Registrierung steht weiterhin allen offen, die diesen Server erreichen. Du kannst das jederzeit in den Team-Einstellungen ändern.`,
    close: "Registrierung schließen",
    closed: "Die Registrierung ist geschlossen",
    onlyInvited: "Nur Eingeladene zulassen",
    hide: "Registrierung offen lassen",
  },
  visitor: {
    checking: "Deine Einladung wird geprüft…",
    asGuest: "Du bist als Gast eingeladen! Wähle einen Namen und ein Passwort, dann geht es los.",
    deadTitle: "Mit diesem Link kannst du nicht beitreten",
    dead: {
      expired: "Dieser Link ist abgelaufen. Bitte um einen neuen.",
      used_up: "Dieser Link ist aufgebraucht. Bitte um einen neuen.",
      revoked: "Dieser Link wurde widerrufen. Bitte um einen neuen.",
      closed: "Dieses Team nimmt gerade keine neuen Konten auf. Frag die Person, die dich eingeladen hat.",
      unknown: "Dieser Link ist ungültig. Prüfe, ob du ihn ganz kopiert hast, oder bitte um einen neuen.",
      refused: "Dieser Link funktioniert nicht mehr. Bitte um einen neuen.",
    },
    withoutLink: "Konto ohne den Link erstellen",
  },
  reach: {
    local:
      "Dieser Link funktioniert nur auf diesem Computer. Führe diesen Befehl aus, öffne Chatterbox über die Netzwerkadresse und kopiere den Link erneut:",
    how: "Du nutzt make, Docker, Kubernetes oder HTTPS?",
    make: "Nach „make up“ ohne Docker liegt das Programm unter target/bin/chatterbox.",
    containers:
      "Mit Docker Compose ist der Server bereits erreichbar. Rufe ihn über die Netzwerkadresse dieses Computers auf.",
    kubernetes: "Auf Kubernetes brauchst du einen Ingress: siehe docs/operate/kubernetes.md im Handbuch.",
    proxy: "Für HTTPS und eine eigene Domain siehe docs/operate/proxies.md im Handbuch.",
  },
  onlyOwner:
    "Du bist der einzige Hauptadmin. Wenn du dich aussperrst, brauchst du eventuell Serverzugriff, um dein Konto wiederherzustellen. Ernenne deshalb unter Verwaltung › Personen einen zweiten Hauptadmin.",
  calls: {
    start: "Anruf starten",
    started: "Anruf gestartet",
    join: "Teilnehmen",
    joinAt: (host) => `Teilnehmen am Anruf auf ${host}`,
  },
  people: {
    find: "Name, Tätigkeit oder Rolle",
    deactivated: "Deaktivierte anzeigen",
    you: "du",
    count: (count) => many(count, { one: "Person", other: "Personen" }),
    range: (first, last, count) =>
      `${first.toLocaleString("de")}–${last.toLocaleString("de")} von ${count.toLocaleString("de")} Personen`,
    none: "Niemanden gefunden.",
    notLoaded: "Die Liste lässt sich nicht laden. Prüfe deine Verbindung.",
    message: (name) => `Nachricht an ${name}`,
    previous: "Zurück",
    next: "Weiter",
  },
};
