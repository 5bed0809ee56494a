// The bytes of files and pictures in exports. The same arguments give the same bytes.

import { createHash } from "node:crypto";
import { crc32, deflateSync } from "node:zlib";

const COLOURS = { red: [255, 0, 0], lime: [0, 255, 0], blue: [0, 0, 255] };

/** Bytes that do not compress. @type {(seed: string, size: number) => Buffer} */
export const noise = (seed, size) => createHash("shake256", { outputLength: size }).update(seed).digest();

/** A file that begins as a PDF does. @type {(seed: string, size?: number) => Buffer} */
export const pdf = (seed, size = 2_000) => Buffer.concat([Buffer.from("%PDF-1.4\n"), noise(seed, size - 9)]);

/** @type {(type: string, data: Buffer) => Buffer} */
function chunk(type, data) {
  const bytes = Buffer.alloc(data.length + 12);
  bytes.writeUInt32BE(data.length);
  bytes.write(type, 4);
  data.copy(bytes, 8);
  bytes.writeUInt32BE(crc32(bytes.subarray(4, -4)), data.length + 8);
  return bytes;
}

/** A picture of one colour. @type {(colour: keyof COLOURS, width?: number, height?: number, location?: string) => Buffer} */
export function png(colour, width = 64, height = width, location = "") {
  const header = Buffer.from([0, 0, 0, 0, 0, 0, 0, 0, 8, 2, 0, 0, 0]);
  header.writeUInt32BE(width);
  header.writeUInt32BE(height, 4);
  const row = Buffer.concat([Buffer.of(0), Buffer.alloc(3 * width, Buffer.from(COLOURS[colour]))]);
  return Buffer.concat([
    Buffer.from("\x89PNG\r\n\x1a\n", "latin1"),
    chunk("IHDR", header),
    ...(location ? [chunk("tEXt", Buffer.from(`Location\0${location}`))] : []),
    chunk("IDAT", deflateSync(Buffer.alloc(height * row.length, row))),
    chunk("IEND", Buffer.alloc(0)),
  ]);
}
