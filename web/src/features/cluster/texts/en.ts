// English texts of the panel about the servers. This table defines the keys of all languages.

import { counter } from "../../../core/i18n/counter.ts";

const many = counter("en");

export const en = {
  gateway: "Gateway",
  membership: "Membership",
  answers: "up",
  absent: "not responding",
  replica: "Server",
  role: "Role",
  ballot: "Ballot",
  decided: "Committed",
  applied: "Applied",
  lag: "Lag",
  suspected: "not responding",
  roles: {
    leader: "leader",
    follower: "follower",
    candidate: "candidate",
    unreachable: "unreachable",
  },
  epoch: "Epoch",
  meaningWell: (majority: number, voters: number) =>
    voters === 1
      ? "Every message is stored on your server before it counts as sent."
      : `Every message is stored on at least ${majority} of ${voters} servers before it counts as sent. ${
          voters - majority === 1 ? "One server" : `Up to ${voters - majority} servers`
        } can fail and nothing is lost.`,
  meaningLast: "Everything works. If another server fails, sending pauses until it is back. Nothing is lost.",
  meaningNone: (majority: number) =>
    `Sending is paused until ${majority === 1 ? "the server is" : `${majority} servers are`} up again. What you write is saved on this device and sent later.`,
  uptime: (time: string) => `up ${time}`,
  log: (size: string) => `log ${size}`,
  disk: (time: string) => `disk write ${time}`,
  timeline: "Recent events",
  allEvents: (room: string) => `See all in #${room}`,
  latency: {
    title: "Time to store a message",
    none: "Send a message to see how fast it is stored.",
    figures: (p50: string, p99: string, count: number) =>
      count === 1
        ? `Your last message took ${p50}.`
        : `Your last ${many(count, { one: "message", other: "messages" })}: typically ${p50}, almost always under ${p99}.`,
  },
};

export type ServerWords = typeof en;
