// A cluster with an owner. Steps that concern only one feature are functions next to its tests.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after } from "node:test";

import { Client } from "./client.mjs";
import { CHATTERBOX, Cluster } from "./cluster.mjs";
import { Command } from "./command.mjs";
import { PASSWORD } from "./credentials.mjs";
import { MailServer } from "./servers/mail-server.mjs";

/** @typedef {Record<string, any>} Json */

const SETTINGS = {
  CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE: "100000",
  CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE_ADDRESS: "100000",
};

/**
 * The settings that let a gateway reach the servers of a test.
 * @type {(publicUrl: string, mail?: MailServer) => Record<string, string>}
 */
export const outgoingSettings = (publicUrl, mail) => ({
  CHATTERBOX_GATEWAY_PUBLIC_URL: publicUrl,
  CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1/32",
  ...(mail && {
    CHATTERBOX_GATEWAY_SMTP_URL: mail.url,
    CHATTERBOX_GATEWAY_MAIL_FROM: "Chat <chat@example.org>",
  }),
});

export class Team {
  /** @type {Client} */
  owner;
  /** @type {(() => unknown)[]} */
  #cleanups = [];
  #clientOptions;
  #folder;
  #names = 0;

  /**
   * Other options are passed to `Cluster.start`.
   * @param {object} [options]
   * @param {import("node:test").TestContext} [options.t] stop after this test instead of after the whole file
   * @param {string | null} [options.owner] the owner's name, or null for a cluster without accounts
   * @param {boolean} [options.mail] start a mail server, `team.mail`, and apply `outgoingSettings`
   * @param {Json | ((cluster: Cluster) => Json)} [options.env]
   * @param {Json} [options.clients] options for every `Client`
   */
  static async start({ t, owner = "Owner", mail = false, env = {}, clients, ...options } = {}) {
    const team = new Team();
    team.#clientOptions = clients;
    if (t === undefined) after(() => team.#stop());
    else t.after(() => team.#stop());
    team.#folder = await mkdtemp(path.join(tmpdir(), "chatterbox-exports-"));
    team.onStop(() => rm(team.#folder, { recursive: true, force: true }));
    if (mail) {
      team.mail = await MailServer.start();
      team.onStop(() => team.mail.stop());
    }
    team.cluster = await Cluster.start({
      ...options,
      env: (cluster) => ({
        ...SETTINGS,
        ...(mail && outgoingSettings(cluster.url, team.mail)),
        ...(typeof env === "function" ? env(cluster) : env),
      }),
    });
    if (owner !== null) team.owner = await team.signUp(owner);
    return team;
  }

  /** Cleanups run in reverse order, before the cluster stops. @param {() => unknown} cleanup */
  onStop(cleanup) {
    this.#cleanups.unshift(cleanup);
  }

  async #stop() {
    try {
      for (const cleanup of this.#cleanups) await cleanup();
    } finally {
      await this.cluster?.stop();
    }
  }

  /** No name is a prefix of another, so mentions are unambiguous. @param {string} prefix */
  newName(prefix) {
    return `${prefix}${++this.#names}x`;
  }

  /** A client that is not signed in. */
  visitor(url = this.cluster.url) {
    const client = new Client(url, this.#clientOptions);
    this.onStop(() => client.socket?.close());
    return client;
  }

  /** A client with a bearer token, and with the `id` and `name` of its account. @param {string} token */
  async withToken(token) {
    const client = Object.assign(this.visitor(), { token });
    const { id, name } = (await client.ok("GET", "/me")).user;
    return Object.assign(client, { id, name });
  }

  /** @type {(name?: string, options?: {role?: string, email?: string, url?: string}) => Promise<Client>} */
  async signUp(name = this.newName("Person"), { role, email, url } = {}) {
    const client = await this.visitor(url).signUp(name);
    if (role !== undefined) await this.changeAccount(client, { role });
    if (email !== undefined) await this.confirmAddress(client, email);
    return client;
  }

  /** Changes a `role` or `active` as the owner, who confirms first if asked. @type {(user: Client, change: Json) => Promise<void>} */
  async changeAccount({ id }, change) {
    const path = `/people/${id}`;
    const { status, code, bytes } = await this.owner.send("PATCH", path, change);
    if (code !== "confirmation_needed") return assert.equal(status, 204, `PATCH ${path}: ${bytes}`);
    await this.owner.ok("POST", "/me/confirm", { password: PASSWORD });
    await this.owner.ok("PATCH", path, change);
  }

  /** @type {(client: Client, email: string) => Promise<void>} */
  async confirmAddress(client, email) {
    await client.ok("PUT", "/me/email", { email, language: "en" });
    const [link] = /^http\S+$/m.exec(await this.mail.next());
    assert.equal((await fetch(link, { method: "POST" })).status, 200);
    assert.equal(await client.address(), email);
  }

  /** Signs in as an imported person, by a link of the owner. @type {(name: string) => Promise<Client>} */
  async claim(name) {
    const request = { people: [(await this.owner.person(name)).id], mail: false, language: "en" };
    const { links } = await this.owner.ok("POST", "/unclaimed/links", request);
    const member = this.visitor();
    await member.ok("POST", "/sign-in/password", { link: links[0].secret, password: PASSWORD });
    assert.equal(await member.signIn(name, PASSWORD), "signed_in");
    return member;
  }

  settings() {
    return this.owner.ok("GET", "/sign-in/settings");
  }

  /** @param {Json} changes */
  async setPolicy(changes) {
    const { policy } = await this.settings();
    await this.owner.ok("PUT", "/sign-in/policy", { policy: { ...policy, ...changes } });
  }

  /** The account with this name, if there is one. @param {string} name */
  async person(name) {
    return (await this.owner.people()).find((one) => one.name === name);
  }

  /** The entries of the audit log with this action, the newest first. @type {(action: string) => Promise<Json[]>} */
  async audit(action) {
    return (await this.owner.ok("GET", `/audit?action=${action}`)).entries;
  }

  /** The newest entry of the audit log with this action. @param {string} action */
  async lastAudit(action) {
    return (await this.owner.ok("GET", `/audit?action=${action}&limit=1`)).entries[0];
  }

  /** An unused path in a temporary folder. */
  path(name = "export.zip") {
    return path.join(this.#folder, `${++this.#names}-${name}`);
  }

  /** Returns the path of the new file. @type {(name: string, content: string | Buffer) => Promise<string>} */
  async write(name, content) {
    const file = this.path(name);
    await writeFile(file, content);
    return file;
  }

  /** Starts a `chatterbox` command on this cluster. @type {(...args: string[]) => Command} */
  run(...args) {
    const command = new Command(CHATTERBOX, [...args, "--data", this.cluster.data]);
    this.onStop(() => command.kill());
    return command;
  }
}
