// A client of the HTTP API and the WebSocket. It authenticates with its own cookies, or with a bearer token.

import assert from "node:assert/strict";
import http from "node:http";
import https from "node:https";
import { finished } from "node:stream/promises";

import { WebSocket } from "ws";

import { newCid, newSecret, PASSWORD } from "./credentials.mjs";
import { Socket } from "./socket.mjs";
import { until } from "./waiting.mjs";

/** @typedef {Record<string, any>} Json */
/**
 * @typedef {object} Reply
 * @property {number} status
 * @property {http.IncomingHttpHeaders} headers
 * @property {Buffer} bytes
 * @property {any} body the parsed JSON, or else the text
 * @property {string} [code] of an error
 * @property {boolean} complete false if the response was aborted
 */

/** The id of #general. */
export const GENERAL = 1;

/** The query of the web app's socket. With `markers=wait`, a read marker may share the slot of a later message. */
export const WEB_APP_QUERY = "cluster=changes&markers=wait";

/** Routes that change nothing, and reject a `cid`. */
const WITHOUT_CID = /^\/(providers\/test|sign-in\/providers\/)/;

/** @type {(people: Json[]) => string[]} */
export const namesOf = (people) => people.map((one) => one.name).sort();

const isJson = (body) => body !== undefined && !Buffer.isBuffer(body);

/** Also returns the received part of an aborted response. @type {(response: http.IncomingMessage) => Promise<Reply>} */
export async function readReply(response) {
  const parts = [];
  await finished(response.on("data", (part) => parts.push(part))).catch(() => {});
  const { statusCode: status, headers, complete } = response;
  const bytes = Buffer.concat(parts);
  const hasJson = bytes.length > 0 && headers["content-type"]?.startsWith("application/json");
  const body = hasJson ? JSON.parse(bytes) : String(bytes);
  return { status, headers, bytes, body, code: body?.error?.code, complete };
}

export class Client {
  /** @type {Map<string, string>} */
  cookies = new Map();
  /** Set by `stayConnected`. @type {Socket | undefined} */
  socket;

  /**
   * @param {string} url of a gateway
   * @param {object} [options]
   * @param {string} [options.token] a session or access token, which is sent instead of the cookies
   * @param {boolean} [options.retries] retry after status 503 and after transient errors on a WebSocket
   * @param {string[]} [options.received] collects the headers and body of each reply
   * @param {http.RequestOptions} [options.connection] for every connection, such as `localAddress`
   * @param {string} [options.query] the default query of a WebSocket
   */
  constructor(url, { token, retries = false, received, connection, query = "cluster=changes" } = {}) {
    Object.assign(this, { url, token, retries, received, connection, query });
  }

  /** A client that starts with the current credentials of this one. */
  copy() {
    return Object.assign(new Client(this.url, this), { cookies: new Map(this.cookies) });
  }

  get cookie() {
    return [...this.cookies].map((pair) => pair.join("=")).join("; ");
  }

  get headers() {
    return this.token ? { authorization: `Bearer ${this.token}` } : { origin: this.url, cookie: this.cookie };
  }

  // HTTP. Paths follow `/api/v1`, except in `open` and `http`.

  /**
   * Returns the response with its body unread.
   * @type {(method: string, path: string, body?: Json | Buffer, options?: http.RequestOptions) => Promise<http.IncomingMessage>}
   */
  open(method, path, body, options) {
    const bytes = isJson(body) ? Buffer.from(JSON.stringify(body)) : body;
    const headers = {
      ...this.headers,
      ...(isJson(body) && { "content-type": "application/json" }),
      // Node.js omits the length from a DELETE request.
      ...(bytes && { "content-length": bytes.length }),
      ...options?.headers,
    };
    const request = (this.url.startsWith("https:") ? https : http)
      .request(this.url + path, { ...this.connection, ...options, method, headers })
      .end(bytes);
    return new Promise((resolve, reject) => request.on("response", resolve).on("error", reject));
  }

  /** @type {(...request: Parameters<Client["open"]>) => Promise<Reply>} */
  http(...request) {
    return until(`a response to ${request[1]}`, async () => {
      const reply = await readReply(await this.open(...request));
      this.received?.push(`${Object.entries(reply.headers).join("\n")}\n${reply.bytes}`);
      for (const line of reply.headers["set-cookie"] ?? []) {
        const [, name, value] = /^([^=]+)=([^;]*)/.exec(line);
        if (/; Max-Age=0/i.test(line)) this.cookies.delete(name);
        else this.cookies.set(name, value);
      }
      return this.retries && reply.status === 503 ? undefined : reply;
    });
  }

  /** Adds a `cid` to a JSON body. @type {(method: string, path: string, body?: Json | Buffer) => Promise<Reply>} */
  async send(method, path, body) {
    const needsCid = isJson(body) && !WITHOUT_CID.test(path);
    const reply = await this.http(method, `/api/v1${path}`, needsCid ? { cid: newCid(), ...body } : body);
    assert.ok(reply.complete, `${method} ${path}: the response was aborted`);
    return reply;
  }

