// Pages of a room's events. The browser loads them over HTTP; tests replace this interface.

import type { ErrorCode, ErrorReason, EventsAnswer } from "../../generated/api.ts";
import type { RoomId, Seq } from "./event.ts";

/** With `skipReplies`, the page leaves out replies that appear only in their threads, except at its ends. */
export type PagePosition = ({ after: Seq } | { before: Seq }) & { skipReplies?: boolean };

export type Page = EventsAnswer;

export interface History {
  /** Ascending, from a replica that has applied `min_slot`; rejects with `RequestFailed`. */
  page(room: RoomId, position: PagePosition, limit: number, min_slot: number): Promise<Page>;
}

/** What an HTTP error, an `err` frame or a failed import says about its cause. */
export interface ServerError {
  code: ErrorCode;
  // COMPAT(1.1): make this required, and delete the `??` in `RequestFailed.of`. Its gateways send no reason.
  reason?: ErrorReason;
  message: string;
  param?: string;
  temporary?: boolean;
  retry_ms?: number;
}

const OUTAGES: readonly (ErrorReason | undefined)[] = ["leader_timeout", "replicas_unavailable", "storage_damaged"];

/** An outage behind the gateway has the code of an overload, but the web app treats it like an unreachable server. */
export function codeOf({ code, reason }: Pick<ServerError, "code" | "reason">): ErrorCode {
  return OUTAGES.includes(reason) ? "internal" : code;
}

export class RequestFailed extends Error {
  readonly code: ErrorCode;
  /** Tells apart errors that share a code. Never match on `message`. */
  reason: ErrorReason;
  /** The invalid request field or search term. */
  param: string | undefined;
  readonly temporary: boolean;
  /** How long the server asks the client to wait. */
  readonly retryMs: number | undefined;

  constructor(code: ErrorCode, message: string, temporary: boolean, retryMs?: number) {
    super(message);
    this.name = "RequestFailed";
    this.code = code;
    this.reason = code;
    this.temporary = temporary;
    this.retryMs = retryMs;
  }

  static of(error: ServerError, retryMs: number | undefined = error.retry_ms): RequestFailed {
    const failed = new RequestFailed(codeOf(error), error.message, error.temporary ?? false, retryMs);
    failed.reason = error.reason ?? error.code;
    failed.param = error.param;
    return failed;
  }
}

export function retryMsOf(error: unknown): number | undefined {
  return error instanceof RequestFailed ? error.retryMs : undefined;
}
