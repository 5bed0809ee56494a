// Builds an export in the bulk format of Mattermost. Each method returns the JSON that it has added,
// which a test may change until the export is written.

import path from "node:path";

import { writeFolder, writeZip } from "./archive.mjs";

/** @typedef {Record<string, any>} Json */

/** 9 March 2026, 10:00 UTC, in milliseconds: the time of the first post. */
export const START_MS = 1_773_050_400_000;

/** The types of lines after the version, in the order of the format. */
export const TYPES = ["emoji", "team", "channel", "user", "bot", "post", "direct_channel", "direct_post"];

export class MattermostExport {
  /** @type {Record<string, Json[]>} */
  lists = Object.fromEntries(TYPES.map((type) => [type, []]));
  /** Further files by their path. @type {Map<string, import("./archive.mjs").Content>} */
  extra = new Map();
  version = 1;
  #time = START_MS;

  constructor(team = "harbour") {
    this.team(team);
  }

  /** @type {(name: string) => Json} */
  team(name) {
    return this.#list("team", { name, display_name: name, type: "O", allow_open_invite: true });
  }

  /** `picture` gives the bytes of a profile picture. @type {(username: string, fields?: Json) => Json} */
  user(username, { picture, ...fields } = {}) {
    return this.#list("user", {
      username,
      email: `${username}@example.org`,
      auth_service: "",
      roles: "system_user",
      delete_at: 0,
      profile_image: picture && this.upload(`${username}.png`, picture).path,
      teams: [],
      ...fields,
    });
  }

  /** @type {(username: string, owner: Json) => Json} */
  bot(username, owner) {
    return this.#list("bot", { username, owner: owner.username, display_name: username });
  }

  /** It is public and in the first team, unless `fields` has `type` or `team`. @type {(name: string, members: Json[], fields?: Json) => Json} */
  channel(name, members, fields) {
    const team = this.lists.team[0].name;
    const channel = this.#list("channel", { team, name, display_name: name, type: "O", ...fields });
    for (const member of members) this.join(channel, member);
    return channel;
  }

  /** @type {(channel: Json, user: Json, fields?: Json) => void} */
  join(channel, user, fields) {
    const kind = user.roles.includes("system_guest") ? "guest" : "user";
    if (!user.teams.some((team) => team.name === channel.team))
      user.teams.push({ name: channel.team, roles: `team_${kind}`, channels: [] });
    const { channels } = user.teams.find((team) => team.name === channel.team);
    channels.push({ name: channel.name, roles: `channel_${kind}`, ...fields });
  }

  /** @type {(members: Json[]) => Json} */
  direct(members) {
    return this.#list("direct_channel", { members: members.map((one) => one.username), header: "" });
  }

  /**
   * Each post is a minute after the one before, unless `fields` has a `create_at`.
   * @type {(room: Json, author: Json, message: string, fields?: Json) => Json}
   */
  post(room, author, message, fields) {
    const text = this.#text(author, message, fields);
    if (room.team === undefined) return this.#list("direct_post", { channel_members: room.members, ...text });
    return this.#list("post", { team: room.team, channel: room.name, ...text });
  }

  /** @type {(root: Json, author: Json, message: string, fields?: Json) => Json} */
  reply(root, author, message, fields) {
    root.replies ??= [];
    root.replies.push(this.#text(author, message, fields));
    return root.replies.at(-1);
  }

  /** @type {(post: Json, name: string, ...people: Json[]) => void} */
  react(post, name, ...people) {
    post.reactions ??= [];
    for (const { username } of people)
      post.reactions.push({ user: username, emoji_name: name, create_at: post.create_at + 1_000 });
  }

  /** An entry for the `attachments` of a post. Its path is relative to `data`. @type {(name: string, bytes: Buffer) => {path: string}} */
  upload(name, bytes) {
    const relative = `20260309/${this.extra.size}/${name}`;
    this.extra.set(`data/${relative}`, bytes);
    return { path: relative };
  }

  /** A custom emoji. @type {(name: string, picture: Buffer) => Json} */
  emoji(name, picture) {
    return this.#list("emoji", { name, image: this.upload(`${name}.png`, picture).path });
  }

  /** The text of `import.jsonl`. */
  jsonl() {
    const lines = TYPES.flatMap((type) => this.lists[type].map((entry) => ({ type, [type]: entry })));
    return [{ type: "version", version: this.version }, ...lines]
      .map((line) => `${JSON.stringify(line)}\n`)
      .join("");
  }

  /** All files by their path. @returns {Map<string, import("./archive.mjs").Content>} */
  entries() {
    return new Map([["import.jsonl", this.jsonl()], ...this.extra]);
  }

  /** Returns `file`. @param {string} file */
  writeZip(file) {
    return writeZip(file, this.entries());
  }

  /** Returns `folder`. @param {string} folder */
  writeFolder(folder) {
    return writeFolder(folder, this.entries());
  }

  /** Writes a folder, and returns the path of the `.jsonl` in it. @param {string} folder */
  async writeJsonl(folder) {
    return path.join(await this.writeFolder(folder), "import.jsonl");
  }

  #text(author, message, fields) {
    const text = { user: author.username, message, create_at: this.#time, ...fields };
    this.#time += 60_000;
    return text;
  }

  #list(type, entry) {
    this.lists[type].push(entry);
    return entry;
  }
}
