// German texts of the panel about the servers.

import { counter } from "../../../core/i18n/counter.ts";
import type { ServerWords } from "./en.ts";

const many = counter("de");

export const de: ServerWords = {
  gateway: "Gateway",
  membership: "Membership-Dienst",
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
  meaningWell: (majority, voters) =>
    voters === 1
      ? "Jede Nachricht liegt auf deinem Server, bevor sie als gesendet gilt."
      : `Jede Nachricht liegt auf mindestens ${majority} von ${voters} Servern, bevor sie als gesendet gilt. ${
          voters - majority === 1 ? "Fällt ein Server aus" : `Fallen bis zu ${voters - majority} Server aus`
        }, geht nichts verloren.`,
  meaningLast:
    "Alles läuft. Fällt noch ein Server aus, pausiert das Senden, bis er zurück ist. Verloren geht nichts.",
  meaningNone: (majority) =>
    `Das Senden pausiert, bis wieder ${majority === 1 ? "ein Server läuft" : `${majority} Server laufen`}. Was du schreibst, bleibt auf diesem Gerät und wird später gesendet.`,
  uptime: (time) => `läuft seit ${time}`,
  log: (size) => `Log ${size}`,
  disk: (time) => `Schreiben: ${time}`,
  timeline: "Letzte Ereignisse",
  allEvents: (room) => `Alle in #${room} ansehen`,
  latency: {
    title: "Zeit bis zum Speichern",
    none: "Schreib eine Nachricht, um zu sehen, wie schnell sie gespeichert ist.",
    figures: (p50, p99, count) =>
      count === 1
        ? `Deine letzte Nachricht brauchte ${p50}.`
        : `Deine letzten ${many(count, { one: "Nachricht", other: "Nachrichten" })}: meist ${p50}, fast immer unter ${p99}.`,
  },
};
