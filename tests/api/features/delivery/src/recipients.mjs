// Browsers and integrations that check each request of the gateway. `hold` leaves a request unanswered, and
// `expect` responds with a success.

import assert from "node:assert/strict";

import { newSecret } from "../../../../support/credentials.mjs";
import { Program } from "../../../../support/servers/program.mjs";
import { PushService } from "../../../../support/servers/push-service.mjs";
import { assertFields, assertStarts, expectStatus } from "../../src/checks.mjs";

/** @typedef {import("../../../../support/servers/held-request.mjs").HeldRequest} HeldRequest */
/** @typedef {import("./scene.mjs").Scene} Scene */
/** @typedef {Record<string, any>} Json */

/** A browser with a push subscription, and a push service of its own. */
export class Browser {
  /** @type {(scene: Scene, user: import("../../../../support/client.mjs").Client) => Promise<Browser>} */
  static async subscribe(scene, user) {
    const service = await PushService.start({ manual: true, now: () => scene.clock.now() });
    scene.t.after(() => service.stop());
    const serverKey = (await user.ok("GET", "/me/notifications")).push_key;
    const subscription = service.subscription("browser");
    await expectStatus(user, 204, "PUT /me/push", subscription);
    return Object.assign(new Browser(), { service, serverKey, subscription });
  }

  /** The number of requests that the test has not taken. */
  get unread() {
    return this.service.held.items.length;
  }

  /** @returns {Promise<HeldRequest>} */
  async next({ ttl = "86400" } = {}) {
    const request = await this.service.held.take("a push notification");
    assert.equal(request.path, "/browser");
    assertFields(request.headers, { "content-encoding": "aes128gcm", ttl });
    // The subject has the host of `public_url`.
    assertFields(request.content, { key: this.serverKey, subject: "mailto:admin@chat.example.org" });
    return request;
  }

  /** The next notification, which must be about just this message. @param {string} text */
  async hold(text) {
    const request = await this.next();
    assertFields(request.content.payload, { body: text, count: 1 });
    return request;
  }

  /** @param {string} text */
  async expect(text) {
    const request = await this.hold(text);
    request.respond(201);
    return request;
  }
}

/** The receiver of an outgoing webhook or a slash command. `id` and `name` are those of its bot. */
export class Integration {
  /** `hook`: fields of `POST /outgoing-hooks`. @type {(scene: Scene, prefix: string, hook: Json) => Promise<Integration>} */
  static async register(scene, prefix, hook) {
    const [name, secret] = [scene.name(prefix), newSecret()];
    const server = await Program.start(secret, { manual: true, now: () => scene.clock.now() });
    scene.t.after(() => server.stop());
    const id = await scene.addHook({ ...hook, name, secret, url: `${server.url}/chat/?team=größe` });
    return Object.assign(new Integration(), { id, name, secret, server });
  }

  /** The number of requests that the test has not taken. */
  get unread() {
    return this.server.held.items.length;
  }

  /** @returns {Promise<HeldRequest>} */
  async next() {
    const request = await this.server.held.take(`a request to ${this.name}`);
    assert.equal(request.path, "/chat/?team=gr%C3%B6%C3%9Fe");
    assertStarts(request.headers["user-agent"], "Chatterbox/");
    assert.equal(request.headers["content-type"], "application/x-www-form-urlencoded");
    return request;
  }

  /** The next request, which must have this text. @param {string} text */
  async hold(text) {
    const request = await this.next();
    assert.equal(request.content.text, text);
    return request;
  }

  /** @param {string} text */
  async expect(text) {
    const request = await this.hold(text);
    request.respond();
    return request;
  }
}
