// The connected half of the team, and the checks of its messages.

import assert from "node:assert/strict";

import { CurrentApp } from "../../bench/team/apps.mjs";
import { Ledger } from "../../bench/team/ledger.mjs";
import { routeOf } from "../../bench/team/organisation.mjs";
import { inParallel, picker, within } from "../../bench/team/pacing.mjs";
import { waitFor } from "./api.mjs";

export class WorkingDay {
  ledger = new Ledger();

  /** Users stay with their gateway, so that its load is constant. @param {import("../../bench/team/organisation.mjs").Organisation} organisation @param {number[]} ports */
  constructor(organisation, ports) {
    const { people, rooms } = organisation;
    this.before = structuredClone(rooms);
    this.absent = people.slice(people.length / 2);
    this.users = people.slice(0, people.length / 2).map((person, index) => {
      const route = routeOf(ports[index % ports.length], person);
      return new CurrentApp(this.ledger, route, organisation, person, picker(index + 1)(person.rooms));
    });
  }

  connect() {
    return inParallel(this.users, 64, async (user) => {
      user.resume();
      assert.ok(await within(120, () => user.isLive, 10), `${user.person.name} cannot connect`);
    });
  }

  /** Fails if a client has skipped or repeated a message. */
  audit() {
    const found = this.ledger.audit(this.users);
    assert.ok(found.lost + found.duplicated + found.reordered === 0, JSON.stringify(found));
    return found;
  }

  /** Disconnects the users once every message is acknowledged and delivered. */
  async drain() {
    try {
      await waitFor("all users to reconnect", () => this.users.every((user) => user.isLive));
      await waitFor("all acknowledgements", () => this.ledger.messages.every((one) => one.isAcknowledged));
      await waitFor("all deliveries", () => this.audit().pending === 0);
    } finally {
      for (const user of this.users) user.close();
    }
  }

  /** Every acknowledged message is stored once, at its position and in its author's order. @param {import("./api.mjs").Api} api */
  async verify(api) {
    const { messages } = this.ledger;
    const tokens = new Map(this.users.flatMap(({ person }) => person.rooms.map((id) => [id, person.token])));
    const stored = new Set();
    await inParallel([...new Set(messages.map(({ room }) => room))], 8, async (room) => {
      const latest = new Map();
      for (const { seq, author, body } of await api.messages(
        tokens.get(room),
        room,
        this.before[room].head,
      )) {
        const number = Number(/^No\. (\d+)/.exec(body)?.[1]);
        const [sent, place] = [messages[number], `message ${number} at ${seq} in room ${room}`];
        assert.ok(!stored.has(number), `${place} is duplicated`);
        assert.ok(sent?.room === room && (sent.seq ?? seq) === seq, `${place} was not acknowledged there`);
        assert.ok(number > (latest.get(author.id) ?? -1), `${place} is reordered`);
        latest.set(author.id, number);
        stored.add(number);
      }
    });
    const lost = messages.filter(({ isAcknowledged }, number) => isAcknowledged && !stored.has(number));
    assert.ok(lost.length === 0, `${lost.length} are lost, first ${lost[0]?.seq} in room ${lost[0]?.room}`);
  }
}