  /** Returns the body, and fails on an error. @type {(...request: Parameters<Client["send"]>) => Promise<any>} */
  async ok(method, path, body) {
    const reply = await this.send(method, path, body);
    if (reply.status >= 300) assert.fail(`${method} ${path}: ${reply.status} ${reply.bytes}`);
    return reply.body;
  }

  /** For streamed responses and custom headers. @type {(path: string, options?: RequestInit) => Promise<Response>} */
  fetch(path, options) {
    return fetch(`${this.url}/api/v1${path}`, {
      ...options,
      headers: { ...this.headers, ...options?.headers },
    });
  }

  /** @type {(path: string, options?: RequestInit) => Promise<Buffer>} */
  async bytes(path, options) {
    const response = await this.fetch(path, options);
    const bytes = Buffer.from(await response.arrayBuffer());
    assert.ok(response.ok, `${path}: ${response.status} ${bytes.subarray(0, 500)}`);
    return bytes;
  }

  /** Calls Slack's API. @type {(method: string, body?: Json) => Promise<Json>} */
  async slack(method, body = {}) {
    return (await this.http("POST", `/slack/api/${method}`, body)).body;
  }

  /** @type {(method: string, params?: Json) => Promise<Reply>} */
  mcp(method, params) {
    return this.http("POST", "/mcp", { jsonrpc: "2.0", id: 1, method, params });
  }

  // WebSocket

  /** Opens a socket, and sends nothing. @param {{onText?: (text: string) => void, query?: string}} [options] */
  openSocket({ onText, query = this.query } = {}) {
    const raw = new WebSocket(`${this.url}/ws?${query}`, "chatterbox.v1.json", {
      ...this.connection,
      headers: this.headers,
    });
    return new Socket(raw, { onText, retries: this.retries });
  }

  /**
   * Opens a socket. Returns after the replay of all rooms, or when the gateway closes the socket.
   * @param {Parameters<Client["openSocket"]>[0] & {start?: Json, away?: boolean}} [options] `start`: fields of that frame
   */
  async connect({ start, away = false, ...options } = {}) {
    const socket = this.openSocket(options);
    await socket.find((frame) => frame.t === "hello");
    socket.send({ t: "start", useq: 0, min_slot: 0, rooms: {}, ...start });
    if (away) socket.send({ t: "away", away });
    const ready = await socket.find((frame) => frame.t === "ready");
    for (const { id } of ready?.rooms ?? [])
      await socket.find((frame) => (frame.t === "live" && frame.room === id) || frame.left === id);
    return socket;
  }

  /** Keeps `socket` open, as the web app does. Otherwise the user is offline between requests. */
  async stayConnected() {
    this.socket = await this.connect();
    assert.ok(!this.socket.isClosed, "the gateway closed the socket");
    return this;
  }

  /** Opens `socket` for a load generator: with the web app's deferred read markers, and without recording. */
  async connectForLoad() {
    this.socket = await this.connect({ query: WEB_APP_QUERY });
    this.socket.stopRecording();
    return this;
  }

  /** Sends a frame with a new `cid`, and returns the response, which may be an `err`. @param {Json} frame */
  async ask(frame) {
    if (this.socket?.isClosed) await this.stayConnected();
    const socket = this.socket ?? (await this.connect());
    try {
      const reply = await socket.ask({ ...frame, cid: newCid() });
      return reply ?? assert.fail(`the socket closed before the response to ${JSON.stringify(frame)}`);
    } finally {
      if (socket !== this.socket) await socket.close();
    }
  }

  /** Like `ask`, but fails on an error. @param {Json} frame */
  async request(frame) {
    const answer = await this.ask(frame);
    if (answer.t === "err") assert.fail(`${JSON.stringify(frame)}: ${answer.message}`);
    return answer;
  }

  // Account

  /**
   * Creates an account, and sets `id` and `name`.
   * @param {string} name
   * @param {string} [invitation] the secret of an invitation or of a setup link
   */
  async signUp(name, invitation) {
    const { user } = await this.ok("POST", "/sign-up", { name, password: PASSWORD, invitation });
    return Object.assign(this, { id: user.id, name: user.name });
  }

  /** Creates a personal access token. @type {(scope: string, fields?: Json) => Promise<string>} */
  async newToken(scope, fields) {
    return (await this.ok("POST", "/me/tokens", { name: scope, scope, secret: newSecret(), ...fields }))
      .token;
  }

  /** Creates a bot, and returns its token. @type {(name: string) => Promise<string>} */
  async newBot(name) {
    return (await this.ok("POST", "/bots", { name, secret: newSecret() })).token;
  }

