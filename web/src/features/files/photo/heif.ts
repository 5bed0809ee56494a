// Removes the metadata of a HEIC or AVIF file (ISO/IEC 23008-12). It is overwritten in place, because the
// file finds its pictures by their offsets. The rotation is a property of the picture, not of Exif.

import { ascii, type Bytes, bytesOf, viewOf } from "./bytes.ts";

/** All other boxes are those of vendors, with videos and locations of their own. */
const NEEDED = ["ftyp", "meta", "moov", "mdat", "free"];
/** The offset of the TIFF header, and that header with an empty directory. */
const EMPTY_EXIF = bytesOf("\0\0\0\0MM\0*\0\0\0\x08\0\0\0\0\0\0");
const EMPTY_XMP = bytesOf('<x:xmpmeta xmlns:x="adobe:ns:meta/"/>');
const SPACE = 0x20;

interface Box {
  type: string;
  header: Bytes;
  content: Bytes;
}

export function stripHeif(original: Bytes): Bytes[] {
  const file = original.slice();
  for (const { type, header, content } of boxes(file)) {
    if (type === "meta") blankItems(file, boxes(content.subarray(4)));
    if (NEEDED.includes(type)) continue;
    header.set(bytesOf("free"), 4);
    content.fill(0);
  }
  return [file];
}

function blankItems(file: Bytes, meta: readonly Box[]): void {
  const find = (type: string) => meta.find((box) => box.type === type)?.content;
  const [infos, locations] = [find("iinf"), find("iloc")];
  if (infos === undefined || locations === undefined) return;
  const extents = extentsOfItems(locations, [file, find("idat")]);
  for (const { content } of boxes(infos.subarray(infos[0] === 0 ? 6 : 8))) {
    const id_bytes = content[0] === 3 ? 4 : 2;
    const parts = extents.get(reader(content, 4)(id_bytes)) ?? [];
    const type_and_names = ascii(content, 6 + id_bytes, 256);
    if (type_and_names.startsWith("Exif")) overwrite(parts, EMPTY_EXIF, 0);
    else if (/^mime.*rdf\+xml/s.test(type_and_names)) overwrite(parts, EMPTY_XMP, SPACE);
  }
}

function overwrite(parts: readonly Bytes[], beginning: Bytes, filler: number): void {
  for (const part of parts) part.fill(filler);
  parts[0]?.set(beginning.subarray(0, parts[0].length));
}

/** `sources`: what the offsets of an item refer to, by its construction method. */
function extentsOfItems(iloc: Bytes, sources: readonly (Bytes | undefined)[]): Map<number, Bytes[]> {
  const version = iloc[0] ?? 0;
  const read = reader(iloc, 4);
  const widths = read(2);
  const width = (index: number) => (widths >> (12 - 4 * index)) & 0xf;
  // Without lengths, a few bytes could announce billions of extents.
  if (width(1) === 0) throw new RangeError("the items have no lengths");
  const items = new Map<number, Bytes[]>();
  for (let left = read(version < 2 ? 2 : 4); left > 0; left -= 1) {
    const item = read(version < 2 ? 2 : 4);
    const source = sources[version === 0 ? 0 : read(2) & 0xf];
    const is_in_this_file = read(2) === 0;
    const base = read(width(2));
    const extents = Array.from({ length: read(2) }, () => {
      if (version > 0) read(width(3));
      const start = base + read(width(0));
      const end = start + read(width(1));
      return source?.subarray(start, end);
    });
    if (is_in_this_file) items.set(item, extents.filter((extent) => extent !== undefined));
  }
  return items;
}

function boxes(bytes: Bytes): Box[] {
  const found: Box[] = [];
  for (let at = 0; at + 8 <= bytes.length; ) {
    // 0: up to the end of the file; 1: the size follows the type.
    const size = reader(bytes, at)(4);
    const start = at + (size === 1 ? 16 : 8);
    const end = size === 0 ? bytes.length : at + (size === 1 ? reader(bytes, at + 8)(8) : size);
    if (end < start) throw new RangeError("a box is shorter than its header");
    found.push({ type: ascii(bytes, at + 4, 4), header: bytes.subarray(at, start), content: bytes.subarray(start, end) });
    at = end;
  }
  return found;
}

/** Reads big-endian numbers of any width, one after the other. */
function reader(bytes: Bytes, from: number): (width: number) => number {
  const view = viewOf(bytes);
  let at = from;
  return (width) => {
    let value = 0;
    for (const end = at + width; at < end; at += 1) value = value * 256 + view.getUint8(at);
    return value;
  };
}
