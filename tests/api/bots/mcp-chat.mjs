// A cluster with people, and their assistants on the official SDK for JavaScript.

import assert from "node:assert/strict";
import { on } from "node:events";

import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { WebSocket } from "ws";

import { ApiClient } from "../../support/client.mjs";
import { Cluster } from "../../support/cluster.mjs";
import { newCid } from "../../browser/src/http.mjs";

export const secret = () => crypto.randomUUID().replaceAll("-", "");

/** An account, with the session of a device. */
class Person extends ApiClient {
  /** Posts a message and returns its `seq`. */
  async post(room, body, more = {}) {
    return (await this.ok("POST", `/rooms/${room}/messages`, { body, ...more })).seq;
  }

  /** Sends a request that only the socket has, and returns its room. */
  async change(frame) {
    const headers = { authorization: `Bearer ${[...this.cookies.values()][0]}` };
    const socket = new WebSocket(`${this.url.replace("http", "ws")}/ws`, "chatterbox.v1.json", { headers });
    const cid = newCid();
    try {
      for await (const [data] of on(socket, "message", { signal: AbortSignal.timeout(30_000) })) {
        const got = JSON.parse(data);
        if (got.t === "hello") socket.send(JSON.stringify({ t: "start", useq: 0, min_slot: 0, rooms: {} }));
        if (got.t === "ready") socket.send(JSON.stringify({ cid, ...frame }));
        assert.notEqual(got.t, "err", String(data));
        if (got.t === "done") return got.room;
      }
    } finally {
      socket.close();
    }
  }

  /** Creates a room with these further members. */
  async room(name, members = [], more = {}) {
    const room = await this.change({ t: "create", name, ...more });
    for (const { id } of members) await this.change({ t: "invite", room, user: id });
    return room;
  }

  async token(scope, name = `${scope} token`) {
    return (await this.ok("POST", "/me/tokens", { name, scope, secret: secret() })).token;
  }
}

class Assistant {
  constructor(client) {
    this.client = client;
  }

  /** The result of a tool, which the SDK has checked against its schema. */
  async call(name, input = {}) {
    const result = await this.client.callTool({ name, arguments: input });
    assert.ok(!result.isError, `${name}: ${result.content[0].text}`);
    assert.deepEqual(JSON.parse(result.content[0].text), result.structuredContent);
    return result.structuredContent;
  }

  /** The error of a tool, as the model reads it. */
  async refusal(name, input) {
    const result = await this.client.callTool({ name, arguments: input });
    assert.equal(result.isError, true, `${name} ${JSON.stringify(input)}: ${result.content[0].text}`);
    return result.content[0].text;
  }
}

export class Chat {
  #clients = [];

  static async start(options) {
    const chat = new Chat();
    chat.cluster = await Cluster.start(options);
    chat.url = `${chat.cluster.url}/mcp`;
    chat.owner = await chat.person("Olga");
    return chat;
  }

  async person(name) {
    const person = new Person(this.cluster.url, []);
    await person.ok("POST", "/sign-up", { name, password: "correct horse" });
    return Object.assign(person, { id: (await person.me()).id });
  }

  async bot(name) {
    const { token } = await this.owner.ok("POST", "/bots", { name, secret: secret() });
    const headers = { authorization: `Bearer ${token}` };
    const { user } = await (await fetch(`${this.cluster.url}/api/v1/me`, { headers })).json();
    return { id: user.id, token };
  }

  async assistant(token, url = this.url) {
    const client = new Client({ name: "test", version: "1.0.0" });
    this.#clients.push(client);
    const requestInit = { headers: { authorization: `Bearer ${token}` } };
    await client.connect(new StreamableHTTPClientTransport(new URL(url), { requestInit }));
    // The SDK checks results only against schemas that it has listed.
    const { tools } = await client.listTools();
    return Object.assign(new Assistant(client), { tools });
  }

  async stop() {
    await Promise.all(this.#clients.map((client) => client.close()));
    await this.cluster.stop();
  }
}
