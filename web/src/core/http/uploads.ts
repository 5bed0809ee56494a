// Uploads in parts, by the protocol tus 1.0.0 (docs/protocol.md, section 1.4).

import type { ErrorAnswer, FileId } from "../../generated/api.ts";
import { RequestFailed } from "../protocol/history.ts";
import { failureOf } from "./api.ts";

/** For a part of some megabytes on a slow line. */
const ANSWER_MS_MAX = 120_000;
const VERSION = { "Tus-Resumable": "1.0.0" };

export interface NewFile {
  name: string;
  size: number;
  width?: number;
  height?: number;
  /** Shown to others until the picture is there: https://blurha.sh. */
  blurhash?: string;
}

/** A part was too large for a proxy in front of the gateway, which has its own limit. */
export class PartTooLarge extends Error {}

/** The gateway has another part of the file than this page thinks. */
export class OtherOffset extends Error {}

export async function begin(file: NewFile, signal: AbortSignal): Promise<FileId> {
  const metadata = Object.entries({
    filename: file.name,
    width: file.width,
    height: file.height,
    blurhash: file.blurhash,
  }).flatMap(([name, value]) => (value === undefined ? [] : [`${name} ${base64(String(value))}`]));
  const headers = { "Upload-Length": String(file.size), "Upload-Metadata": metadata.join(",") };
  const answer = await request("api/v1/uploads", { method: "POST", headers, signal });
  return answer.headers.get("Location")?.split("/").at(-1) ?? "";
}

/** How much has arrived. */
export async function offsetOf(id: FileId, signal: AbortSignal): Promise<number> {
  const answer = await request(`api/v1/uploads/${id}`, { method: "HEAD", signal });
  return Number(answer.headers.get("Upload-Offset"));
}

/** Returns how much has arrived afterwards. */
export async function append(
  id: FileId,
  offset: number,
  part: Blob,
  signal: AbortSignal,
): Promise<number> {
  const headers = {
    "Upload-Offset": String(offset),
    "Content-Type": "application/offset+octet-stream",
  };
  const init = { method: "PATCH", headers, body: part, signal };
  const answer = await request(`api/v1/uploads/${id}`, init);
  return Number(answer.headers.get("Upload-Offset"));
}

export async function end(id: FileId): Promise<void> {
  const { signal } = new AbortController();
  await request(`api/v1/uploads/${id}`, { method: "DELETE", signal });
}

interface TusRequest extends RequestInit {
  headers?: Record<string, string>;
  signal: AbortSignal;
}

async function request(path: string, init: TusRequest): Promise<Response> {
  const answer = await answerInTime(path, init).catch((error: unknown) => {
    throw new RequestFailed("internal", String(error), !init.signal.aborted);
  });
  if (answer.ok) return answer;
  if (answer.status === 409) throw new OtherOffset();
  const failed = (await answer.json().catch(() => undefined)) as Partial<ErrorAnswer> | undefined;
  if (failed?.error !== undefined) throw failureOf(answer, failed.error);
  if (answer.status === 413) throw new PartTooLarge();
  // The answer to HEAD has no body.
  if (answer.status === 404) throw new RequestFailed("not_found", "the upload has expired", false);
  throw failureOf(answer);
}

async function answerInTime(path: string, init: TusRequest): Promise<Response> {
  const { signal } = init;
  const request = new AbortController();
  const abort = () => request.abort();
  const timer = setTimeout(abort, ANSWER_MS_MAX);
  signal.addEventListener("abort", abort);
  if (signal.aborted) abort();
  try {
    const headers = { ...VERSION, ...init.headers };
    return await fetch(path, { ...init, headers, cache: "no-store", signal: request.signal });
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
  }
}

/** `btoa` knows only Latin-1. */
function base64(text: string): string {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)));
}
