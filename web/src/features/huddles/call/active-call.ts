// One call from joining to hanging up. Connects the seat, the mesh and the user's devices to the workspace, and
// publishes their state.

import { batch, effect, untracked } from "@preact/signals";

import { browserClock as clock } from "../../../core/clock/clock.ts";
import type { RoomId } from "../../../core/protocol/event.ts";
import type { RequestFailed } from "../../../core/protocol/history.ts";
import { huddles } from "../../../core/store/huddles.ts";
import { newCid } from "../../../core/store/session.ts";
import { teamSettings } from "../../../core/store/team.ts";
import type { Workspace } from "../../../core/store/workspace.ts";
import type { ServerFrame } from "../../../generated/api.ts";
import { Capture, problemOf } from "./capture.ts";
import { chosenDevices } from "./devices.ts";
import { Link } from "./link.ts";
import { Mesh } from "./mesh.ts";
import { parseSignal } from "./messages.ts";
import { type Outgoing, PeerConnection } from "./peer-connection.ts";
import { joinHuddle, revokedPeers } from "./requests.ts";
import { Seat } from "./seat.ts";
import { type EndReason, NO_MEDIA, ownMedia, participants, status } from "./state.ts";

const UPDATE_MS = 1_000;
/** Often enough to show who is speaking. */
const PUBLISH_MS = 100;

export class ActiveCall {
  readonly capture: Capture;

  private readonly workspace: Workspace;
  private readonly room: RoomId;
  private readonly ended: (reason?: EndReason) => void;
  private readonly lifetime = new AbortController();
  private readonly mesh: Mesh<Link<PeerConnection>>;
  /** Undefined until the microphone is open, so that a user who denies it rings nobody. */
  private seat: Seat | undefined;
  private peerCount = 0;
  private wasRelayOnly = false;

  /** `ended` must call `stop`. */
  constructor(workspace: Workspace, room: RoomId, ended: (reason?: EndReason) => void) {
    this.workspace = workspace;
    this.room = room;
    this.ended = (reason) => this.lifetime.signal.aborted || ended(reason);
    this.capture = new Capture(this.lifetime.signal);
    this.mesh = new Mesh({
      clock,
      user: workspace.user.id,
      link: (peer) => this.link(peer),
      check: (people) =>
        revokedPeers(room, people).catch((error: RequestFailed) => {
          if (error.code === "not_member" || error.code === "unauthenticated") this.ended("access_lost");
          throw error;
        }),
    });
    const options = { signal: this.lifetime.signal };
    workspace.stopped.addEventListener("abort", () => this.ended(), options);
    addEventListener("pagehide", () => this.ended(), options);
    addEventListener("online", () => this.links.forEach((link) => void link.restart()), options);
    this.watch(
      () => [this.capture.streams.value, this.capture.isMuted.value],
      () => this.mediaChanged(),
    );
    this.capture.open("microphone").then(
      () => this.lifetime.signal.aborted || this.start(),
      (error) => this.ended(problemOf("microphone", error)),
    );
  }

  stop(): void {
    this.seat?.close();
    for (const connection of this.connections) connection.leave();
    this.lifetime.abort();
  }

  private get links(): Link<PeerConnection>[] {
    return [...this.mesh.members.values()].map(({ link }) => link);
  }

  private get connections(): PeerConnection[] {
    return this.links.flatMap(({ connection }) => connection ?? []);
  }

  private get isRelayOnly(): boolean {
    return this.seat?.ticket?.relay_only === true || teamSettings.peek()?.huddles === "relay_only";
  }

  private start(): void {
    const { workspace, room } = this;
    const joined = workspace.room(room);
    const partner =
      joined === undefined || workspace.isNotes(joined) ? undefined : workspace.partnerIn(joined);
    const seat = new Seat({
      clock,
      room,
      isOneToOne: partner !== undefined,
      join: () => joinHuddle(room, newCid()),
      send: (frame) => workspace.engine.sendIfConnected(frame),
      renewed: () => this.update(),
      ended: this.ended,
    });
    this.seat = seat;
    this.onStop(workspace.engine.watchFrames((frame) => this.received(frame)));
    this.repeat(PUBLISH_MS, () => this.publish());
    this.repeat(UPDATE_MS, () => {
      this.update();
      for (const connection of this.connections) void connection.measure();
    });
    let policy = teamSettings.peek()?.huddles;
    this.watch(
      () => [teamSettings.value, huddles.value, workspace.status.value, workspace.room(room)?.archived],
      () => {
        const current = teamSettings.peek()?.huddles;
        if (current !== policy) seat.renew();
        policy = current;
        if (policy === "off") this.ended("off");
        else if (workspace.room(room)?.archived !== false) this.ended("access_lost");
        else this.update();
      },
    );
    this.watch(
      () => workspace.blocked.value,
      () => partner !== undefined && workspace.blocked.peek().has(partner) && this.ended("forbidden"),
    );
    this.watch(
      () => chosenDevices.value,
      () =>
        this.connections.forEach((connection) => void connection.setSpeaker(chosenDevices.peek().speaker)),
    );
  }

