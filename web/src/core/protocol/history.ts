// Pages of a room's events. The browser loads them over HTTP; tests replace this interface.

import type { ErrorCode, EventsAnswer } from "../../generated/api.ts";
import type { RoomId, Seq } from "./event.ts";

export type PagePosition = { after: Seq } | { before: Seq };

export type Page = EventsAnswer;

export interface History {
  /** Ascending, from a replica that has applied `min_slot`; rejects with `RequestFailed`. */
  page(room: RoomId, position: PagePosition, limit: number, min_slot: number): Promise<Page>;
}

export class RequestFailed extends Error {
  readonly code: ErrorCode;
  readonly temporary: boolean;
  /** How long the server asks the client to wait. */
  readonly retryMs: number | undefined;

  constructor(code: ErrorCode, message: string, temporary: boolean, retryMs?: number) {
    super(message);
    this.name = "RequestFailed";
    this.code = code;
    this.temporary = temporary;
    this.retryMs = retryMs;
  }
}

export function retryMsOf(error: unknown): number | undefined {
  return error instanceof RequestFailed ? error.retryMs : undefined;
}
