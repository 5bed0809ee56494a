// Requests that outlast faults: each is retried at one gateway after another on transient errors.

import assert from "node:assert/strict";

import { Client } from "../../support/client.mjs";
import { newCid } from "../../support/credentials.mjs";
import { within } from "../../bench/team/pacing.mjs";

/** @typedef {import("../../support/client.mjs").Json} Json */

/** Longer than any outage of a run. */
const PATIENCE_SECONDS = 300;

/** @type {(what: string, condition: () => unknown) => Promise<void>} */
export async function waitFor(what, condition) {
  assert.ok(await within(PATIENCE_SECONDS, condition, 500), `gave up waiting for ${what}`);
}

export class Api {
  turn = 0;
  /** The highest slot in any response. */
  slot = 0;

  /** @param {string[]} gateways */
  constructor(gateways) {
    this.gateways = gateways;
  }

  /** @param {string} token */
  nextClient(token) {
    return new Client(this.gateways[this.turn++ % this.gateways.length], { token });
  }

  /** For requests that only the WebSocket has. @type {(token: string, frame: Json) => Promise<void>} */
  async request(token, frame) {
    const cid = newCid();
    let answer;
    await waitFor(JSON.stringify(frame), async () => {
      const socket = await this.nextClient(token)
        .connect()
        .catch(() => undefined);
      answer = await socket?.ask({ ...frame, cid }).finally(() => socket.close());
      return answer && !answer.temporary;
    });
    assert.notEqual(answer.t, "err", JSON.stringify(answer));
  }

  /** @type {(token: string, method: string, path: string, fields?: Json | Buffer) => Promise<import("../../support/client.mjs").Reply>} */
  async send(token, method, path, fields) {
    const body = fields && !Buffer.isBuffer(fields) ? { cid: newCid(), ...fields } : fields;
    let reply;
    await waitFor(`${method} ${path}`, async () => {
      const client = this.nextClient(token);
      const options = { signal: AbortSignal.timeout(30_000) };
      reply = await client.http(method, `/api/v1${path}`, body, options).catch(() => undefined);
      return reply?.complete && reply.status < 500 && ![408, 429].includes(reply.status);
    });
    this.slot = Math.max(this.slot, reply.body.slot ?? 0);
    return reply;
  }

  /** @type {(...request: Parameters<Api["send"]>) => Promise<Json>} */
  async ok(token, method, path, fields) {
    const { status, body, bytes } = await this.send(token, method, path, fields);
    assert.ok(status < 300, `${method} ${path}: ${status} ${bytes}`);
    return body;
  }

  /** Later reads include this message and everything before it. @type {(token: string, room: number, fields: Json) => Promise<number>} */
  async post(token, room, fields) {
    return (await this.ok(token, "POST", `/rooms/${room}/messages`, fields)).seq;
  }

  /** The messages after a `seq`, without deleted ones. @type {(token: string, room: number, after?: number) => Promise<Json[]>} */
  async messages(token, room, after = 0) {
    const found = [];
    for (let last = after; ; ) {
      const path = `/rooms/${room}/events?after=${last}&limit=200&min_slot=${this.slot}`;
      const { events, head } = await this.ok(token, "GET", path);
      found.push(...events.filter(({ kind, deleted }) => kind === "message" && !deleted));
      last = events.at(-1)?.seq ?? head;
      if (last >= head) return found;
    }
  }

  /** @type {(token: string, id: string, content: Buffer) => Promise<void>} */
  async requireFile(token, id, content) {
    const { status, bytes } = await this.send(token, "GET", `/files/${id}`);
    assert.ok(bytes.equals(content), `file ${id} is lost or has changed: status ${status}`);
  }
}
