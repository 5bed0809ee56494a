// Builds the export of a Slack workspace. Each method returns the JSON that it has added, which a test
// may change until the export is written.

import { createHash } from "node:crypto";

import { writeFolder, writeZip } from "./archive.mjs";

/** @typedef {Record<string, any>} Json */

/** 9 March 2026, 10:00 UTC, in seconds: the time of the first message. */
export const START = 1_773_050_400;

const TYPES = { pdf: "application/pdf", png: "image/png", txt: "text/plain", html: "text/html" };

/** The `ts` of a moment after `START`. @type {(seconds: number, micros?: number) => string} */
export const ts = (seconds, micros = 100) => `${START + seconds}.${String(micros).padStart(6, "0")}`;

/** The name of the file that holds a message. @type {(stamp: string) => string} */
export const dayFile = (stamp) => `${new Date(parseInt(stamp, 10) * 1000).toISOString().slice(0, 10)}.json`;

export class SlackExport {
  /** @type {Record<string, Json[]>} */
  lists = { users: [], channels: [], groups: [], dms: [], mpims: [] };
  /** Further files by their path. @type {Map<string, import("./archive.mjs").Content>} */
  extra = new Map();
  /** @type {Map<Json, Json[]>} */
  #histories = new Map();
  #seconds = 0;

  /** Exports with different `workspace`s share no id, so they can go into one cluster. */
  constructor(workspace = "harbour") {
    this.workspace = workspace;
    this.team = this.id("T", "");
  }

  /** The same name has the same id in a later export. @type {(letter: string, name: string) => string} */
  id(letter, name) {
    const hash = createHash("sha256").update(`${this.workspace}/${letter}/${name}`).digest("hex");
    return `${letter}0${hash.slice(0, 9).toUpperCase()}`;
  }

  /** `name` is the display name. @type {(name: string, fields?: Json) => Json} */
  user(name, { email, profile, ...fields } = {}) {
    return this.#list("users", {
      id: this.id("U", name),
      team_id: this.team,
      name: name.toLowerCase().replaceAll(" ", "."),
      deleted: false,
      is_bot: false,
      profile: { real_name: name, display_name: name, email, ...profile },
      ...fields,
    });
  }

  /** @type {(name: string, fields?: Json) => Json} */
  bot(name, fields) {
    return this.user(name, { is_bot: true, profile: { bot_id: this.id("B", name) }, ...fields });
  }

  /** A public channel. Its first member has created it. @type {(name: string, members: Json[], fields?: Json) => Json} */
  channel(name, members, fields) {
    return this.#room("channels", "C", name, members, fields);
  }

  /** A private channel. @type {(name: string, members: Json[], fields?: Json) => Json} */
  group(name, members, fields) {
    return this.#room("groups", "G", name, members, fields);
  }

  /** Direct messages of two people, or of one. @type {(members: Json[]) => Json} */
  dm(members) {
    const ids = members.map((one) => one.id);
    return this.#list("dms", { id: this.id("D", ids.join()), created: 1, members: ids });
  }

  /** Direct messages of several people. @type {(members: Json[], number?: number) => Json} */
  mpim(members, number = 1) {
    return this.#room("mpims", "G", `mpdm-${members.map((one) => one.name).join("--")}-${number}`, members);
  }

  /**
   * Each message is a minute after the one before, unless `fields` has a `ts`.
   * @type {(room: Json, author: Json | undefined, text: string | null, fields?: Json) => Json}
   */
  post(room, author, text, fields) {
    const message = {
      type: "message",
      user: author?.id,
      team: this.team,
      ts: ts(this.#seconds),
      text,
      ...fields,
    };
    this.#seconds += 60;
    this.history(room).push(message);
    return message;
  }

  /** @type {(room: Json, root: Json, author: Json, text: string, fields?: Json) => Json} */
  reply(room, root, author, text, fields) {
    Object.assign(root, { thread_ts: root.ts, reply_count: (root.reply_count ?? 0) + 1 });
    return this.post(room, author, text, { thread_ts: root.ts, parent_user_id: root.user, ...fields });
  }

  /** @type {(message: Json, name: string, ...people: Json[]) => void} */
  react(message, name, ...people) {
    message.reactions ??= [];
    message.reactions.push({ name, count: people.length, users: people.map((one) => one.id) });
  }

  /** @type {(message: Json, text: string, seconds?: number) => void} */
  edit(message, text, seconds = 30) {
    const edited = { user: message.user, ts: `${parseInt(message.ts, 10) + seconds}.000000` };
    Object.assign(message, { text, edited });
  }

  /** @type {(room: Json, message: Json) => void} */
  pin(room, message) {
    message.pinned_to = [room.id];
    room.pins ??= [];
    room.pins.push({ id: message.ts, type: "C", created: parseInt(message.ts, 10), user: message.user });
  }

  /** An entry for the `files` of a message, with its bytes in the export. @type {(name: string, bytes: Buffer, fields?: Json) => Json} */
  upload(name, bytes, fields) {
    const file = this.link(name, bytes.length, undefined, fields);
    this.extra.set(`__uploads/${file.id}/${name}`, bytes);
    return file;
  }

  /** An entry for the `files` of a message, without its bytes. @type {(name: string, size: number, url?: string, fields?: Json) => Json} */
  link(name, size, url, fields) {
    const mimetype = TYPES[name.split(".").pop()] ?? "application/octet-stream";
    const id = this.id("F", name);
    return { id, name, title: name, mimetype, size, mode: "hosted", url_private_download: url, ...fields };
  }

  /** A custom emoji. @type {(name: string, picture: Buffer) => void} */
  emoji(name, picture) {
    this.extra.set(`emoji/${name}.png`, picture);
  }

  /** The entries of a room. @type {(room: Json) => Json[]} */
  history(room) {
    if (!this.#histories.has(room)) this.#histories.set(room, []);
    return this.#histories.get(room);
  }

  /** All files by their path. @returns {Map<string, import("./archive.mjs").Content>} */
  entries() {
    const files = new Map();
    for (const [name, list] of Object.entries(this.lists))
      if (list.length > 0 || name === "users" || name === "channels") files.set(`${name}.json`, list);
    for (const [room, history] of this.#histories) {
      for (const message of history) {
        const file = `${room.name ?? room.id}/${dayFile(message.ts ?? ts(0))}`;
        if (!files.has(file)) files.set(file, []);
        files.get(file).push(message);
      }
    }
    const texts = [...files].map(([name, list]) => [name, JSON.stringify(list, undefined, 4)]);
    return new Map([...texts, ...this.extra]);
  }

  /** Returns `file`. @param {string} file */
  writeZip(file) {
    return writeZip(file, this.entries());
  }

  /** Returns `folder`. @param {string} folder */
  writeFolder(folder) {
    return writeFolder(folder, this.entries());
  }

  #room(list, letter, name, members, { topic = "", purpose = "", ...fields } = {}) {
    return this.#list(list, {
      id: this.id(letter, name),
      name,
      created: START - 86_400,
      creator: members[0]?.id,
      is_archived: false,
      members: members.map((one) => one.id),
      topic: { value: topic },
      purpose: { value: purpose },
      ...fields,
    });
  }

  #list(name, entry) {
    this.lists[name].push(entry);
    return entry;
  }
}
