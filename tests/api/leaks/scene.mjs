// One room with markers, and the readers who are about to lose it.

import assert from "node:assert/strict";

import { newCid, newSecret } from "../../support/credentials.mjs";
import { until } from "../../support/waiting.mjs";
import { slackId } from "./arguments.mjs";
import { Huddle } from "./huddle.mjs";
import { KEYWORD, Markers } from "./markers.mjs";
import { BOT_PERMISSIONS, connectIdle, newBot, newToken, signUp } from "./readers.mjs";
import { SlowBot } from "./slow-bot.mjs";

/** @typedef {import("../../support/client.mjs").Json} Json */
/** @typedef {import("./readers.mjs").Account} Account */

export const DAY_MS = 86_400_000;

export class Scene {
  markers = new Markers();
  /** The readers that can make requests: `session`, `token` and `bot`. @type {Record<string, Account>} */
  clients = {};
  /** Their WebSockets, opened while they had access. @type {Record<string, import("../../support/socket.mjs").Socket>} */
  sockets = {};
  /** Where the gateway sends messages by itself. @type {{reader: string, channel: string}[]} */
  deliveries = [];
  /** The `seq` of each message by the author. @type {number[]} */
  messages = [];

  /** @type {(team: import("../../support/team.mjs").Team, loss: import("./losses.mjs").Loss) => Scene} */
  constructor(team, loss) {
    this.team = team;
    this.loss = loss;
  }

  /** Creates the room and the accounts, unless the loss brings its own. */
  async create() {
    const { team, loss, markers } = this;
    await loss.prepare?.(this);
    this.person ??= await signUp(team);
    if (loss.role) await this.changePerson({ role: loss.role });
    this.author = await signUp(team, markers.of("author"));
    if (loss.hidden.includes("address"))
      await this.confirmEmail(this.author, { domain: `${markers.of("address")}.example.org` });
    // Unlike the session, a token outlives the sign-in policies.
    this.author = await newToken(team, this.author);
    this.authorSocket = await connectIdle(this.author);
    this.room ??= (
      await team.socket.request({ t: "create", name: markers.of("name"), private: !loss.isPublic })
    ).room;
    if (this.has("session")) this.clients.session = this.person;
    if (this.has("token")) this.clients.token ??= await newToken(team, this.person);
    if (this.has("bot")) {
      this.clients.bot ??= await newBot(team, team.owner);
      await this.permitBotAllBut([]);
    }
    for (const member of [this.author, team.poster, !loss.isOutsider && this.person, this.clients.bot])
      if (member) await this.request({ t: "invite", user: member.id });
  }

  /** @param {string} reader */
  has(reader) {
    return this.loss.readers.includes(reader);
  }

  /** Sends a frame about the room, by default as the owner. @param {Json} frame */
  request(frame, socket = this.team.socket) {
    return socket.request({ room: this.room, ...frame });
  }

  /** @param {Json} changes */
  changePerson(changes, id = this.person.id) {
    return this.team.owner.ok("PATCH", `/people/${id}`, changes);
  }

  /** @param {string[]} withdrawn */
  permitBotAllBut(withdrawn) {
    const permissions = BOT_PERMISSIONS.filter((one) => !withdrawn.includes(one));
    return this.team.owner.ok("PUT", `/bots/${this.clients.bot.id}/permissions`, { permissions });
  }

  /** @type {(account: Account, options: {scan?: (text: string) => void, domain?: string}) => Promise<void>} */
  async confirmEmail(account, { scan, domain }) {
    let link;
    const email = this.team.receivers.emailAddress((text) => {
      scan?.(text);
      link = /\/api\/v1\/mail\/([\w.-]+)$/m.exec(text)?.[1];
    }, domain);
    await account.ok("PUT", "/me/email", { email });
    await account.ok("POST", `/mail/${await until("the confirmation email", () => link)}`);
  }

  /** A text with a marker, which mentions the reader. @param {string} kind */
  text(kind) {
    return `${KEYWORD} ${this.markers.of(kind)} @${this.person.name}`;
  }

  /** Posts as the author. @type {(body: string, fields?: Json) => Promise<Json>} */
  async post(body, fields) {
    const ack = await this.request({ t: "send", body, ...fields }, this.authorSocket);
    this.messages.push(ack.seq);
    return ack;
  }

  /** Uploads as the author. @type {(name: string, content: string | Buffer) => Promise<string>} */
  async upload(name, content) {
    return (await this.author.ok("PUT", `/files/${name}.txt`, Buffer.from(content))).file.id;
  }

