// No marker reaches a reader who has lost access, through any route, frame, Slack method, MCP tool or queue.
//
// losses.mjs lists the ways to lose access, and surface.mjs finds the ways to read. controls.test.mjs shows that the
// probes see the markers while access exists.

import assert from "node:assert/strict";
import { describe, test } from "node:test";

import { until } from "../../support/waiting.mjs";
import { ROUNDS } from "./losses.mjs";
import { PERSONAL } from "./markers.mjs";
import { phasesOf, probe } from "./probes.mjs";
import { isAccepted } from "./readers.mjs";
import { Scene } from "./scene.mjs";
import { catchUp, fastForward, startTeam } from "./setup.mjs";
import { createBacklog } from "./slow-bot.mjs";

/** Checks that each reader has something to lose. @param {Scene} scene */
async function checkAccess(scene) {
  const { team, loss, markers } = scene;
  const channel =
    loss.shownBy ?? (loss.isOutsider && !loss.isPublic ? "GET /export" : "GET /rooms/{room}/events");
  for (const reader of Object.keys(scene.clients)) {
    await probe(
      scene,
      reader,
      team.operations.filter(({ name }) => name === channel),
    );
    assert.ok(
      loss.hidden.some((kind) => markers.has({ reader, channel, kind })),
      `${loss.name}: the ${reader} never had access`,
    );
  }
}

/** The gateway closes a socket a moment after its session has ended. @param {Scene} scene */
async function waitForClosedSockets({ clients, sockets, loss }) {
  for (const [reader, socket] of Object.entries(sockets)) {
    if (await isAccepted(clients[reader])) await socket.ping();
    else await until(`the socket of the ${reader} to close (${loss.name})`, () => socket.isClosed);
  }
}

/**
 * Every reader tries every read. To save time, the writes are tried once per account that is still signed in, and
 * with one of the revoked credentials, since the gateway cannot tell those apart.
 * @type {(team: Team, scenes: Scene[]) => Promise<void>}
 */
async function probeAll(team, scenes) {
  const { reads, writes, destructive } = phasesOf(team.operations);
  const run = (who, operations) =>
    Promise.all(who.map(({ scene, reader }) => probe(scene, reader, operations)));
  const readers = scenes.flatMap((scene) =>
    Object.entries(scene.clients).map(([reader, client]) => ({ scene, reader, client })),
  );
  await run(readers, reads);

  const isSignedIn = async ({ client }) => (await client.http("GET", "/api/v1/me")).status === 200;
  const [signedIn, revoked] = [[], []];
  for (const one of readers) {
    if (!(await isSignedIn(one))) revoked.push(one);
    else if (!signedIn.some(({ client }) => client.id === one.client.id)) signedIn.push(one);
  }
  const writers = [...signedIn, ...revoked.slice(0, 1)];
  await run(writers, writes);
  for (const one of signedIn)
    assert.ok(await isSignedIn(one), "a probe signs out: add it to DESTRUCTIVE in probes.mjs");
  // Joining, saving a message or attaching a file could have opened a way to read.
  await run(
    signedIn,
    reads.filter(({ name }) => /^GET \/(rooms|later|threads|search|files\/\{id\})$/.test(name)),
  );
  await run(writers, destructive);
}

/** @type {(t: import("node:test").TestContext, round: import("./losses.mjs").Round) => Promise<void>} */
async function play(t, { witnesses, change, losses }) {
  const team = await startTeam(t);
  const witness = new Scene(team, { name: "no loss", readers: witnesses, hidden: [] });
  const scenes = losses.map((loss) => new Scene(team, loss));
  const all = [...scenes, witness];
  const each = (step) => Promise.all(all.map(step));

  await each((scene) => scene.create());
  const backlog = await createBacklog(
    team,
    all.flatMap((scene) => scene.clients.bot ?? []),
  );
  await each((scene) => scene.plant());
  await each((scene) => scene.subscribe());
  await Promise.all(scenes.map(checkAccess));

  // Fill every queue. The failed attempts show that each one holds a marker.
  await each((scene) => scene.slowBot?.stall());
  team.receivers.setDown(true);
  await each((scene) => scene.queue());
  await fastForward(
    team,
    each((scene) => scene.waitForDeliveries("queued")),
  );
  assert.ok(
    !all.some(({ markers }) => markers.has({ channel: "Socket Mode" })),
    "Socket Mode was not held back",
  );

  await change?.(team);
  await each((scene) => scene.loss.lose?.(scene));
  await catchUp(team);
  await each(waitForClosedSockets);
  await each((scene) => scene.continueConversation());
  await each((scene) => scene.markers.forgetPermitted());

  // Let the queues run.
  team.receivers.setDown(false);
  await each((scene) => scene.slowBot?.resume());
  await team.socket.request({ t: "send", room: backlog, body: "the end" });
  await each((scene) => scene.slowBot?.readUntil("the end"));
  const retried = witness.deliveries.filter(({ channel }) => channel !== "open WebSocket");
  await fastForward(
    team,
    witness.waitForDeliveries(
      "later",
      retried.filter(({ reader }) => reader !== "email"),
    ),
  );
  // Email is retried after minutes. This also ends the backoff of any other delivery.
  team.clock.advance(5);
  await witness.waitForDeliveries("later");
  await witness.waitForDeliveries(
    "queued",
    retried.filter(({ channel }) => channel !== "push"),
  );
  // Only a directory event has the room's new name.
  for (const kind of witness.slowBot ? ["original", "newname"] : [])
    assert.ok(witness.markers.has({ channel: "Socket Mode", kind }), kind);

  await probeAll(team, scenes);
  for (const { loss, markers } of scenes) {
    if (loss.keptBy) {
      const isKept = ({ reader, channel }) => reader === "session" && channel === loss.keptBy;
      for (const kind of ["original", "message", "file"])
        assert.ok(markers.has({ channel: loss.keptBy, kind }), `${loss.name}: "${kind}" was not kept`);
      markers.sightings = markers.sightings.filter((one) => !isKept(one) || PERSONAL.includes(one.kind));
    }
    // An admin may list the name of a private room in order to manage it, but nothing that was written in it.
    const isOverseen = ({ channel, kind }) => channel === "GET /admin/rooms" && /^(new)?name$/.test(kind);
    if (loss.oversees) markers.sightings = markers.sightings.filter((one) => !isOverseen(one));
    const leaks = markers.report(loss.hidden);
    await t.test(loss.name, () => assert.ok(leaks.length === 0, `markers leaked:\n${leaks.join("\n")}`));
  }
}

describe("no marker leaks", { concurrency: 3 }, () => {
  for (const round of ROUNDS) test(round.name, (t) => play(t, round));
});
