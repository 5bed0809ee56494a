// Schedules the contents of a message field at most once, however often the user tries.
//
// A request without an answer may have been committed. So its `cid` is stored on the device before it
// is sent, and the next attempt from the same field repeats or replaces it, also after a reload.
// Tests: test/features/later/scheduling.test.ts

import type { ChangeScheduled, ScheduleMessage } from "../../generated/api.ts";
import type { Cid } from "../../core/protocol/event.ts";
import { isNoLongerScheduled, isUndecided } from "./problem.ts";

export interface SchedulingOptions {
  /** The message field. */
  place: string;
  storage: { read(key: string): string | undefined; write(key: string, value: string | undefined): void };
  requests: {
    schedule(body: ScheduleMessage): Promise<void>;
    changeScheduled(id: Cid, body: ChangeScheduled): Promise<void>;
    deleteScheduled(id: Cid): Promise<void>;
  };
  newCid(): Cid;
}

export interface Attempt {
  cid: Cid;
  /** What was in the field. */
  typed: string;
  files: readonly string[];
  alsoInRoom: boolean;
  /** A retry was refused, which may be final for the `cid`. */
  isRefused?: boolean;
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
    const { files = [], at_ms, body = "", also_in_room: alsoInRoom = false } = message;
    const earlier = this.undecided;
    // The server can change the time and the text of a scheduled message, but nothing else.
    const isRetry =
      earlier?.files.join() === files.join() && earlier.alsoInRoom === alsoInRoom && !earlier.isRefused;
    if (earlier !== undefined && !isRetry)
      await requests.deleteScheduled(earlier.cid).catch((error: unknown) => {
        if (!isNoLongerScheduled(error)) throw error;
      });
    const attempt = { cid: isRetry ? earlier.cid : newCid(), typed, files, alsoInRoom };
    // A retry keeps the earlier text on record: if the list shows the message, the field may only be
    // emptied of a text that the server is known to have.
    if (!isRetry) storage.write(this.key, JSON.stringify(attempt));
    try {
      await requests.schedule({ ...message, cid: attempt.cid });
    } catch (error) {
      if (isUndecided(error)) throw error;
      // A retry may be refused for its new time or text, although the first request was committed.
      if (isRetry) storage.write(this.key, JSON.stringify({ ...earlier, isRefused: true }));
      else this.forget();
      throw error;
    }
    // The server answers a retry with the result of the first request, which may have had another time
    // or text.
    if (isRetry)
      await requests.changeScheduled(attempt.cid, { cid: newCid(), at_ms, body }).catch((error: unknown) => {
        if (isNoLongerScheduled(error)) this.forget();
        throw error;
      });
    this.forget();
    return attempt;
  }
}
