// Removes the metadata of a PNG file.

import { ascii, type Bytes, bytesOf, viewOf } from "./bytes.ts";
import { orientationOnly } from "./exif.ts";

/** `caBX` has content credentials, which may name the location. */
const METADATA = ["tEXt", "iTXt", "zTXt", "tIME", "caBX"];
/** Length, name and checksum. */
const FRAME_BYTES = 12;

/** Also drops what follows the last chunk, where some programs leave what was cropped away. */
export function stripPng(bytes: Bytes): Bytes[] {
  const parts = [bytes.subarray(0, 8)];
  for (let at = 8, name = ""; at + FRAME_BYTES <= bytes.length && name !== "IEND"; ) {
    const chunk = bytes.subarray(at, at + FRAME_BYTES + viewOf(bytes).getUint32(at));
    name = ascii(chunk, 4, 4);
    if (name === "eXIf") parts.push(...exifChunk(chunk.subarray(8, -4)));
    else if (!METADATA.includes(name)) parts.push(chunk);
    at += chunk.length;
  }
  return parts;
}

function exifChunk(exif: Bytes): Bytes[] {
  const tiff = orientationOnly(exif);
  if (tiff === undefined) return [];
  const chunk = new Uint8Array([0, 0, 0, tiff.length, ...bytesOf("eXIf"), ...tiff, 0, 0, 0, 0]);
  viewOf(chunk).setUint32(chunk.length - 4, crc32(chunk.subarray(4, -4)));
  return [chunk];
}

function crc32(bytes: Bytes): number {
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc >>> 0;
}
