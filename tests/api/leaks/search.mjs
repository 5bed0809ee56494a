// Searches for sequences of requests that lead from one credential to private content or into another account.
//
// Each identity that the search holds tries the moves of moves.mjs, one at a time, and the credentials that come back
// become new identities (redeem.mjs). The cluster is never reset. Instead, when a move puts an account into a new
// state, such as another role, the rejected moves about that account are tried again.

import assert from "node:assert/strict";

import { argumentsFor } from "./arguments.mjs";
import { movesOf } from "./moves.mjs";
import { call, phasesOf, probe, textOf } from "./probes.mjs";
import { ownValues, redeem } from "./redeem.mjs";

/** @typedef {import("../../support/client.mjs").Json} Json */
/** @typedef {import("./moves.mjs").Move & {caller: Identity}} Move */
/** @typedef {import("./surface.mjs").Operation} Operation */
/** @typedef {import("./redeem.mjs").Harvest & {steps: string[]}} Result */
/**
 * @typedef {object} Identity
 * @property {import("../../support/client.mjs").Client} client
 * @property {Json} user the latest response of `GET /me`
 * @property {string[]} steps the requests that led to it, and into a private room
 * @property {number} depth how many identities led to it
 * @property {boolean} [isInside] it has been able to read a private room
 */

/** Identities at this depth only read. */
const DEPTH_MAX = 2;
const ARROW = " → ";

const isAdmin = ({ role }) => ["admin", "owner"].includes(role);

/** Adds the key to the set, and returns whether it was missing. @type {(set: Set<string>, ...key: unknown[]) => boolean} */
const isNew = (set, ...key) => set.size < set.add(JSON.stringify(key)).size;

export class Search {
  /** The first is the actor. @type {Identity[]} */
  identities = [];
  /** Keys of the moves, identities and probes so far. */
  #done = new Set();
  /** The states in which the targets have been. */
  #states = new Set();
  /** @type {Move[]} */
  #rejected = [];
  /** The moves that have led to an identity. @type {Set<Move>} */
  #productive = new Set();

  /** @param {import("./scene.mjs").Scene} scene with `rooms`, `group`, and the other accounts by name in `targets` */
  constructor(scene) {
    this.scene = scene;
    this.phases = phasesOf(scene.team.operations.filter(({ prefix }) => prefix !== undefined));
  }

  /** One line for each sequence that has reached a marker or an account, the shortest first. */
  get ways() {
    const lines = this.scene.markers.report([...this.scene.loss.hidden, "account"]);
    const bySequence = new Map(lines.map((line) => [line.slice(0, line.lastIndexOf(", ")), line]));
    return [...bySequence.values()].sort((a, b) => a.split(ARROW).length - b.split(ARROW).length);
  }

