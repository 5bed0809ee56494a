// Removes the metadata of a WebP file.

import { ascii, type Bytes, bytesOf, viewOf } from "./bytes.ts";
import { orientationOnly } from "./exif.ts";

/** The header of the file, and the chunk `VP8X` that announces the others. */
const HEAD_BYTES = 30;
const FLAGS_AT = 20;
const HAS_EXIF = 0x08;
const HAS_XMP = 0x04;

export function stripWebp(bytes: Bytes): Bytes[] {
  // The simple format has no metadata.
  if (ascii(bytes, 12, 4) !== "VP8X") return [bytes];
  const head = bytes.slice(0, HEAD_BYTES);
  const parts = [head];
  let flags = viewOf(head).getUint8(FLAGS_AT) & ~(HAS_EXIF | HAS_XMP);
  for (let at = HEAD_BYTES; at + 8 <= bytes.length; ) {
    const length = viewOf(bytes).getUint32(at + 4, true);
    const chunk = bytes.subarray(at, at + 8 + length + (length % 2));
    const name = ascii(chunk, 0, 4);
    const tiff = name === "EXIF" ? orientationOnly(chunk.subarray(8)) : undefined;
    if (tiff !== undefined) {
      parts.push(new Uint8Array([...bytesOf(name), tiff.length, 0, 0, 0, ...tiff]));
      flags |= HAS_EXIF;
    } else if (!["EXIF", "XMP ", "C2PA"].includes(name)) parts.push(chunk);
    at += chunk.length;
  }
  head[FLAGS_AT] = flags;
  viewOf(head).setUint32(4, parts.reduce((sum, part) => sum + part.length, 0) - 8, true);
  return parts;
}
