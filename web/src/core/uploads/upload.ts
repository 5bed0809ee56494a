// Uploads one file, and continues after whatever interrupts it: a lost connection, another gateway, a
// reload of the page. Tests: test/core/uploads/upload.test.ts

import type { Clock, Random } from "../clock/clock.ts";
import type { FileId } from "../../generated/api.ts";
import { type NewFile, OtherOffset, PartTooLarge } from "../http/uploads.ts";
import { backoffMs } from "../socket/backoff.ts";
import { RequestFailed } from "../protocol/history.ts";

/** Some proxies accept no more at first; larger parts need fewer round trips. */
const PART_BYTES = 1024 * 1024;
const PART_BYTES_MIN = 64 * 1024;
const PART_BYTES_MAX = 16 * 1024 * 1024;
/** A part that takes longer is large enough: the user wants to see progress. */
const PART_MS_MAX = 500;

/** The requests of `core/http/uploads.ts`. Tests replace them. */
export interface UploadRequests {
  begin(file: NewFile, signal: AbortSignal): Promise<FileId>;
  offsetOf(id: FileId, signal: AbortSignal): Promise<number>;
  append(id: FileId, offset: number, part: Blob, signal: AbortSignal): Promise<number>;
}

export interface UploadOptions {
  requests: UploadRequests;
  clock: Clock;
  random: Random;
  file: Omit<NewFile, "size">;
  content: Blob;
  /** Of an upload that was interrupted. */
  id: FileId | undefined;
  /** The gateway has given the file this id. */
  begun(id: FileId): void;
  progress(sent: number): void;
  signal: AbortSignal;
}

/** Resolves when everything has arrived; rejects with `RequestFailed` if that is impossible. */
export async function upload(options: UploadOptions): Promise<FileId> {
  const { requests, clock, random, file, content, begun, progress, signal } = options;
  let { id } = options;
  let part_bytes = PART_BYTES;
  let part_bytes_max = PART_BYTES_MAX;
  let failures = 0;
  let has_begun_again = false;
  for (;;) {
    try {
      if (id === undefined) {
        id = await requests.begin({ ...file, size: content.size }, signal);
        begun(id);
      }
      let offset = await requests.offsetOf(id, signal);
      progress(offset);
      while (offset < content.size) {
        const began_ms = clock.now();
        const part = content.slice(offset, offset + part_bytes);
        offset = await requests.append(id, offset, part, signal);
        progress(offset);
        failures = 0;
        const is_quick = clock.now() - began_ms < PART_MS_MAX;
        if (is_quick) part_bytes = Math.min(part_bytes * 2, part_bytes_max);
      }
      return id;
    } catch (error) {
      if (signal.aborted) throw error;
      if (error instanceof PartTooLarge && part_bytes > PART_BYTES_MIN) {
        part_bytes /= 2;
        part_bytes_max = part_bytes;
        continue;
      }
      if (error instanceof OtherOffset) continue;
      const is_expired = error instanceof RequestFailed && error.code === "not_found";
      if (is_expired && !has_begun_again) {
        id = undefined;
        has_begun_again = true;
        continue;
      }
      if (!(error instanceof RequestFailed) || !error.temporary) throw error;
      await pause(clock, backoffMs(failures, random, error.retryMs), signal);
      failures += 1;
    }
  }
}

function pause(clock: Clock, delay_ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const cancel = clock.after(delay_ms, resolve);
    signal.addEventListener("abort", () => {
      cancel();
      resolve();
    });
  });
}
