// A poll whose requests the test answers by hand.

import { signal } from "@preact/signals";

import type { ConnectionStatus } from "../../../src/core/socket/connection.ts";
import { Ballot } from "../../../src/features/polls/ballot.ts";
import { LiveResult } from "../../../src/features/polls/live-result.ts";
import type { PollResult } from "../../../src/generated/api.ts";
import { FakeClock, settle } from "../../fakes/clock.ts";

interface Request {
  cid?: string;
  choices?: number[];
  answer(result?: Partial<PollResult>): Promise<void>;
  fail(error: Error): Promise<void>;
}

/** Every random number is 0.5. */
export function fakePoll({ spreadMs = 0, isNew = false } = {}) {
  const clock = new FakeClock();
  const status = signal({ kind: "ready" } as ConnectionStatus);
  const reads: Request[] = [];
  const writes: Request[] = [];
  const rejections: string[] = [];
  const send = (list: Request[], body: object) =>
    new Promise<PollResult>((resolve, reject) => {
      list.push({
        ...body,
        answer: (result) => {
          resolve({
            counts: [0, 0, 0],
            voters: 0,
            choices: [],
            refresh_ms: 0,
            head: 10,
            slot: 100,
            ...result,
          });
          return settle();
        },
        fail: (error) => {
          reject(error);
          return settle();
        },
      });
    });
  const retries = { clock, status, random: () => 0.5 };
  const live = new LiveResult({ ...retries, read: () => send(reads, {}), spreadMs: () => spreadMs, isNew });
  let cids = 0;
  const ballot = new Ballot({
    ...retries,
    live,
    newCid: () => `cid-${++cids}`,
    vote: (vote) => send(writes, vote),
    close: (cid) => send(writes, { cid }),
    rejected: (_, request) => rejections.push(request),
  });
  /** Shows the card, and answers its first read. */
  const show = async (result?: Partial<PollResult>) => {
    const hide = live.watch();
    await clock.advance(0);
    await reads.at(-1)?.answer(result);
    return hide;
  };
  const connect = (kind: "ready" | "waiting") => {
    status.value = { kind } as ConnectionStatus;
  };
  return { clock, live, ballot, reads, writes, rejections, show, connect };
}
