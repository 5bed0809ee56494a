// A cluster with an owner, in which each test makes the people, bots and rooms that it needs.

import { after } from "node:test";

import { Cluster } from "../../../support/cluster.mjs";
import { slackId } from "./ids.mjs";
import { newSecret, Person } from "./person.mjs";
import { SlackClient } from "./slack-client.mjs";
import { eventually } from "../../../support/waiting.mjs";

export class Team {
  #people = [];
  #names = 0;

  /** Takes the options of `Cluster.start`. The cluster is stopped after the tests of the file. */
  static async start(options) {
    const team = new Team();
    after(async () => {
      for (const person of team.#people) person.close();
      await team.cluster?.stop();
    });
    team.cluster = await Cluster.start(options);
    // The owner is at the last gateway and bots are at the first, so all that they exchange passes both.
    team.owner = await team.person(team.cluster.urls.at(-1));
    return team;
  }

  /** No name is the beginning of another, so a mention has one meaning. */
  #name(kind) {
    this.#names += 1;
    return `${kind}${String(this.#names).padStart(3, "0")}`;
  }

  async person(url = this.owner.url) {
    const person = await Person.signUp(url, this.#name("Person"));
    this.#people.push(person);
    return person;
  }

  /** A client with the token of a new bot, and the bot's `name` and its ids: `id`, `user` and `botId`. */
  async bot() {
    const name = this.#name("Bot");
    const { token } = await this.owner.ok("POST", "/bots", { name, secret: newSecret() });
    const { id } = await eventually(() => this.entry({ name }));
    const ids = { id, user: slackId("U", id), botId: slackId("B", id) };
    return Object.assign(new SlackClient(this.cluster.url, token), { name, ...ids });
  }

  /** What admins see of a bot. */
  async entry({ name }) {
    const entry = (await this.owner.ok("GET", "/bots")).bots.find((bot) => bot.name === name);
    if (entry === undefined) throw new Error(`${name} is not listed`);
    return entry;
  }

  /** The kinds of trouble that admins see of a bot. */
  async troubles(bot) {
    return ((await this.entry(bot)).troubles ?? []).map(({ kind }) => kind);
  }

  deactivate(bot) {
    return this.owner.ok("PATCH", `/people/${bot.id}`, { active: false });
  }

  /** A client with a new personal access token. */
  async client(person, scope) {
    return new SlackClient(this.cluster.url, await person.token(scope));
  }

  /** `commands` are names. */
  configure(bot, { commands = [], ...settings }) {
    const entries = commands.map((name) => ({ name, description: `Runs ${name}` }));
    return this.owner.ok("PUT", `/bots/${bot.id}`, { cid: undefined, commands: entries, ...settings });
  }

  /** A new room of the owner with these people and bots. */
  async room(members, fields) {
    const name = this.#name("room");
    const { room: id } = await this.owner.request("create", { name, ...fields });
    for (const member of members) await this.owner.request("invite", { room: id, user: member.id });
    return { id, name, channel: slackId("C", id) };
  }

  /** A new bot in a new room. */
  async botInRoom(...others) {
    const bot = await this.bot();
    const room = await this.room([bot, ...others]);
    return { bot, room, channel: room.channel };
  }
}