  /** The account that is signed in, if any. */
  async me() {
    const { status, body } = await this.send("GET", "/me");
    assert.ok(status === 200 || status === 401, JSON.stringify(body));
    return body.user;
  }

  /** The address by which the account signs in, if any. @returns {Promise<string | undefined>} */
  async address() {
    return (await this.ok("GET", "/me/sign-in")).email;
  }

  /** `signed_in`, or the code of the error. @type {(name: string, password: string) => Promise<string>} */
  async signIn(name, password) {
    const { status, code } = await this.send("POST", "/sign-in", { name, password });
    return status === 200 ? "signed_in" : code;
  }

  /** Where the browser would go. @type {(provider: number, purpose?: string) => Promise<string>} */
  async beginVisit(provider, purpose = "sign_in") {
    return (await this.ok("POST", `/sign-in/providers/${provider}`, { purpose })).url;
  }

  /** Returns from a provider, and gives the result that the page would get. @param {URL} callback */
  async endVisit(callback) {
    const { status, body, headers } = await this.send("GET", `/sign-in/callback${callback.search}`);
    assert.equal(status, 303, JSON.stringify(body));
    return new URL(headers.location).searchParams.get("sign_in");
  }

  /**
   * The whole way to a provider and back. Without a `login`, the person denies.
   * @param {{id: number, server: import("./servers/openid-provider.mjs").OpenIdProvider}} provider
   * @param {string} [login]
   * @param {string} [purpose]
   */
  async visit({ id, server }, login, purpose) {
    return this.endVisit(await server.authorize(await this.beginVisit(id, purpose), login));
  }

  // Rooms and messages

  /** @type {(room: Json, body: string, fields?: Json) => Promise<Json>} */
  post(room, body, fields) {
    return this.ok("POST", `/rooms/${room.id}/messages`, { body, ...fields });
  }

  /** Returns the id for the `files` of a message. @type {(name: string, bytes: Buffer) => Promise<string>} */
  async upload(name, body) {
    return JSON.parse(await this.bytes(`/files/${encodeURIComponent(name)}`, { method: "PUT", body })).file
      .id;
  }

  /** Creates a room, and invites `members`. @type {(name: string, fields?: Json) => Promise<Json>} */
  async create(name, { members = [], ...fields } = {}) {
    const { room } = await this.request({ t: "create", name, ...fields });
    for (const { id } of members) await this.request({ t: "invite", room, user: id });
    return { id: room, name };
  }

  /** @returns {Promise<Json[]>} */
  async people() {
    return (await this.ok("GET", "/people")).people;
  }

  /** @type {(name: string) => Promise<Json>} */
  async person(name) {
    const people = await this.people();
    return people.find((one) => one.name === name) ?? assert.fail(`no ${name} among ${namesOf(people)}`);
  }

  /** @returns {Promise<Json[]>} */
  async rooms() {
    return (await this.ok("GET", "/rooms")).rooms;
  }

  /** A room that this person can read: a public one is joined first. @type {(room: string | Json) => Promise<Json>} */
  async room(wanted) {
    const rooms = await this.rooms();
    const room = rooms.find((one) => one.name === wanted || one.id === wanted.id);
    assert.ok(room, `no room ${JSON.stringify(wanted)} among ${namesOf(rooms)}`);
    if (!room.joined) await this.request({ t: "join", room: room.id });
    return room;
  }

  /** The names of the members, sorted. @param {string | Json} room */
  async members(room) {
    return namesOf((await this.ok("GET", `/rooms/${(await this.room(room)).id}/members`)).members);
  }

  /** The rooms of a kind that have exactly these members. @type {(kind: string, ...names: string[]) => Promise<Json[]>} */
  async roomsOf(kind, ...names) {
    const found = [];
    for (const room of await this.rooms())
      if (room.kind === kind && `${await this.members(room)}` === `${names.toSorted()}`) found.push(room);
    return found;
  }

  /** The whole history. @type {(room: string | Json) => Promise<Json[]>} */
  async events(room) {
    const { id } = await this.room(room);
    const all = [];
    for (;;) {
      const { events, head } = await this.ok(
        "GET",
        `/rooms/${id}/events?limit=200&after=${all.at(-1)?.seq ?? 0}`,
      );
      all.push(...events);
      if (all.at(-1).seq >= head) return all;
    }
  }

  /** Includes deleted messages. @type {(room: string | Json) => Promise<Json[]>} */
  async messages(room) {
    return (await this.events(room)).filter((event) => event.kind === "message");
  }

  /** @type {(room: string | Json) => Promise<Json[]>} */
  async visibleMessages(room) {
    return (await this.messages(room)).filter((message) => !message.deleted);
  }

  /** @type {(room: string | Json) => Promise<string[]>} */
  async texts(room) {
    return (await this.visibleMessages(room)).map((message) => message.body);
  }
}
