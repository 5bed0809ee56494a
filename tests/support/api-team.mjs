// A cluster with an owner, for tests of providers and directories over HTTP.

import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { after } from "node:test";

import { ApiClient } from "./client.mjs";
import { Cluster } from "./cluster.mjs";
import { MailServer } from "./servers/mail-server.mjs";
import { PASSWORD } from "../browser/src/page.mjs";

/** @typedef {Record<string, any>} Json */
/** @typedef {{settings: (changes?: Json) => Json}} Server An `OpenIdProvider` or a `Directory`. */
/** @typedef {{id: number, server: Server, save: (changes?: Json) => Promise<void>}} SavedProvider */

/**
 * The settings with which gateways reach the counterparts of a test.
 * @type {(page: string, mail?: MailServer) => Record<string, string>}
 */
export const signInSettings = (page, mail) => ({
  CHATTERBOX_GATEWAY_PUBLIC_URL: page,
  CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1/32",
  ...(mail && {
    CHATTERBOX_GATEWAY_SMTP_URL: mail.url,
    CHATTERBOX_GATEWAY_MAIL_FROM: "Chat <chat@example.org>",
  }),
});

const SETTINGS = {
  CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE: "100000",
  CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE_ADDRESS: "100000",
  // A secret must not be in the detailed log either.
  RUST_LOG: "debug,h2=info",
};

export class ApiTeam {
  /** Every answer that a client has got. @type {string[]} */
  #received = [];

  /**
   * It is stopped after the tests of the file.
   * @param {{replicas?: number, gateways?: number, env?: Record<string, string>}} [options]
   */
  static async start({ replicas = 1, gateways = 1, env = {} } = {}) {
    const team = new ApiTeam();
    team.mail = await MailServer.start();
    after(async () => {
      team.mail.stop();
      await team.cluster?.stop();
    });
    team.cluster = await Cluster.start({
      replicas,
      gateways,
      env: ({ url }) => ({ ...SETTINGS, ...signInSettings(url, team.mail), ...env }),
    });
    team.owner = await team.signUp("Owner");
    return team;
  }

  visitor(url = this.cluster.url) {
    return new ApiClient(url, this.#received);
  }

  /** An account with a password. @type {(name: string, address?: string) => Promise<ApiClient>} */
  async signUp(name, address) {
    const client = this.visitor();
    await client.ok("POST", "/sign-up", { name, password: PASSWORD });
    if (address !== undefined) await this.confirmAddress(client, address);
    return client;
  }

  /** @type {(client: ApiClient, email: string) => Promise<void>} */
  async confirmAddress(client, email) {
    await client.ok("PUT", "/me/email", { email, language: "en" });
    const [link] = /^http\S+$/m.exec(await this.mail.next());
    assert.equal((await fetch(link, { method: "POST" })).status, 200);
    assert.equal(await client.address(), email);
  }

  /**
   * Adds a provider until the end of the test. `save` replaces its changes of the default settings.
   * @type {(t: import("node:test").TestContext, server: Server, changes?: Json) => Promise<SavedProvider>}
   */
  async add(t, server, changes) {
    await this.owner.ok("POST", "/providers", { provider: server.settings(changes) });
    const id = Math.max(...(await this.settings()).providers.map((one) => one.id));
    t.after(() => this.owner.ok("DELETE", `/providers/${id}`));
    const save = (/** @type {Json} */ to) =>
      this.owner.ok("PUT", `/providers/${id}`, { provider: server.settings(to) });
    return { id, server, save };
  }

  settings() {
    return this.owner.ok("GET", "/sign-in/settings");
  }

  /** @param {Json} changes */
  async setPolicy(changes) {
    const { policy } = await this.settings();
    await this.owner.ok("PUT", "/sign-in/policy", { policy: { ...policy, ...changes } });
  }

  /** @returns {Promise<Json[]>} */
  async people() {
    return (await this.owner.ok("GET", "/people")).people;
  }

  /** @param {string} name */
  async person(name) {
    return (await this.people()).find((one) => one.name === name);
  }

  /** The names of the members of a group of the chat, sorted. @param {number} id */
  async members(id) {
    const { members } = (await this.owner.ok("GET", "/groups")).groups.find((one) => one.id === id);
    const people = (await this.people()).filter((one) => members.includes(one.id));
    return people.map((one) => one.name).sort();
  }

  /** The newest entry of the audit log with this action. @param {string} action */
  async lastAudit(action) {
    return (await this.owner.ok("GET", `/audit?action=${action}&limit=1`)).entries[0];
  }

  /**
   * Tests settings. Returns the problem of each step, or `ok`, and the details.
   * @param {Json} provider
   * @param {{id?: number, person?: string}} [more]
   * @returns {Promise<{steps: Record<string, string>, details: Record<string, string>}>}
   */
  async diagnose(provider, more, client = this.owner) {
    const { checks } = await client.ok("POST", "/providers/test", { provider, ...more });
    return {
      steps: Object.fromEntries(checks.map((check) => [check.step, check.problem ?? "ok"])),
      details: Object.fromEntries(checks.map((check) => [check.step, check.detail])),
    };
  }

  /** Fails if one of these is in an answer so far, the audit log, or any log. @param {string[]} secrets */
  async checkHidden(secrets) {
    const folder = path.join(this.cluster.data, "logs");
    const logs = (await readdir(folder)).map((file) => readFile(path.join(folder, file), "utf8"));
    const places = {
      "the audit log": await this.owner.ok("GET", "/audit.csv"),
      "an answer": this.#received.join("\n"),
      "a log": (await Promise.all(logs)).join("\n"),
      "the replicated log": await this.cluster.ctl("log", "r1"),
    };
    for (const [place, text] of Object.entries(places)) {
      assert.notEqual(text.trim(), "", `${place} is empty`);
      for (const secret of [PASSWORD, ...secrets])
        assert.ok(!text.includes(secret), `${place} has ${secret}`);
    }
  }
}
