// Schedules the contents of a message field at most once, however often the user tries.
//
// A request without an answer may have been committed. So its `cid` is stored on the device before it
// is sent, and the next attempt with the same contents repeats it, also after a reload.
// Tests: test/later/scheduling.test.ts

import type { ChangeScheduled, ScheduleMessage } from "../generated/api.ts";
import type { Cid } from "../sync/event.ts";
import { isUndecided, problemOf } from "./problem.ts";

export interface SchedulingOptions {
  /** The message field. */
  place: string;
  storage: { read(key: string): string | undefined; write(key: string, value: string | undefined): void };
  requests: {
    schedule(body: ScheduleMessage): Promise<void>;
    changeScheduled(id: Cid, body: ChangeScheduled): Promise<void>;
  };
  newCid(): Cid;
}

export interface Attempt {
  cid: Cid;
  /** What was in the field. */
  typed: string;
  files: readonly string[];
}

export class Scheduling {
  private readonly options: SchedulingOptions;
  private readonly key: string;

  constructor(options: SchedulingOptions) {
    this.options = options;
    this.key = `scheduling.${options.place}`;
  }

  /** The attempt whose result is not known. */
  get undecided(): Attempt | undefined {
    const stored = this.options.storage.read(this.key);
    return stored === undefined ? undefined : (JSON.parse(stored) as Attempt);
  }

  forget(): void {
    this.options.storage.write(this.key, undefined);
  }

  async schedule(typed: string, message: Omit<ScheduleMessage, "cid">): Promise<Attempt> {
    const { storage, requests, newCid } = this.options;
    const { files = [], at_ms } = message;
    const earlier = this.undecided;
    const isRetry = earlier?.typed === typed && earlier.files.join() === files.join();
    const attempt = isRetry ? earlier : { cid: newCid(), typed, files };
    storage.write(this.key, JSON.stringify(attempt));
    try {
      await requests.schedule({ ...message, cid: attempt.cid });
    } catch (error) {
      // A gateway of an earlier version refuses a retry without knowing what became of the attempt.
      if (!isUndecided(error) && problemOf(error) !== "upgrade") this.forget();
      throw error;
    }
    // The server answers a retry with the result of the first request, which may have had another time.
    if (isRetry)
      await requests.changeScheduled(attempt.cid, { cid: newCid(), at_ms }).catch((error: unknown) => {
        if (problemOf(error) === "notScheduled") this.forget();
        throw error;
      });
    this.forget();
    return attempt;
  }
}
