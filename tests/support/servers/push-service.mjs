// A push service like those of browsers, and a browser that has subscribed to it (RFC 8030, 8291, 8292).

import assert from "node:assert/strict";
import { createDecipheriv, createECDH, createPublicKey, hkdfSync, randomBytes, verify } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";

import { HeldRequest } from "./held-request.mjs";
import { Queue } from "./queue.mjs";

export class PushService {
  /** The decrypted notifications, the oldest first. */
  received = [];
  /** How the next requests are answered; then with 201. */
  answers = [];
  /**
   * With `manual`, the unanswered requests. Their `content` is `{ payload, key, subject }`, of which the
   * last two are from the VAPID token.
   * @type {Queue<HeldRequest>}
   */
  held = new Queue();
  #waiting = [];
  #keys = createECDH("prime256v1");
  #auth = randomBytes(16);

  /** `manual`: the test takes each request from `held` and responds. `now`: the cluster's clock. */
  static async start({ manual = false, now = Date.now } = {}) {
    const service = Object.assign(new PushService(), { manual, now });
    service.#keys.generateKeys();
    service.server = createServer((request, response) => service.#receive(request, response));
    service.server.listen(0, "127.0.0.1");
    await once(service.server, "listening");
    service.origin = `http://127.0.0.1:${service.server.address().port}`;
    return service;
  }

  stop() {
    this.server.close();
    if (this.manual) this.server.closeAllConnections();
  }

  /** As `PushSubscription.toJSON()` returns it. */
  subscription(name) {
    const keys = {
      p256dh: this.#keys.getPublicKey("base64url"),
      auth: this.#auth.toString("base64url"),
    };
    return { endpoint: `${this.origin}/${name}`, keys };
  }

  /** The next notification. */
  async next() {
    if (this.received.length > 0) return this.received.shift();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  async #receive(request, response) {
    const parts = [];
    for await (const part of request) parts.push(part);
    if (this.manual) {
      const payload = JSON.parse(this.decrypt(Buffer.concat(parts)));
      return this.held.push(new HeldRequest(response, { payload, ...this.#verify(request.headers) }));
    }
    const answer = this.answers.shift() ?? { status: 201 };
    response.writeHead(answer.status, answer.headers).end();
    if (answer.status !== 201) return;
    this.#verify(request.headers);
    const payload = JSON.parse(this.decrypt(Buffer.concat(parts)));
    const { topic, ttl, urgency } = request.headers;
    const notification = { to: request.url.slice(1), topic, ttl, urgency, payload };
    const waiting = this.#waiting.shift();
    if (waiting === undefined) this.received.push(notification);
    else waiting(notification);
  }

  #verify({ authorization }) {
    const [, token, key] = /^vapid t=([^,]+), k=(.+)$/.exec(authorization);
    const [head, claims, signature] = token.split(".");
    const point = Buffer.from(key, "base64url");
    const jwk = {
      kty: "EC",
      crv: "P-256",
      x: point.subarray(1, 33).toString("base64url"),
      y: point.subarray(33).toString("base64url"),
    };
    const public_key = { key: createPublicKey({ key: jwk, format: "jwk" }), dsaEncoding: "ieee-p1363" };
    assert.ok(verify("sha256", `${head}.${claims}`, public_key, Buffer.from(signature, "base64url")));
    assert.equal(JSON.parse(Buffer.from(head, "base64url")).alg, "ES256");
    const { aud, exp, sub } = JSON.parse(Buffer.from(claims, "base64url"));
    assert.equal(aud, this.origin);
    assert.ok(exp > this.now() / 1_000 && exp < this.now() / 1_000 + 86_400);
    assert.match(sub, /^(mailto|https):/);
    return { key, subject: sub };
  }

  /** The payload of a push request. */
  decrypt(body) {
    const salt = body.subarray(0, 16);
    assert.equal(body[20], 65, "the length of the sender's key");
    const sender = body.subarray(21, 21 + body[20]);
    const derive = (key, with_salt, info, length) =>
      Buffer.from(hkdfSync("sha256", key, with_salt, info, length));
    const info = Buffer.concat([Buffer.from("WebPush: info\0"), this.#keys.getPublicKey(), sender]);
    const secret = derive(this.#keys.computeSecret(sender), this.#auth, info, 32);
    const key = derive(secret, salt, "Content-Encoding: aes128gcm\0", 16);
    const nonce = derive(secret, salt, "Content-Encoding: nonce\0", 12);
    const encrypted = body.subarray(21 + body[20]);
    const decipher = createDecipheriv("aes-128-gcm", key, nonce);
    decipher.setAuthTag(encrypted.subarray(-16));
    const padded = Buffer.concat([decipher.update(encrypted.subarray(0, -16)), decipher.final()]);
    const end = padded.findLastIndex((byte) => byte !== 0);
    assert.equal(padded[end], 2, "the padding is a 2, followed by zeros");
    return padded.subarray(0, end);
  }
}

/** Someone whose page is closed. */
export async function signUp(url, name) {
  const send = (method, path, body, token) =>
    fetch(`${url}/api/v1/${path}`, {
      method,
      headers: { "Content-Type": "application/json", ...(token && { Authorization: `Bearer ${token}` }) },
      body: body && JSON.stringify(body),
    });
  const cid = () => `019aaf3e-6b7c-7a00-8000-${crypto.randomUUID().slice(-12)}`;
  const signed_up = await send("POST", "sign-up", { cid: cid(), name, password: "correct horse" });
  const token = /chatterbox_session=([^;]+)/.exec(signed_up.headers.getSetCookie().join())[1];
  return {
    cid,
    call: (method, path, body) => send(method, path, body && { cid: cid(), ...body }, token),
    notifications: async () => (await send("GET", "me/notifications", undefined, token)).json(),
  };
}