  async plant() {
    const { team, markers, author, person, room } = this;
    this.newsPosition = (await author.mcp("tools/call", { name: "news" })).body.result.structuredContent.next;
    await this.request({ t: "topic", topic: markers.of("topic") });
    this.file = await this.upload(markers.of("filename"), markers.of("file"));
    const link = team.receivers.pageUrl(markers.of("preview"));
    const { seq, slot, ts } = await this.post(`${this.text("original")} ${link}`, { files: [this.file] });
    Object.assign(this, { root: seq, slot, ts: `${Math.floor(ts / 1000)}.${String(seq).padStart(6, "0")}` });
    await this.request({ t: "edit", seq, body: `${this.text("message")} ${link}` }, this.authorSocket);
    await this.request({ t: "pin", seq, on: true });
    await this.post(this.text("reply"), { reply_to: seq });
    const poll = { question: markers.of("poll"), options: ["Yes", "No"] };
    this.poll = (await author.ok("POST", `/rooms/${room}/polls`, poll)).seq;
    this.messages.push(this.poll);
    await author.ok("PUT", `/rooms/${room}/messages/${this.poll}/poll/vote`, { choices: [0] });
    this.huddle = await Huddle.start(this);
    await this.#plantBlocks();
    await this.#plantHomeTab();
    const at_ms = team.clock.now() + 30 * DAY_MS;
    this.scheduled = newCid();
    this.scheduledFile = await this.upload("plan", markers.of("scheduledfile"));
    await author.ok("POST", "/later/scheduled", {
      cid: this.scheduled,
      room,
      at_ms,
      body: this.text("scheduled"),
      files: [this.scheduledFile],
    });
    if (!this.loss.isOutsider) {
      await person.ok("POST", "/later/scheduled", { room, at_ms, body: markers.of("draft"), reply_to: seq });
      await person.ok("PUT", `/later/saved/${room}/${seq}`);
      await person.ok("POST", "/later/reminders", { room, seq, at_ms });
    }
    this.previewImage = await until("the link preview", async () => {
      const { previews } = await author.ok("GET", `/rooms/${room}/messages/${seq}/previews`);
      return previews[0]?.picture.id;
    });
  }

  async #plantBlocks() {
    const { team, room } = this;
    const text = { type: "plain_text", text: this.markers.of("blocks") };
    const blocks = [
      { type: "section", text, accessory: { type: "button", text, action_id: "go" } },
      { type: "image", image_url: `${team.receivers.url}/blockimage`, alt_text: "chart" },
      { type: "input", label: text, element: { type: "external_select" } },
    ];
    const posted = await team.poster.slack("chat.postMessage", { channel: slackId("C", room), blocks });
    assert.ok(posted.ok, posted.error);
    const { events } = await this.author.ok("GET", `/rooms/${room}/events`);
    const {
      seq,
      blocks: [section, { image }, { field }],
    } = events.find((event) => event.blocks);
    this.blocks = { seq, button: section.accessory.id, image: image.id, field: field.id };
  }

  async #plantHomeTab() {
    const { team, author } = this;
    const blocks = [
      { type: "image", image_url: `${team.receivers.url}/viewimage`, alt_text: this.markers.of("view") },
    ];
    const view = { type: "home", external_id: `home${author.id}`, blocks };
    const published = await team.poster.slack("views.publish", { user_id: slackId("U", author.id), view });
    assert.ok(published.ok, published.error);
    [this.view] = (await author.ok("GET", `/apps/${team.poster.id}/home`)).views;
  }

  /** Opens the readers' sockets, and registers their push subscriptions, email address and webhook. */
  async subscribe() {
    const { team, markers, person, room } = this;
    const listen = (reader, channel) => {
      if (!this.loss.isOutsider) this.deliveries.push({ reader, channel });
      return (text) => markers.scan(reader, channel, text);
    };
    for (const [reader, client] of Object.entries(this.clients)) {
      this.sockets[reader] = await connectIdle(client, listen(reader, "open WebSocket"));
      if (reader === "bot")
        this.slowBot = new SlowBot(client, (text) => markers.scan(reader, "Socket Mode", text));
      else await client.ok("PUT", "/me/push", team.receivers.subscription(listen(reader, "push")));
    }
    await this.huddle.admitReader();
    // Otherwise a push for an older message could still be ahead of the one that `queue` causes.
    await this.post(this.text("subscribed"));
    await this.waitForDeliveries("subscribed");
    if (this.has("email")) await this.confirmEmail(person, { scan: listen("email", "notification") });
    if (this.has("webhook")) {
      const [name, url] = [team.newName("hook"), team.receivers.webhookUrl(listen("webhook", "request"))];
      const creator = this.loss.role === "admin" ? person : team.owner;
      await creator.ok("POST", "/outgoing-hooks", { name, url, room, secret: newSecret() });
      const { members } = await this.author.ok("GET", `/rooms/${room}/members`);
      this.webhook = members.find((one) => one.name === name);
    }
  }

  /** Posts a message while the receivers are down. */
  async queue() {
    await this.post(this.text("queued"));
  }

  /** @param {string} kind */
  async waitForDeliveries(kind, deliveries = this.deliveries) {
    for (const { reader, channel } of deliveries)
      await until(`"${kind}" at ${reader}, ${channel} (${this.loss.name})`, () =>
        this.markers.has({ reader, channel, kind }),
      );
  }

  /** The room carries on without the readers. */
  async continueConversation() {
    if (this.loss.endsRoom) return;
    const { team, markers, room } = this;
    await this.request({ t: "rename", name: markers.of("newname") });
    const [channel, user] = [slackId("C", room), slackId("U", this.person.id)];
    await team.poster.slack("chat.postEphemeral", { channel, user, text: markers.of("ephemeral") });
    await this.huddle.continue();
    await this.request({ t: "send", body: this.text("later") });
  }
}
