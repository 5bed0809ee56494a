// The room, accounts and webhooks of one test, on a cluster whose wall clock the test moves.
//
// Tests move the clock instead of waiting. Monotonic timers do not move, but a waiting job checks the wall
// clock twice a second. To show that something is not sent, a test waits for something that is sent after it.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";

import { newSecret, PASSWORD } from "../../../../support/credentials.mjs";
import { assertStarts, column, expectStatus } from "../../src/checks.mjs";
import { changeAccount, createBot, postRaw } from "../../src/steps.mjs";
import { GENERAL, localUrl, startTeam } from "../../src/team.mjs";

/** @typedef {import("../../../../support/client.mjs").Client} Client */
/** @typedef {import("../../../../support/moved-clock.mjs").MovedClock} MovedClock */
/** @typedef {import("../../../../support/team.mjs").Team} Team */
/** @typedef {import("node:test").TestContext} TestContext */
/** @typedef {Record<string, any>} Json */

/** Sends the session as a bearer token, which a response cannot clear. @param {Client} client */
const withBearer = (client) => Object.assign(client, { token: client.cookies.get("chatterbox_session") });

export class Scene {
  room = GENERAL;
  #isShared = false;
  /** @type {Client[]} */
  #accounts = [];
  /** @type {number[]} */
  #hooks = [];
  /** @type {(() => unknown)[]} */
  #cleanups = [];
  /** The length of each log before the test. @type {Record<string, number>} */
  #logStarts = {};

  /** @param {TestContext} t @param {Team & {clock: MovedClock}} team */
  constructor(t, team) {
    const { cluster, clock, owner, mail } = team;
    Object.assign(this, { t, team, cluster, clock, owner: withBearer(owner), mail });
  }

  /** A scene in `general` on a cluster of its own. @type {(t: TestContext, options?: Json) => Promise<Scene>} */
  static async alone(t, options) {
    const scene = new Scene(t, await startTeam({ t, mail: true, ...options }));
    scene.team.onStop(() => scene.#end());
    return scene;
  }

  /**
   * A scene in a new room of a shared team. After the test, its accounts are deactivated and its webhooks
   * deleted, so that the gateway sends nothing for them during later tests.
   * @type {(t: TestContext, team: Team) => Promise<Scene>}
   */
  static async on(t, team) {
    const scene = new Scene(t, team);
    scene.#isShared = true;
    for (const name of scene.logNames()) scene.#logStarts[name] = scene.log(name).length;
    t.after(() => scene.#end());
    if (team.owner.socket?.isClosed !== false) await team.owner.stayConnected();
    scene.room = await team.owner.create(team.newName("room"));
    return scene;
  }

  async #end() {
    if (this.t.passed === false) this.t.diagnostic(this.log("gateway-1").slice(-3000));
    for (const cleanup of this.#cleanups) await cleanup();
    if (!this.#isShared) return;
    await this.cluster.revive();
    // The test may have deleted a webhook itself.
    for (const id of this.#hooks) await this.owner.send("DELETE", `/hooks/${id}`);
    await Promise.all(this.#accounts.map((account) => changeAccount(this.team, account, { active: false })));
    this.mail?.emails.items.splice(0);
  }

  /** Runs after the test, while the cluster is still up. @param {() => unknown} cleanup */
  onEnd(cleanup) {
    this.#cleanups.unshift(cleanup);
  }

  /** A name that no other test of the cluster uses. @param {string} prefix */
  name(prefix) {
    return this.#isShared ? this.team.newName(prefix) : prefix;
  }

  /** A member of the scene's room. It has no socket, and so is offline. @type {(prefix: string, role?: string) => Promise<Client>} */
  async member(prefix, role) {
    const user = withBearer(await this.team.signUp(this.name(prefix)));
    this.#accounts.push(user);
    if (this.#isShared) await this.owner.request({ t: "invite", room: this.room.id, user: user.id });
    if (role !== undefined) await changeAccount(this.team, user, { role });
    return user;
  }

  /** A member with the confirmed address `email`. @param {string} prefix */
  async memberWithEmail(prefix) {
    const user = await this.member(prefix);
    const email = `${user.name}@example.org`;
    await expectStatus(user, 204, "PUT /me/email", { email });
    assertStarts(await postRaw(localUrl(this.team, (await this.nextEmail()).link)), "200 ");
    return Object.assign(user, { email });
  }

  /** Another session of this user. @param {Client} user */
  async signIn({ id, name }) {
    const client = this.team.visitor();
    assert.equal(await client.signIn(name, PASSWORD), "signed_in");
    return Object.assign(withBearer(client), { id, name });
  }

  /** A bot, which is in no room. @param {string} prefix */
  async bot(prefix) {
    const bot = await createBot(this.team, this.name(prefix));
    this.#accounts.push(bot);
    return bot;
  }

  /** Creates an outgoing webhook or a slash command, and returns its id. @param {Json} hook */
  async addHook(hook) {
    const { id } = await expectStatus(this.owner, 201, "POST /outgoing-hooks", {
      secret: newSecret(),
      ...hook,
    });
    this.#hooks.push(id);
    return id;
  }

  /** Returns the message's `seq`. @type {(text: string, options?: {as?: Client, room?: Json}) => Promise<number>} */
  async post(text, { as = this.owner, room = this.room } = {}) {
    return (await expectStatus(as, 201, `POST /rooms/${room.id}/messages`, { body: text })).seq;
  }

  /** Opens the owner's direct room with this user. @param {Client} user */
  async directRoomWith(user) {
    return { id: (await this.owner.request({ t: "direct", people: [user.id] })).room };
  }

  nextEmail() {
    return this.mail.emails.take("an email");
  }

  /** Takes one email for each recipient, in any order, and fails on any other. @param {{email: string}[]} recipients */
  async expectEmails(...recipients) {
    const emails = new Map();
    while (emails.size < recipients.length) {
      const email = await this.nextEmail();
      assert.ok(column(recipients, "email").includes(email.recipient), `an unexpected email: ${email.text}`);
      assert.ok(!emails.has(email.recipient), `a second email: ${email.text}`);
      emails.set(email.recipient, email);
    }
    return recipients.map(({ email }) => emails.get(email));
  }

  /** The processes that have a log. */
  logNames() {
    const files = readdirSync(path.join(this.cluster.data, "logs"));
    return files.filter((file) => file.endsWith(".log")).map((file) => path.basename(file, ".log"));
  }

  /** What a process has logged during this test. @param {string} name such as `r1` */
  log(name) {
    return readFileSync(path.join(this.cluster.data, "logs", `${name}.log`), "utf8").slice(
      this.#logStarts[name],
    );
  }
}