  private received(frame: ServerFrame): void {
    if (frame.t === "huddle_rejected" && frame.room === this.room)
      this.seat?.rejected(frame.reason, this.mesh.hasConnection);
    // If the peer's gateway hangs, its seat stays listed until it expires.
    if (frame.t === "ev" && frame.room === this.room && ["left", "removed"].includes(frame.ev.kind))
      this.mesh.checkAll();
    if (frame.t !== "huddle_signal") return;
    const signal = parseSignal(frame.data);
    if (signal !== undefined) this.mesh.members.get(frame.from)?.link.received(signal);
  }

  private update(): void {
    const isReady = this.workspace.status.peek().kind === "ready";
    const people = isReady ? (huddles.peek().get(this.room)?.people ?? []) : undefined;
    const isSeated = this.seat?.update(people, this.mesh.hasConnection);
    if (this.lifetime.signal.aborted) return;
    // After an ICE restart, a direct connection would stay in use for as long as the relay does not work.
    if (this.isRelayOnly && !this.wasRelayOnly) for (const link of this.links) link.close();
    this.wasRelayOnly = this.isRelayOnly;
    this.mesh.update(isSeated ? people : undefined);
    if (this.peerCount !== this.mesh.members.size) this.mediaChanged();
    const kind = !this.seat?.wasSeated ? "connecting" : isReady ? "connected" : "servers_unreachable";
    if (status.peek().kind !== kind) status.value = { kind };
  }

  private link(peer: string): Link<PeerConnection> {
    return new Link({
      clock,
      isOfferer: (this.seat?.ticket?.peer ?? "") < peer,
      send: (signal) =>
        this.workspace.engine.sendIfConnected({ t: "huddle_signal", to: peer, data: JSON.stringify(signal) }),
      open: (described) => {
        const connection = new PeerConnection({
          configuration: () => ({
            iceServers: this.seat?.ticket?.ice_servers ?? [],
            iceTransportPolicy: this.isRelayOnly ? "relay" : "all",
          }),
          outgoing: () => this.outgoing(),
          described,
          left: () => this.mesh.drop(peer),
        });
        connection.setSpeaker(chosenDevices.peek().speaker);
        return connection;
      },
    });
  }

  private outgoing(): Outgoing {
    const { microphone, camera, screen } = this.capture.streams.peek();
    return {
      microphone: microphone?.getTracks()[0],
      camera: camera?.getTracks()[0],
      screen: screen?.getTracks()[0],
      isMuted: this.capture.isMuted.peek(),
      peers: Math.max(1, this.mesh.members.size),
    };
  }

  private mediaChanged(): void {
    this.peerCount = this.mesh.members.size;
    for (const connection of this.connections) connection.sendMedia();
    this.publish();
  }

  /** Writes only what has changed, so that the views do not render ten times a second. */
  private publish(): void {
    const own = this.capture.media;
    const known = participants.peek();
    const others = [...this.mesh.members.values()].map(({ person: { id, name, peer }, link }) => ({
      id,
      name,
      peer,
      ...(link.connection?.media ?? NO_MEDIA),
      connection: link.status,
      hasPoorConnection: link.connection?.hasPoorConnection ?? false,
    }));
    batch(() => {
      if (!isSame(own, ownMedia.peek())) ownMedia.value = own;
      if (others.length !== known.length || others.some((other, index) => !isSame(other, known[index])))
        participants.value = others;
    });
  }

  /** Runs `changed` now, and whenever a signal that `read` reads changes. */
  private watch(read: () => unknown, changed: () => void): void {
    this.onStop(
      effect(() => {
        read();
        if (!this.lifetime.signal.aborted) untracked(changed);
      }),
    );
  }

  private repeat(intervalMs: number, run: () => void): void {
    const timer = setInterval(run, intervalMs);
    this.onStop(() => clearInterval(timer));
  }

  private onStop(cancel: () => void): void {
    if (this.lifetime.signal.aborted) cancel();
    else this.lifetime.signal.addEventListener("abort", cancel);
  }
}

function isSame<Value extends object>(a: Value, b: Value | undefined): boolean {
  return (Object.keys(a) as (keyof Value)[]).every((key) => a[key] === b?.[key]);
}
