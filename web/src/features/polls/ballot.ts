// Sends the user's vote in one poll, and the request to end that poll.
//
// A request is retried with its `cid` until the cluster has decided it, and only then is the next one sent.
// Otherwise an earlier click could be committed after a later one. Tests: test/features/polls/ballot.test.ts

import { signal } from "@preact/signals";

import type { Cid } from "../../core/protocol/event.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { Loader, type LoaderOptions } from "../../core/store/loader.ts";
import type { PollResult, PollVote } from "../../generated/api.ts";
import type { LiveResult } from "./live-result.ts";

export interface BallotOptions extends LoaderOptions {
  live: LiveResult;
  newCid(): Cid;
  vote(vote: PollVote): Promise<PollResult>;
  close(cid: Cid): Promise<PollResult>;
  /** The server has rejected a request. */
  rejected(error: unknown, request: "vote" | "close"): void;
}

/** A function, because the user can tick a box before their earlier vote has been loaded. */
type Change = (choices: readonly number[]) => readonly number[];

export class Ballot {
  /** The clicks that the server has not confirmed. */
  readonly pending = signal<Change | undefined>(undefined);
  readonly isClosing = signal(false);
  /** The current request has failed at least once. */
  readonly isRetrying = signal(false);
  private isSending = false;

  constructor(private readonly options: BallotOptions) {}

  /** The user's vote, including unconfirmed clicks. */
  get choices(): readonly number[] {
    const saved = this.options.live.result.value?.choices ?? [];
    return this.pending.value?.(saved) ?? saved;
  }

  /** Replaces the vote. An empty list withdraws it. */
  replace(choices: readonly number[]): void {
    this.pending.value = () => choices;
    void this.sendAll();
  }

  /** Adds one option to the vote, or removes it. */
  set(option: number, isChosen: boolean): void {
    const earlier = this.pending.peek();
    this.pending.value = (saved) => {
      const others = (earlier?.(saved) ?? saved).filter((choice) => choice !== option);
      return isChosen ? [...others, option].sort((a, b) => a - b) : others;
    };
    void this.sendAll();
  }

  close(): void {
    this.isClosing.value = true;
    void this.sendAll();
  }

  private async sendAll(): Promise<void> {
    if (this.isSending) return;
    this.isSending = true;
    while (this.pending.peek() !== undefined || this.isClosing.peek()) {
      const change = this.pending.peek();
      await (change === undefined ? this.sendClose() : this.sendVote(change));
    }
    this.isSending = false;
  }

  private async sendVote(change: Change): Promise<void> {
    const { live, newCid, vote, rejected } = this.options;
    try {
      if (live.result.peek() === undefined) await this.withRetries(() => live.read());
      const body = { cid: newCid(), choices: [...change(live.result.peek()?.choices ?? [])] };
      await this.withRetries(() => live.accept(() => vote(body)));
    } catch (error) {
      rejected(error, "vote");
    }
    if (this.pending.peek() === change) this.pending.value = undefined;
  }

  private async sendClose(): Promise<void> {
    const { live, newCid, close, rejected } = this.options;
    const cid = newCid();
    await this.withRetries(() => live.accept(() => close(cid))).catch((error) => rejected(error, "close"));
    this.isClosing.value = false;
  }

  /** Retries transient errors while the socket is connected, and after each reconnect. */
  private withRetries(send: () => Promise<void>): Promise<void> {
    let loader: Loader;
    return new Promise<void>((resolve, reject) => {
      loader = new Loader(this.options, () =>
        send().then(resolve, (error: unknown) => {
          if (!(error instanceof RequestFailed && error.temporary)) return reject(error);
          this.isRetrying.value = true;
          throw error;
        }),
      );
      void loader.load();
    }).finally(() => {
      loader.stop();
      this.isRetrying.value = false;
    });
  }
}
