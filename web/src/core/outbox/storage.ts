// Persistent storage of what waits to be sent: it survives reloads, crashes and long outages.

import type { ErrorCode, ErrorReason } from "../../generated/api.ts";
import type { NewFile } from "../http/uploads.ts";
import type { Cid, RoomId, Seq } from "../protocol/event.ts";

export interface Failure {
  code: ErrorCode;
  /** Missing if the device has found the error, or version 1.1.0 or earlier has stored it. */
  reason?: ErrorReason;
  message: string;
}

export interface StoredItem {
  cid: Cid;
  /** The id of the tab that sends it. */
  owner: string;
}

/** A file of a message; its content is among the attachments. */
export interface SentFile extends NewFile {
  /** Of the attachment. */
  cid: Cid;
}

export interface StoredMessage extends StoredItem {
  room: RoomId;
  body: string;
  files?: readonly SentFile[];
  /** The message that it replies to. */
  reply_to?: Seq;
  /** The reply is shown in the room too. */
  alsoInRoom?: true;
  written_ms: number;
  /** Set for a message with files once it has left the device: it may be committed, so it cannot be withdrawn. */
  wasSent?: true;
  /** The author has chosen to send later messages before its upload has finished. */
  mayBePassed?: true;
  /** Set after a permanent error; the user then retries or discards the message. */
  failure?: Failure;
}

/** The messages or the requests of one account, in the order in which they were made. */
export interface ItemStorage<Item extends StoredItem> {
  /** Resolves when the item is durable. */
  add(item: Item): Promise<void>;
  /** Replaces the item with the same `cid`, if it still exists. */
  replace(item: Item): Promise<void>;
  remove(cid: Cid): Promise<void>;
  load(): Promise<Item[]>;
  removeAll(): Promise<void>;
}

export type OutboxStorage = ItemStorage<StoredMessage>;
