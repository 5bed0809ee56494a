// An office behind one IP address loses its gateway. The clients are those of `make bench SERIES=team`.

import assert from "node:assert/strict";
import { test } from "node:test";

import { CurrentApp } from "../../bench/team/apps.mjs";
import { Client } from "../../bench/team/client.mjs";
import { Ledger } from "../../bench/team/ledger.mjs";
import { populate } from "../../bench/team/organisation.mjs";
import { Cluster } from "../../support/cluster.mjs";
import { expect } from "../../support/expect.mjs";

const PEOPLE = 15;
const TABS_EACH = 8;
/** Removes the raised limits of other tests. */
const DEFAULT_LIMITS = {
  CHATTERBOX_GATEWAY_SENDS_PER_SECOND: undefined,
  CHATTERBOX_GATEWAY_SENDS_BURST: undefined,
};

test("all clients of an office reconnect at once, and receive every message once and in order", async (t) => {
  const cluster = await Cluster.start({ env: DEFAULT_LIMITS });
  const users = [];
  t.after(() => {
    for (const user of users) user.close();
    return cluster.stop();
  });
  const organisation = await populate(cluster, PEOPLE);
  const ledger = new Ledger();
  for (let tab = 0; tab < TABS_EACH; tab += 1)
    for (const person of organisation.people) {
      users.push(
        new CurrentApp(
          ledger,
          { port: cluster.port, token: person.token },
          organisation,
          person,
          person.rooms.at(-1 - tab),
        ),
      );
    }
  const eventually = (read) => expect.poll(read, { timeout: 120_000, intervals: [100] });
  for (const user of users) user.resume();
  await eventually(() => users.filter((user) => !user.isLive).length).toBe(0);

  const connects = users.map((user) => user.connects);
  const write = () => users.filter((_, index) => index % 11 === 0).map((user) => user.post());
  write();
  await cluster.kill("gateway-1");
  write();
  await eventually(
    () => users.filter((user, index) => !user.isSettled || user.connects === connects[index]).length,
  ).toBe(0);
  await eventually(() => ledger.audit(users)).toEqual({
    lost: 0,
    duplicated: 0,
    reordered: 0,
    pending: 0,
    unacknowledged: 0,
  });
  assert.deepEqual(
    Object.keys(ledger.period.errors).filter((kind) => kind.endsWith("429")),
    [],
    "no limit rejects a client",
  );
});

test("the check notices a lost, a duplicated and a reordered message", () => {
  const ledger = new Ledger();
  const reader = new Client(ledger, { port: 0 });
  const room = reader.room(1);
  for (const seq of [1, 2, 3]) ledger.placed(ledger.posted(reader, room.id), seq).isAcknowledged = true;
  reader.event(room, 1, 1, "message", "0");
  reader.event(room, 3, 1, "message", "2");
  assert.deepEqual(ledger.audit([reader]), {
    lost: 1,
    duplicated: 0,
    reordered: 1,
    pending: 0,
    unacknowledged: 0,
  });
  reader.event(room, 4, 1, "message", "2");
  assert.equal(ledger.audit([reader]).duplicated, 1);
});
