// A cluster with an owner, a movable clock and the servers that it calls.

import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import path from "node:path";

import { ApiClient } from "../../support/client.mjs";
import { CHATTERBOX, Cluster } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { MovedClock } from "../../support/moved-clock.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { Client, newSecret, PASSWORD, until } from "./client.mjs";
import { Receivers } from "./receivers.mjs";
import { listOperations } from "./surface.mjs";

/** @typedef {import("./client.mjs").Json} Json */
/** @typedef {Client & {id: number, name: string}} Account */

const SETTINGS = {
  OUTGOING_NETWORKS: "127.0.0.1/32",
  LINK_PREVIEW_NETWORKS: "127.0.0.1/32",
  MAIL_FROM: "Chat <chat@example.org>",
  MAIL_AFTER_MINUTES: "0",
  MAIL_HOURS: "0",
  STALL_TIMEOUT_MS: "300000",
  // A rate limit would make a probe look rejected.
  SIGN_UPS_PER_SECOND: "100000",
  SIGN_INS_PER_MINUTE: "100000",
  SIGN_INS_PER_MINUTE_ADDRESS: "100000",
  REQUESTS_PER_SECOND_ADDRESS: "100000",
};

/** RFC 6238, so that `make test` does not need oathtool. @type {(key: string, nowMs: number) => string} */
function totpCode(key, nowMs) {
  const digits = key.match(/\w/g).map((letter) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".indexOf(letter));
  const bits = digits.map((digit) => digit.toString(2).padStart(5, "0")).join("");
  const secret = Buffer.from(bits.match(/.{8}/g).map((byte) => parseInt(byte, 2)));
  const step = Math.floor(nowMs / 30_000)
    .toString(16)
    .padStart(16, "0");
  const hash = createHmac("sha1", secret).update(step, "hex").digest();
  return String((hash.readUInt32BE(hash[19] & 15) & 0x7fffffff) % 1e6).padStart(6, "0");
}

export class Team {
  /** @type {{stop: () => unknown}[]} */
  #servers = [];
  #names = 0;
  #imports = Promise.resolve();

  /** It is stopped after the test. @param {import("node:test").TestContext} t */
  static async start(t) {
    const team = new Team();
    t.after(async () => {
      try {
        await team.cluster?.stop();
      } finally {
        for (const server of team.#servers) server.stop();
      }
    });
    team.clock = await MovedClock.create();
    team.receivers = await Receivers.start();
    team.#servers.push(team.receivers);
    const env = ({ url }) => {
      const settings = Object.entries({ ...SETTINGS, PUBLIC_URL: url, SMTP_URL: team.receivers.mail.url });
      const variables = settings.map(([name, value]) => [`CHATTERBOX_GATEWAY_${name}`, value]);
      return { ...team.clock.env, ...Object.fromEntries(variables) };
    };
    team.cluster = await Cluster.start({ env });
    team.owner = await team.signUp("Owner");
    // Tokens outlive the sign-in policies.
    team.token = await team.newToken(team.owner);
    team.socket = await team.token.connect();
    team.operations = await listOperations(team.token);
    team.bystander = await team.signUp();
    team.poster = await team.newBot(team.owner);
    await team.owner.api("PUT", "/link-previews", { enabled: true });
    // The first request for the push key starts push.
    await team.owner.api("GET", "/me/notifications");
    return team;
  }

  now() {
    return Date.now() + this.clock.aheadMs;
  }

  /** @param {string} prefix */
  newName(prefix) {
    return `${prefix}${++this.#names}x`;
  }

  /**
   * Runs a sign-in in a new browser.
   * @type {(steps: (browser: ApiClient) => Promise<unknown>) => Promise<Account>}
   */
  async session(steps) {
    const browser = new ApiClient(this.cluster.url, []);
    await steps(browser);
    return this.#account(browser.cookies.get("chatterbox_session"));
  }

  signUp(name = this.newName("person")) {
    return this.session((browser) => browser.ok("POST", "/sign-up", { name, password: PASSWORD }));
  }

  /** @param {{name: string}} account */
  signIn({ name }) {
    return this.session((browser) => browser.ok("POST", "/sign-in", { name, password: PASSWORD }));
  }

  /** @type {(creator: Client, fields?: Json) => Promise<Account>} */
  async newToken(creator, fields) {
    const request = { name: this.newName("token"), scope: "all", secret: newSecret(), ...fields };
    return this.#account((await creator.api("POST", "/me/tokens", request)).token);
  }

  /** @param {Client} creator */
  async newBot(creator) {
    return this.#account(
      (await creator.api("POST", "/bots", { name: this.newName("bot"), secret: newSecret() })).token,
    );
  }

  /** @param {Client} device */
  async addSecondFactor(device) {
    const { key, state } = await device.api("POST", "/me/totp-secret");
    await device.api("PUT", "/me/totp", { state, secret: newSecret(), code: totpCode(key, this.now()) });
  }

  /** @param {Json} changes */
  async setPolicy(changes) {
    const { policy } = await this.owner.api("GET", "/sign-in/settings");
    await this.owner.api("PUT", "/sign-in/policy", { policy: { ...policy, ...changes } });
  }

  /** Moves the clock, and signs the owner in again. @param {number} minutes */
  async advance(minutes) {
    this.clock.advance(minutes);
    this.owner = await this.signIn(this.owner);
  }

  /**
   * Speeds the clock up while the test waits for jobs. A large step would expire the gateway's lease on them, and so
   * discard its queues.
   * @param {Promise<unknown>} waiting
   */
  fastForward(waiting) {
    const ticks = setInterval(() => this.clock.advance(1 / 120), 200);
    return waiting.finally(() => clearInterval(ticks));
  }

  /** Adds an OpenID Connect provider. @type {(settings: Json) => Promise<{id: number, server: OpenIdProvider}>} */
  async addProvider(settings) {
    const server = await OpenIdProvider.start({ algorithm: "ES256" });
    this.#servers.push(server);
    server.allow(this.cluster.url);
    const name = this.newName("provider");
    await this.owner.api("POST", "/providers", { provider: server.settings({ name, ...settings }) });
    const { providers } = await this.owner.api("GET", "/sign-in/methods");
    return { id: providers.find((one) => one.name === name).id, server };
  }

  /**
   * Imports run one at a time.
   * @param {SlackExport | import("../../support/exports/mattermost.mjs").MattermostExport} source
   */
  import(source) {
    this.#imports = this.#imports.then(async () => {
      const file = await source.writeZip(path.join(this.cluster.data, "import.zip"));
      const format = source instanceof SlackExport ? "slack" : "mattermost";
      await new Command(CHATTERBOX, ["import", format, file, "--data", this.cluster.data]).output();
      await this.catchUp();
    });
    return this.#imports;
  }

  /** Signs in as an imported person. @param {string} name */
  async claim(name) {
    const { people } = await this.owner.api("GET", "/unclaimed");
    const person = people.find((one) => one.name === name) ?? assert.fail(`${name} was not imported`);
    const { links } = await this.owner.api("POST", "/unclaimed/links", { people: [person.id] });
    await this.owner.api("POST", "/sign-in/password", { link: links[0].secret, password: PASSWORD });
    return this.signIn(person);
  }

  /** Waits until the gateway has followed the log past every change so far. */
  async catchUp() {
    const { slot } = await this.socket.request({ t: "topic", room: 1, topic: this.newName("topic") });
    await until("the gateway to follow the log", async () => (await this.socket.ping()).head_slot >= slot);
  }

  /** @type {(token: string) => Promise<Account>} */
  async #account(token) {
    const client = new Client(this.cluster.url, token);
    const { id, name } = (await client.api("GET", "/me")).user;
    return Object.assign(client, { id, name });
  }
}
