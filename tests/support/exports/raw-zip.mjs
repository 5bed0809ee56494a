// Writes ZIPs that a library refuses to write: names in other encodings, paths that leave the archive, and
// headers that lie.

import { crc32, deflateRawSync } from "node:zlib";

/**
 * A `name` of bytes is not marked as UTF-8. `mode` is that of Unix, and `extra` the extra field. `packed`,
 * `size` and `crc` replace what follows from `content`.
 * @typedef {{name: string | Buffer, content?: string | Buffer, mode?: number, extra?: Buffer, flags?: number,
 *   packed?: Buffer, size?: number, crc?: number}} RawEntry
 */

const UTF8 = 0x800;
const DEFLATE = 8;
const UNIX = 3 << 8;
const VERSION = 20;
/** 1 January 1980. */
const DATE = 0x21;

/** Numbers of 16 and of 32 bits. @type {(...numbers: number[]) => Buffer} */
const shorts = (...numbers) => Buffer.from(numbers.flatMap((number) => [number & 0xff, number >>> 8]));
const longs = (...numbers) => shorts(...numbers.flatMap((number) => [number & 0xffff, number >>> 16]));

/** @type {(entries: RawEntry[]) => Buffer} */
export function rawZip(entries) {
  const files = [];
  const directory = [];
  let offset = 0;
  for (const entry of entries) {
    const [name, content] = [Buffer.from(entry.name), Buffer.from(entry.content ?? "")];
    const { packed = deflateRawSync(content), size = content.length, crc = crc32(content) } = entry;
    const { flags = typeof entry.name === "string" ? UTF8 : 0, mode, extra = Buffer.alloc(0) } = entry;
    const header = Buffer.concat([
      shorts(VERSION, flags, DEFLATE, 0, DATE),
      longs(crc, packed.length, size),
      shorts(name.length, extra.length),
    ]);
    const place = [shorts(0, 0, 0), longs((mode ?? 0) << 16, offset)];
    directory.push(longs(0x02014b50), shorts(VERSION | (mode ? UNIX : 0)), header, ...place, name, extra);
    files.push(Buffer.concat([longs(0x04034b50), header, name, extra, packed]));
    offset += files.at(-1).length;
  }
  const listing = Buffer.concat(directory);
  const end = [
    longs(0x06054b50),
    shorts(0, 0, entries.length, entries.length),
    longs(listing.length, offset),
    shorts(0),
  ];
  return Buffer.concat([...files, listing, ...end]);
}

/** The extra field by which Info-ZIP gives the real name beside one in a code page. @type {(bytes: Buffer, name: string) => Buffer} */
export function unicodePath(bytes, name) {
  const field = Buffer.concat([Buffer.of(1), longs(crc32(bytes)), Buffer.from(name)]);
  return Buffer.concat([shorts(0x7075, field.length), field]);
}

/** @type {(entries: import("./archive.mjs").Entries) => RawEntry[]} */
export const rawEntries = (entries) => [...entries].map(([name, content]) => ({ name, content }));
