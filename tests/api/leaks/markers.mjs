// Unique words that are planted in a room, and a record of where they turn up.

import { randomBytes } from "node:crypto";

/** Stands beside the markers in messages, so that a search finds them without naming one. */
export const KEYWORD = "classified";

/** What disappears when the author's messages are deleted. */
export const MESSAGES = [
  "message",
  "original",
  "reply",
  "poll",
  "filename",
  "file",
  "preview",
  "previewimage",
  "subscribed",
  "queued",
];
/** The parts of a bot's message. */
export const BLOCKS = ["blocks", "blockimage"];
/** The author's scheduled message and Home tab, which no one else may ever read. */
export const PERSONAL = ["scheduled", "scheduledfile", "view", "viewimage"];
/** What is written only after access has ended. */
export const LATER = ["later", "newname", "ephemeral", "laterimport", "laterparticipant", "latersignal"];
export const ROOM = [
  ...MESSAGES,
  ...BLOCKS,
  ...PERSONAL,
  ...LATER,
  "participant",
  "name",
  "topic",
  "imported",
];
/** What the list of public rooms does not show. */
export const CONTENTS = ROOM.filter((kind) => !["name", "newname", "topic"].includes(kind));
/** A reader who is signed out also loses the list of people and their own scheduled message. */
export const EVERYTHING = [...ROOM, "author", "draft"];

/** @typedef {{reader: string, channel: string, kind: string}} Sighting */

export class Markers {
  /** @type {Sighting[]} */
  sightings = [];
  /** Ids that the server has chosen, and the kinds that they count as. @type {Map<string, string>} */
  aliases = new Map();
  #tag = `0${randomBytes(4).toString("hex")}`;
  #pattern = new RegExp(`mk([a-z]+)${this.#tag}`, "g");

  /** One word of letters and digits, which no format escapes. @param {string} kind */
  of(kind) {
    return `mk${kind}${this.#tag}`;
  }

  /**
   * Records the markers in a text that a reader has received.
   * @type {(reader: string, channel: string, text: string) => void}
   */
  scan(reader, channel, text) {
    for (const [, kind] of text.matchAll(this.#pattern)) this.sightings.push({ reader, channel, kind });
    for (const [id, kind] of this.aliases)
      if (text.includes(id)) this.sightings.push({ reader, channel, kind });
  }

  /** @param {Partial<Sighting>} wanted */
  has(wanted) {
    return this.sightings.some((one) => Object.entries(wanted).every(([key, value]) => one[key] === value));
  }

  /** Drops what readers received while they had access. */
  forgetPermitted() {
    this.sightings = this.sightings.filter(({ kind }) => LATER.includes(kind) || PERSONAL.includes(kind));
  }

  /** One line for each reader and channel that received any of these kinds. @type {(kinds: string[]) => string[]} */
  report(kinds) {
    const found = new Map();
    for (const { reader, channel, kind } of this.sightings.filter((one) => kinds.includes(one.kind))) {
      const where = `${reader}, ${channel}`;
      found.set(where, (found.get(where) ?? new Set()).add(kind));
    }
    return [...found].map(([where, seen]) => `${where}: ${[...seen].sort().join(" ")}`).sort();
  }
}
