// The only part of Exif that a photo keeps: cameras store a portrait on its side, and note the rotation.

import { ascii, type Bytes, viewOf } from "./bytes.ts";

export const EXIF_PREFIX = "Exif\0\0";
const ORIENTATION_TAG = 0x0112;
const ENTRY_BYTES = 12;

/** A TIFF structure with the orientation of `exif` alone; `undefined` for an upright picture. */
export function orientationOnly(exif: Bytes): Bytes | undefined {
  const has_prefix = ascii(exif, 0, EXIF_PREFIX.length) === EXIF_PREFIX;
  const orientation = orientationOf(viewOf(exif.subarray(has_prefix ? EXIF_PREFIX.length : 0)));
  if (orientation < 2 || orientation > 8) return undefined;
  // prettier-ignore
  return new Uint8Array([
    0x4d, 0x4d, 0, 42, 0, 0, 0, 8, // big-endian, and where the directory begins
    0, 1, 0x01, 0x12, 0, 3, 0, 0, 0, 1, 0, orientation, 0, 0, // its only entry
    0, 0, 0, 0, // no further directory
  ]);
}

function orientationOf(tiff: DataView): number {
  if (tiff.byteLength < 8) return 1;
  const is_little = tiff.getUint16(0) === 0x4949;
  const directory = tiff.getUint32(4, is_little);
  if (directory + 2 > tiff.byteLength) return 1;
  const end = Math.min(directory + 2 + tiff.getUint16(directory, is_little) * ENTRY_BYTES, tiff.byteLength);
  for (let at = directory + 2; at + ENTRY_BYTES <= end; at += ENTRY_BYTES)
    if (tiff.getUint16(at, is_little) === ORIENTATION_TAG) return tiff.getUint16(at + 8, is_little);
  return 1;
}