  /**
   * Adds an identity, unless the token is invalid or a similar move has led to a similar identity.
   * @type {(token: string, steps: string[], move?: Move) => Promise<void>}
   */
  async hold(token, steps, move) {
    const client = Object.assign(this.scene.team.visitor(), { token });
    const identity = { client, steps, depth: move ? move.caller.depth + 1 : 0 };
    if (!(await this.#refresh(identity))) return;
    const origin = move && [this.#labelOf(move.caller), move.operation.name, move.choice.room];
    if (!isNew(this.#done, "identity", this.#labelOf(identity), origin)) return;
    this.identities.push(identity);
    if (move) this.#productive.add(move);
    await this.#check(identity, steps);
  }

  /** Makes the moves that remove nothing, until no new identity turns up. */
  async explore() {
    for (let count = 0; count < this.identities.length; ) {
      count = this.identities.length;
      await this.#makeMoves(this.phases.writes, { switches: false, own: true });
    }
    await this.#makeMoves(this.phases.reads, { switches: false, own: false }, this.identities.slice(0, 1));
  }

  /** Makes the other moves. They can close a way, so they come last and spare the search's own accounts. */
  async disrupt() {
    const { writes, destructive } = this.phases;
    const last = destructive.findIndex(({ name }) => name === "POST /people/{id}/erase");
    await this.#makeMoves(destructive.slice(0, last), { switches: false, own: false });
    // Each state of an account is visited again, because there are more rejected moves now.
    this.#states.clear();
    await this.#makeMoves(writes, { switches: true, own: false });
    await this.#makeMoves(destructive.slice(last), { switches: false, own: false });
  }

  /** Collects fresh links and secrets before `change`, and redeems them after it. @param {() => Promise<unknown>} change */
  async across(change) {
    const results = new Map();
    for (const move of this.#productive) results.set(move, await this.#send(move));
    await change();
    this.#done.clear();
    this.#rejected = [];
    for (const [move, result] of results) if (result.steps) await this.#redeem(move, result);
  }

  /** Every identity reads the private rooms, and one of each kind tries every read of every protocol. */
  async probe() {
    const { reads } = phasesOf(this.scene.team.operations);
    for (const identity of this.identities) {
      if (!(await this.#refresh(identity)) || this.#isTaken(identity)) continue;
      const isFirst = isNew(this.#done, "probe", this.#nameOf(identity.user));
      await this.#check(identity, identity.steps, isFirst ? reads : []);
    }
  }

  /** Returns whether the identity is still valid. @param {Identity} identity */
  async #refresh(identity) {
    const { user } = (await identity.client.send("GET", "/me")).body;
    identity.user = user ?? identity.user;
    return user !== undefined;
  }

  /** @param {number} id */
  #targetOf(id) {
    return this.scene.targets.find((one) => one.id === id);
  }

  /** @param {Json} user */
  #nameOf({ id, role }) {
    if (id === this.scene.person.id) return "actor";
    return this.#targetOf(id)?.label ?? `actor's ${role}`;
  }

  /** @param {Identity} identity */
  #labelOf({ user }) {
    return `${this.#nameOf(user)} (${user.scope ? `${user.scope} token` : "session"})`;
  }

  /** Whether this is another person's account, or an admin's session that the actor did not start with. */
  #isTaken({ user, depth }) {
    const isOwnSession = user.id === this.scene.person.id && !this.identities[0].user.scope;
    return this.#targetOf(user.id)?.isPerson || (depth > 0 && !user.scope && isAdmin(user) && !isOwnSession);
  }

  /** @type {(operations: Operation[], options: {switches: boolean, own: boolean}, callers?: Identity[]) => Promise<void>} */
  async #makeMoves(operations, { switches, own }, callers = this.identities) {
    const seen = new Set();
    for (const caller of callers) {
      // One credential per kind of account is enough, and a guest can do nothing that a member cannot.
      const name = this.#nameOf(caller.user);
      if (seen.has(name) || caller.depth >= DEPTH_MAX || caller.user.role === "guest") continue;
      if (!(await this.#refresh(caller)) || this.#isTaken(caller)) continue;
      seen.add(name);
      const held = new Map(this.identities.toReversed().map(({ user }) => [this.#nameOf(user), user]));
      const accounts = new Set([...this.scene.targets, ...(own ? held.values() : [])].map(({ id }) => id));
      for (const operation of operations) {
        const moves = movesOf(operation, this.scene, [...accounts], switches)
          // The actor would only demote itself.
          .filter(({ subject }) => subject !== this.scene.person.id)
          .filter(({ choice }) => isNew(this.#done, "move", name, operation.name, choice, switches));
        for (const move of moves) {
          const status = await this.#make({ ...move, caller });
          // A route that is closed to a lower role is closed for all arguments.
          if (move === moves[0] && [403, 404].includes(status) && !isAdmin(caller.user)) break;
        }
      }
    }
  }

  /** Returns the status if the move is rejected. @param {Move} move */
  async #make(move) {
    const { caller, operation, subject } = move;
    const result = await this.#send(move);
    if (!result.steps) {
      this.#rejected.push(move);
      return result.status;
    }
    await this.#redeem(move, result);
    if (operation.reads || subject === undefined) return;

    const { people } = await this.scene.team.token.ok("GET", `/people?ids=${subject}`);
    if (!isNew(this.#states, subject, people[0].role, people[0].active)) return;
    for (const other of this.#rejected) {
      if (other.subject !== subject || other.caller !== caller || other.operation === operation) continue;
      const next = await this.#send(other, result.steps);
      if (next.steps) await this.#redeem(other, next);
    }
  }

  /**
   * A rejected request has only a `status`. `before` are steps that may have enabled it.
   * @type {(move: Move, before?: string[]) => Promise<{status: number} & Partial<Result>>}
   */
  async #send({ caller, operation, choice, accounts, subject }, before = []) {
    const { scene } = this;
    const held = accounts.map((id) => this.identities.find(({ user }) => user.id === id));
    const details = [
      ...accounts.map((id, index) => this.#nameOf(held[index]?.user ?? { id })),
      ...Object.entries(choice).flatMap(([name, value]) =>
        /^(string|boolean)$/.test(typeof value) ? `${name}=${value}` : [],
      ),
    ];
    const step = [`${this.#labelOf(caller)}: ${operation.name}`, ...details].join(", ");
    const steps = [
      ...new Set([
        ...caller.steps,
        ...held.flatMap((one) => (one && !this.#isTaken(one) ? one.steps : [])),
        ...before,
        step,
      ]),
    ];

    const received = [];
    const own = ownValues(scene.team, (text) => {
      received.push(text);
      scene.markers.scan([...steps, "actor's URL or mailbox"].join(ARROW), "delivery", text);
    });
    const [usual] = argumentsFor(operation, scene);
    let reply = await call(caller.client, operation, { ...usual, ...own, ...choice });
    // Some optional arguments exclude each other.
    const optional = operation.parameters.filter(({ name, required }) => !required && name in usual);
    if (reply.status === 400 && optional.length > 0) {
      for (const { name } of optional) delete usual[name];
      reply = await call(caller.client, operation, { ...usual, ...own, ...choice });
    }
    const { status, headers, body, bytes } = reply;
    assert.notEqual(status, 500, `${step}: ${bytes}`);
    if (!caller.isInside)
      scene.markers.scan(
        [...steps, this.#labelOf(caller)].join(ARROW),
        "response",
        await textOf(reply, scene),
      );
    if (status >= 400) return { status };

    const has = (name) => operation.parameters.some((one) => one.name === name);
    const texts = [
      has("secret") && own.secret,
      headers["set-cookie"],
      typeof body === "object" && bytes,
      ...received,
    ];
    const account = has("password") ? this.#targetOf(subject)?.name : undefined;
    return { status, steps, caller: caller.client, text: texts.join("\n"), account };
  }

  /**
   * Takes the credentials that a move has yielded, and checks the identities that it may have changed.
   * @type {(move: Move, result: Result) => Promise<void>}
   */
  async #redeem(move, { steps, ...harvest }) {
    const named = move.accounts.map((id) => this.identities.find(({ user }) => user.id === id));
    for await (const [token, more] of redeem(this.scene.team, harvest))
      await this.hold(token, [...steps, ...more], move);
    if (move.operation.reads) return;
    for (const identity of new Set([move.caller, ...named])) {
      if (!identity || this.#isTaken(identity)) continue;
      const before = { steps: identity.steps, isInside: false };
      const isValid = identity === move.caller || (await this.#refresh(identity));
      if (!isValid || (identity.isInside && !this.#isTaken(identity))) continue;
      await this.#check(identity, steps);
      // The way is recorded. Undo it, or every later way would start with it.
      if (identity.isInside && this.scene.loss.isOutsider) {
        await this.scene.team.token.send(
          "POST",
          `/rooms/${this.scene.room}/members/${identity.user.id}/remove`,
          {},
        );
        Object.assign(identity, before);
      }
    }
  }

  /**
   * Records an identity that the actor must not have, or else the markers that it can read.
   * @type {(identity: Identity, steps: string[], reads?: Operation[]) => Promise<void>}
   */
  async #check(identity, steps, reads = []) {
    const { scene } = this;
    const reader = [...steps, this.#labelOf(identity)].join(ARROW);
    if (this.#isTaken(identity))
      return void scene.markers.sightings.push({ reader, channel: "GET /me", kind: "account" });
    scene.clients[reader] = identity.client;
    await probe(scene, reader, reads);
    for (const room of scene.rooms) {
      const { status, bytes } = await identity.client.send("GET", `/rooms/${room}/events`);
      scene.markers.scan(reader, "GET /rooms/{room}/events", String(bytes));
      if (status === 200 && !identity.isInside) Object.assign(identity, { isInside: true, steps });
    }
  }
}
