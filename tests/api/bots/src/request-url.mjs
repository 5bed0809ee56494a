// A bot's HTTP server without an SDK, so that a test sees every request and decides about every response.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

import { isValidSlackRequest } from "@slack/bolt";

import { arrival } from "../../../support/waiting.mjs";
import { botInRoom, setUrls } from "./bots.mjs";

export class RequestUrl {
  /** All requests but verifications: `{path, headers, rawHeaders, payload, isSigned}`. */
  requests = [];
  verifications = 0;
  /** Responds to verifications with this status too, as a proxy does for a bot that is down. */
  outage = undefined;
  /** Returns `{status, headers, body}`, or a promise of it. */
  respond = () => ({});

  /** A new bot in a new room, with a path for each kind of request. */
  static async start(t, team) {
    return RequestUrl.serve(t, team, await botInRoom(team));
  }

  /** The same for an existing `bot`. */
  static async serve(t, team, fields) {
    const app = Object.assign(new RequestUrl(), fields, { clock: team.clock ?? Date });
    const server = createServer((request, response) => app.#handle(request, response));
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.after(async () => {
      await team.owner.send("DELETE", `/bots/${app.bot.id}/urls`);
      server.close().closeAllConnections();
    });
    app.base = `http://127.0.0.1:${server.address().port}`;
    const kinds = ["events", "interactions", "options", "commands"];
    app.urls = Object.fromEntries(kinds.map((kind) => [kind, `${app.base}/${kind}`]));
    app.secrets = await setUrls(team, app.bot, app.urls);
    return app;
  }

  async #handle(request, response) {
    const [body, { headers, rawHeaders, url: path }] = [await text(request), request];
    const form = Object.fromEntries(new URLSearchParams(body));
    const json = headers["content-type"] === "application/json" ? body : form.payload;
    const payload = json === undefined ? form : JSON.parse(json);
    const timestamp = { "x-slack-request-timestamp": Number(headers["x-slack-request-timestamp"]) };
    const signingSecret = this.secrets.signing_secret;
    const isSigned = isValidSlackRequest({
      nowMilliseconds: this.clock.now(),
      signingSecret,
      body,
      headers: { ...headers, ...timestamp },
    });
    const status = isSigned ? this.outage : 401;
    let reply = { status, body: status ? undefined : payload.challenge };
    if (payload.type === "url_verification") this.verifications += 1;
    else {
      const received = { path, headers, rawHeaders, payload, isSigned };
      this.requests.push(received);
      if (!status) reply = await this.respond(received);
    }
    const isJson = typeof reply.body === "object";
    response.writeHead(reply.status ?? 200, {
      ...(isJson && { "content-type": "application/json" }),
      ...reply.headers,
    });
    response.end(isJson ? JSON.stringify(reply.body) : reply.body);
  }

  /** The requests with a message: `[text]`, or `[text, number, reason]` for a retry. */
  get messages() {
    const messages = this.requests.filter(({ payload }) => payload.event?.text && !payload.event.hidden);
    return messages.map(({ headers, payload }) =>
      [payload.event.text, headers["x-slack-retry-num"], headers["x-slack-retry-reason"]].filter(Boolean),
    );
  }

  /** Waits for the first event with this text. */
  async event(text) {
    const request = await arrival(this.requests, ({ payload }) => payload.event?.text === text);
    assert.equal(request.path, "/events");
    return request;
  }
}
