// The files that the user attaches. They are uploaded at once, and wait on this device until their
// message has arrived in its room: a reload or a crash loses none.
//
// In: files of the user. Out: uploads, and the ids for `send` frames. As in the outbox, a file belongs to
// the tab in which it was attached, and another one takes over when that is closed.

import type { FileId } from "../../generated/api.ts";
import type { NewFile } from "../http/uploads.ts";
import type { Failure, ItemStorage, SentFile, StoredItem } from "../outbox/storage.ts";
import { TabItems } from "../outbox/tab-items.ts";
import type { Tabs } from "../outbox/tabs.ts";
import type { Cid } from "../protocol/event.ts";
import { RequestFailed } from "../protocol/history.ts";

export interface StoredAttachment extends StoredItem {
  /** The message field that it was added to; absent once its message is in the outbox. */
  place?: string;
  file: NewFile;
  content: Blob;
  /** The file as it was chosen, if details were removed from a photo. */
  original?: Blob;
  /** Of the upload, once it has begun. */
  id?: FileId;
}

export interface Attachment extends StoredAttachment {
  /** Bytes that have arrived. */
  sent: number;
  is_complete: boolean;
  failure?: Failure;
}

export interface AttachmentsOptions {
  storage: ItemStorage<StoredAttachment>;
  tabs: Tabs;
  makeCid(): Cid;
  upload(
    attachment: StoredAttachment,
    begun: (id: FileId) => void,
    progress: (sent: number) => void,
    signal: AbortSignal,
  ): Promise<FileId>;
  /** Deletes an upload that no message needs any more. */
  end(id: FileId): Promise<void>;
  changed(): void;
}

export class Attachments {
  private readonly options: AttachmentsOptions;
  private readonly items: TabItems<StoredAttachment>;
  private readonly uploads = new Map<Cid, AbortController>();
  private list: Attachment[] = [];
  /** Files of messages that this device no longer has. */
  private readonly lost = new Set<Cid>();
  private readonly searched = new Set<Cid>();

  constructor(options: AttachmentsOptions) {
    this.options = options;
    const { storage, tabs } = options;
    this.items = new TabItems({ storage, tabs, adopt: (items) => items.forEach((item) => this.start(item)) });
  }

  get all(): readonly Attachment[] {
    return this.list;
  }

  takeOverClosedTabs(): Promise<void> {
    return this.items.takeOverClosedTabs();
  }

  /** `content` may lack details of the photo `original`. */
  add(place: string, file: NewFile, content: Blob, original?: Blob): void {
    const { makeCid, storage, tabs } = this.options;
    const attachment: StoredAttachment = {
      cid: makeCid(),
      owner: tabs.own,
      place,
      file,
      content,
      ...(original !== undefined && { original }),
    };
    // If the device cannot store it, it is sent from memory.
    void this.items.run(() => storage.add(attachment)).catch(() => {});
    this.start(attachment);
  }

  /** Sends the photo as it was chosen. */
  restoreOriginal(cid: Cid): void {
    const attachment = this.find(cid);
    if (attachment?.original === undefined) return;
    const { place, file, original } = attachment;
    this.remove(cid);
    if (place !== undefined) this.add(place, { ...file, size: original.size }, original);
  }

  remove(cid: Cid): void {
    const id = this.find(cid)?.id;
    if (id !== undefined) void this.options.end(id).catch(() => {});
    this.forget([{ cid }]);
  }

  retry(cid: Cid): void {
    const attachment = this.find(cid);
    if (attachment?.failure === undefined) return;
    this.list = this.list.filter((one) => one !== attachment);
    this.start(attachment);
  }

  /** Moves the files of a message field to its message. */
  take(place: string): SentFile[] {
    const taken = this.list.filter((attachment) => attachment.place === place);
    for (const attachment of taken) {
      delete attachment.place;
      this.items.replace(storedPart(attachment));
    }
    this.options.changed();
    return taken.map(({ cid, file }) => ({ cid, ...file }));
  }

  /** Returns a file of a withdrawn message to a message field. */
  move(cid: Cid, place: string): void {
    const attachment = this.find(cid);
    if (attachment === undefined) return;
    attachment.place = place;
    this.items.replace(storedPart(attachment));
    this.options.changed();
  }

  /** The ids for the `send` frame: `undefined` while one is being uploaded. */
  idsOf(files: readonly SentFile[]): readonly FileId[] | Failure | undefined {
    const ids: FileId[] = [];
    for (const { cid } of files) {
      const attachment = this.find(cid);
      if (this.lost.has(cid))
        return { code: "not_found", message: "the file is no longer on this device" };
      if (attachment === undefined) {
        void this.search(cid);
        return undefined;
      }
      if (attachment.failure !== undefined) return attachment.failure;
      if (!attachment.is_complete || attachment.id === undefined) return undefined;
      ids.push(attachment.id);
    }
    return ids;
  }

  /** The message was refused and is sent again: its files may have expired. */
  repeat(files: readonly SentFile[]): void {
    for (const { cid } of files) {
      const attachment = this.find(cid);
      if (attachment === undefined || this.uploads.has(cid)) continue;
      this.list = this.list.filter((one) => one !== attachment);
      this.start(attachment);
    }
  }

  /** Their message has arrived or was given up. */
  forget(files: readonly Pick<SentFile, "cid">[]): void {
    for (const { cid } of files) {
      this.uploads.get(cid)?.abort();
      this.uploads.delete(cid);
      this.list = this.list.filter((one) => one.cid !== cid);
      this.items.remove(cid);
    }
    this.options.changed();
  }

  close(): void {
    for (const upload of this.uploads.values()) upload.abort();
    this.items.close();
  }

  /** On sign-out. */
  async discard(): Promise<void> {
    this.close();
    this.list = [];
    await this.items.removeAll();
  }

  /** After a reload, a message may be here before its files: they belong to the closed page at first. */
  private async search(cid: Cid): Promise<void> {
    if (this.searched.has(cid)) return;
    this.searched.add(cid);
    const stored = await this.options.storage.load().catch(() => []);
    if (stored.some((attachment) => attachment.cid === cid) || this.find(cid) !== undefined) return;
    this.lost.add(cid);
    this.options.changed();
  }

  private start(stored: StoredAttachment): void {
    const attachment: Attachment = { ...storedPart(stored), sent: 0, is_complete: false };
    this.list = [...this.list, attachment];
    this.options.changed();
    const aborted = new AbortController();
    this.uploads.set(attachment.cid, aborted);
    void this.upload(attachment, aborted.signal);
  }

  private async upload(attachment: Attachment, signal: AbortSignal): Promise<void> {
    const begun = (id: FileId) => {
      attachment.id = id;
      this.items.replace(storedPart(attachment));
    };
    const progress = (sent: number) => {
      attachment.sent = sent;
      this.options.changed();
    };
    try {
      await this.options.upload(attachment, begun, progress, signal);
      attachment.is_complete = true;
    } catch (error) {
      if (signal.aborted) return;
      const { code, message } =
        error instanceof RequestFailed ? error : { code: "internal" as const, message: String(error) };
      attachment.failure = { code, message };
    }
    this.uploads.delete(attachment.cid);
    this.options.changed();
  }

  private find(cid: Cid): Attachment | undefined {
    return this.list.find((attachment) => attachment.cid === cid);
  }
}

function storedPart({ cid, owner, place, file, content, original, id }: StoredAttachment): StoredAttachment {
  return {
    cid,
    owner,
    file,
    content,
    ...(place !== undefined && { place }),
    ...(original !== undefined && { original }),
    ...(id !== undefined && { id }),
  };
}
