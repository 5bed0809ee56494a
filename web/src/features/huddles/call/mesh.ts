// Decides which peers to connect to and which to drop.
//
// The gateway's list admits a peer, but leaving the list does not drop it: its gateway may be down while the call
// works. A connected peer that is not listed stays until the server confirms that it has lost access.

import type { Clock } from "../../../core/clock/clock.ts";
import type { HuddleParticipant, UserId } from "../../../generated/api.ts";

/** The part of `Link` that the mesh controls. */
export interface MeshLink {
  readonly isUp: boolean;
  readonly isBroken: boolean;
  tick(canSignal: boolean): void;
  close(): void;
}

export interface MeshOptions<Link> {
  clock: Clock;
  user: UserId;
  link(peer: string): Link;
  /** Returns the peers that have lost access. */
  check(people: readonly HuddleParticipant[]): Promise<readonly string[]>;
}

interface Member<Link> {
  person: HuddleParticipant;
  link: Link;
  isListed: boolean;
  /** When the peer was last listed, or there was no list. */
  seenAtMs: number;
}

/** The list is incomplete for a moment after a gateway restarts or a socket reconnects. */
export const ABSENCE_MS = 3_000;
export const CHECK_MS = 5_000;

export class Mesh<Link extends MeshLink> {
  /** By peer id. */
  readonly members = new Map<string, Member<Link>>();

  private readonly options: MeshOptions<Link>;
  /** An outdated list must not bring these peers back. Someone who joins again has a new peer id. */
  private readonly gone = new Set<string>();
  private checkAtMs = 0;

  constructor(options: MeshOptions<Link>) {
    this.options = options;
  }

  get hasConnection(): boolean {
    return [...this.members.values()].some(({ link }) => link.isUp);
  }

  /** Call it about once a second, and when the list changes. `list` is undefined while this tab has no seat. */
  update(list: readonly HuddleParticipant[] | undefined): void {
    const now = this.options.clock.now();
    for (const person of list ?? []) this.admit(person, now);
    for (const [peer, member] of this.members) {
      const { link, person } = member;
      const current = list?.find(({ id }) => id === person.id);
      const isListed = current?.peer === peer;
      if (member.isListed && !isListed) this.checkAtMs = now;
      member.isListed = isListed;
      if (isListed || list === undefined) member.seenAtMs = now;
      const isReplaced = current !== undefined && !isListed;
      const hasVanished = !isListed && !link.isUp && (link.isBroken || now - member.seenAtMs >= ABSENCE_MS);
      if (isReplaced || hasVanished) this.remove(peer);
      else link.tick(isListed);
    }
    const unlisted = [...this.members.values()].filter(({ isListed }) => !isListed);
    if (now >= this.checkAtMs) this.check(unlisted);
  }

  /** Someone has left the room. */
  checkAll(): void {
    this.check([...this.members.values()]);
  }

  /** The peer has left or lost access. */
  drop(peer: string): void {
    this.gone.add(peer);
    this.remove(peer);
  }

  private admit(person: HuddleParticipant, now: number): void {
    if (person.id === this.options.user || this.gone.has(person.peer) || this.members.has(person.peer))
      return;
    this.members.set(person.peer, {
      person,
      link: this.options.link(person.peer),
      isListed: true,
      seenAtMs: now,
    });
  }

  private remove(peer: string): void {
    this.members.get(peer)?.link.close();
    this.members.delete(peer);
  }

  private check(members: readonly Member<Link>[]): void {
    if (members.length === 0) return;
    this.checkAtMs = this.options.clock.now() + CHECK_MS;
    this.options.check(members.map(({ person }) => person)).then(
      (revoked) => {
        for (const peer of revoked) this.drop(peer);
      },
      () => {
        // The call goes on while the servers are down.
      },
    );
  }
}
