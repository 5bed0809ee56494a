// Removes the metadata of photos: where and when they were taken, and with which camera. The picture is
// not encoded again. Tests: test/features/files/photo.test.ts

import { ascii } from "./photo/bytes.ts";
import { stripHeif } from "./photo/heif.ts";
import { stripJpeg } from "./photo/jpeg.ts";
import { stripPng } from "./photo/png.ts";
import { stripWebp } from "./photo/webp.ts";

/** By content: Windows gives a HEIC file no type, and a name may have the wrong extension. */
const FORMATS = [
  [/^\xff\xd8\xff/, stripJpeg],
  [/^\x89PNG/, stripPng],
  [/^RIFF....WEBP/s, stripWebp],
  [/^....ftyp(hei[cxms]|hev[cx]|m[is]f1|avi[fs])/s, stripHeif],
] as const;

/** `undefined`: there is nothing to remove. Rejects if the file is too damaged to find its metadata. */
export async function withoutDetails(photo: Blob): Promise<Blob | undefined> {
  const signature = ascii(new Uint8Array(await photo.slice(0, 12).arrayBuffer()), 0, 12);
  const strip = FORMATS.find(([pattern]) => pattern.test(signature))?.[1];
  if (strip === undefined) return undefined;
  // All of it, because metadata may follow the picture.
  const original = new Uint8Array(await photo.arrayBuffer());
  const parts = strip(original);
  return isSame(parts, original) ? undefined : new Blob(parts, { type: photo.type });
}

function isSame(parts: readonly Uint8Array[], original: Uint8Array): boolean {
  if (parts.reduce((sum, part) => sum + part.length, 0) !== original.length) return false;
  let at = 0;
  return parts.every((part) => part.every((byte) => byte === original[at++]));
}
