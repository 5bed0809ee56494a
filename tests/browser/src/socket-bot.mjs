// The bot of the API tests, with the steps and blocks that browser tests need.

import assert from "node:assert/strict";

import { slackId } from "../../api/bots/src/ids.mjs";
import { respond, SlackClient } from "../../api/bots/src/slack-client.mjs";
import { newSecret } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "./http.mjs";

export const plain = (text) => ({ type: "plain_text", text });
export const mrkdwn = (text) => ({ type: "mrkdwn", text });
export const section = (text, more = {}) => ({ type: "section", text: mrkdwn(text), ...more });
export const actions = (...elements) => ({ type: "actions", elements });
/** Its `action_id` and its `value` are its label. */
export const button = (label, more = {}) => ({
  type: "button",
  text: plain(label),
  action_id: label,
  value: label,
  ...more,
});
export const select = (label, options, more = {}) => ({
  type: "static_select",
  placeholder: plain(label),
  action_id: label,
  options: options.map((value) => ({ text: plain(value), value })),
  ...more,
});

export class SocketBot extends SlackClient {
  /** The envelopes of clicks and commands that `next` has not returned yet. Events are only acknowledged. */
  waiting = [];

  /** `base`: the address that ends with `/slack/api/`. */
  constructor(base, token) {
    super("", token);
    this.api = base;
  }

  static async create(admin, cluster, name) {
    const { token } = await api(admin, "POST", "/bots", { name, secret: newSecret() });
    return new SocketBot(`${cluster.url}/slack/api/`, `xoxb-${token}`);
  }

  /** Has `person` add the bot to their open room. Returns the room's id at Slack's API. */
  async invitedBy(person) {
    const { user } = await this.ok("auth.test");
    await person.send(`/invite @${user}`);
    const [, room] = /#\/rooms\/(\d+)/.exec(person.page.url());
    const channel = slackId("C", room);
    // The room's notice may not name the bot, because it merges several joins.
    await expect(() => this.ok("conversations.info", { channel })).toPass({ timeout: 30_000 });
    return channel;
  }

  /** Opens `socket`, until the end of the test `t` if there is one. */
  async connect(t) {
    const onText = (text) => {
      const envelope = JSON.parse(text);
      if (envelope.envelope_id !== undefined && envelope.type !== "events_api") this.waiting.push(envelope);
    };
    this.socket = await super.connect(t, { onText });
  }

  /** The payload of the next click or command, with `ack(answer)` and `respond(message)`. */
  async take() {
    const polling = { message: "a click or a command", intervals: [20] };
    await expect.poll(() => this.waiting.length, polling).toBeGreaterThan(0);
    const envelope = this.waiting.shift();
    const { payload } = envelope;
    return {
      ...payload,
      ack: (answer) => this.socket.acknowledge(envelope, answer),
      respond: async (message) => assert.deepEqual(await respond(payload.response_url, message), [200]),
    };
  }

  /** Takes the next click or command, and acknowledges it. */
  async next(answer) {
    const taken = await this.take();
    taken.ack(answer);
    return taken;
  }
}
