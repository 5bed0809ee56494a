// Removes the metadata of a JPEG file.

import { ascii, type Bytes, bytesOf, viewOf } from "./bytes.ts";
import { EXIF_PREFIX, orientationOnly } from "./exif.ts";

const END_OF_IMAGE = 0xd9;
const START_OF_SCAN = 0xda;
const APP0 = 0xe0;
const APP1 = 0xe1;
/** The application segments that say how to show the picture. */
const NEEDED = /^(JFIF\0|ICC_PROFILE|Adobe)/;

/** Also drops what follows the picture: phones add videos and more pictures there, each with its location. */
export function stripJpeg(bytes: Bytes): Bytes[] {
  const parts = [bytes.subarray(0, 2)];
  let at = nextMarker(bytes, 2);
  while (at + 4 <= bytes.length && bytes[at + 1] !== END_OF_IMAGE) {
    const marker = bytes[at + 1] ?? 0;
    const end = at + 2 + viewOf(bytes).getUint16(at + 2);
    const content = bytes.subarray(at + 4, end);
    const next = nextMarker(bytes, end);
    if (marker < APP0 || NEEDED.test(ascii(content, 0, 12)))
      parts.push(bytes.subarray(at, marker === START_OF_SCAN ? next : end));
    else if (marker === APP1 && ascii(content, 0, 4) === "Exif") parts.push(...exifSegment(content));
    at = next;
  }
  return [...parts, bytes.subarray(at, at + 2)];
}

/** Skips the data of a scan with its restart markers, and padding. */
function nextMarker(bytes: Bytes, from: number): number {
  for (let at = bytes.indexOf(0xff, from); at !== -1; at = bytes.indexOf(0xff, at + 1)) {
    const marker = bytes[at + 1] ?? 0;
    const is_restart = marker >= 0xd0 && marker <= 0xd7;
    if (marker !== 0 && marker !== 0xff && !is_restart) return at;
  }
  return bytes.length;
}

function exifSegment(exif: Bytes): Bytes[] {
  const tiff = orientationOnly(exif);
  if (tiff === undefined) return [];
  return [new Uint8Array([0xff, APP1, 0, 2 + EXIF_PREFIX.length + tiff.length]), bytesOf(EXIF_PREFIX), tiff];
}
