// Two links connect, and recover, whichever signals are lost or repeated.

import assert from "node:assert/strict";
import test from "node:test";

import { ATTEMPT_MS, Link, type Negotiable } from "../../../../src/features/huddles/call/link.ts";
import type { Signal } from "../../../../src/features/huddles/call/messages.ts";
import { FakeClock, seededRandom } from "../../../fakes/clock.ts";

/** Works once both sides have the other's latest description and candidate, from their current network. */
class FakeConnection implements Negotiable {
  local: Negotiable["local"];
  remote: FakeConnection | undefined;
  remoteSdp = "";
  candidates: readonly string[] = [];
  network = 0;
  isClosed = false;
  private readonly world: World;
  private readonly described: () => void;

  constructor(world: World, described: () => void) {
    this.world = world;
    this.described = described;
  }

  get state(): Negotiable["state"] {
    if (this.isClosed) return "closed";
    return this.isReady && this.remote?.isReady && this.remote.remote === this ? "up" : "down";
  }

  private get isReady(): boolean {
    const isUsable = !this.isClosed && !this.world.isBlocked && this.network === this.world.network;
    return isUsable && this.remoteSdp === this.remote?.local?.sdp && this.candidates.includes(this.remoteSdp);
  }

  offer(): void {
    const local = { sdp: String(this.world.authors.push(this) - 1), candidates: [] as string[] };
    this.local = local;
    this.network = this.world.network;
    this.described();
    this.world.clock.after(200, () => {
      local.candidates.push(local.sdp);
      this.described();
    });
  }

  accept(sdp: string): void {
    const author = this.world.authors[Number(sdp)];
    // A connection cannot change its peer's certificate.
    if (author !== (this.remote ?? author)) return;
    const isOffer = this.world.links[1]?.connection === this;
    this.remote = author;
    this.remoteSdp = sdp;
    if (isOffer) this.offer();
  }

  addCandidates(candidates: readonly string[]): void {
    this.candidates = candidates;
  }

  close(): void {
    this.isClosed = true;
  }
}

class World {
  readonly clock = new FakeClock();
  readonly links = [this.link(0), this.link(1)];
  /** The connection that created each SDP. */
  readonly authors: FakeConnection[] = [];
  readonly sent: Signal[] = [];
  opened = 0;
  network = 0;
  isBlocked = false;
  canSignal = true;
  /** The delays with which a signal arrives. None means that it is lost. */
  delays = () => [10];

  link(side: number): Link<FakeConnection> {
    return new Link({
      clock: this.clock,
      isOfferer: side === 0,
      open: (described) => {
        this.opened += 1;
        return new FakeConnection(this, described);
      },
      send: (signal) => {
        const copy = structuredClone(signal);
        this.sent.push(copy);
        for (const delay of this.delays())
          this.clock.after(delay, () => this.links[1 - side]?.received(copy));
      },
    });
  }

  get statuses(): string {
    return this.links.map(({ status }) => status).join();
  }

  async run(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      for (const link of this.links) link.tick(this.canSignal);
      await this.clock.advance(1_000);
    }
  }
}

async function connected(): Promise<World> {
  const world = new World();
  await world.run(1);
  assert.equal(world.statuses, "connected,connected");
  await world.run(3);
  world.sent.length = 0;
  return world;
}

test("stops signalling once it is connected", async () => {
  const world = await connected();
  await world.run(60);
  assert.deepEqual([world.sent, world.opened], [[], 2]);
});

test("restarts ICE on the same connection after a change of network", async () => {
  const world = await connected();
  world.network += 1;
  assert.equal(world.statuses, "reconnecting,reconnecting");
  await world.run(3);
  assert.deepEqual([world.statuses, world.opened], ["connected,connected", 2]);
});

test("restarts ICE once when the answerer asks for it", async () => {
  const world = await connected();
  world.links[1]?.restart();
  await world.run(20);
  const rounds = world.sent.flatMap((signal) => (signal.type === "description" ? signal.round : []));
  assert.deepEqual([world.statuses, [...new Set(rounds)]], ["connected,connected", [1]]);
});

test("leaves an interrupted connection alone while the servers are down", async () => {
  const world = await connected();
  world.canSignal = false;
  world.isBlocked = true;
  await world.run(60);
  world.isBlocked = false;
  assert.deepEqual([world.statuses, world.sent], ["connected,connected", []]);
});

test("reports a blocked network, and keeps trying", async () => {
  const world = new World();
  world.isBlocked = true;
  await world.run(ATTEMPT_MS / 1_000 - 1);
  assert.equal(world.statuses, "connecting,connecting");
  await world.run(60);
  assert.equal(world.statuses, "failed,failed");
  world.isBlocked = false;
  await world.run(3);
  assert.equal(world.statuses, "connected,connected");
});

test("opens only a few connections for a flood of offers", () => {
  const world = new World();
  for (let connection = 1; connection <= 500; connection++) {
    const sdp = String(world.authors.push(new FakeConnection(world, () => {})) - 1);
    world.links[1]?.received({ type: "description", connection, round: 0, sdp, candidates: [] });
  }
  assert.ok(world.opened < 10);
});

test("connects after any mix of lost, repeated and late signals, network changes and dropped links", async () => {
  for (let seed = 1; seed <= 150; seed++) {
    const random = seededRandom(seed);
    const world = new World();
    world.delays = () => [random() * 100, random() * 5_000].filter(() => random() < 0.5);
    for (let step = 0; step < 6; step++) {
      await world.run(1 + random() * 8);
      const side = Math.floor(random() * 4);
      world.links[side]?.close();
      if (side < 2) world.links[side] = world.link(side);
      if (side === 2) world.network += 1;
    }
    world.delays = () => [10];
    await world.run(2 * (ATTEMPT_MS / 1_000));
    assert.equal(world.statuses, "connected,connected", `seed ${seed}`);
  }
});
