import assert from "node:assert/strict";
import { test } from "node:test";
import { crc32 } from "node:zlib";

import { withoutDetails } from "../../../src/features/files/photo.ts";

const SECRET = "48.2082 N 16.3738 E";
const text = (value: string) => [...value].map((letter) => letter.charCodeAt(0));
const long = (value: number) => [24, 16, 8, 0].map((shift) => (value >> shift) & 0xff);

function segment(marker: number, content: number[]): number[] {
  const length = content.length + 2;
  return [0xff, marker, length >> 8, length & 0xff, ...content];
}

/** One entry of a TIFF directory in little-endian order, as phones write it. */
function exif(orientation: number): number[] {
  const tiff = [0x49, 0x49, 42, 0, 8, 0, 0, 0, 1, 0, 0x12, 0x01, 3, 0, 1, 0, 0, 0, orientation, 0, 0, 0, 0, 0, 0, 0];
  return [...text("Exif"), 0, 0, ...tiff, ...text(SECRET)];
}

const PICTURE = [...segment(0xdb, [1, 2, 3]), ...segment(0xda, [4]), 5, 6, 7, 0xff, 0xd9];

async function bytesOf(photo: Blob | undefined): Promise<number[]> {
  assert.ok(photo !== undefined, "something was removed");
  return [...new Uint8Array(await photo.arrayBuffer())];
}

test("removes place and camera from a JPEG, and keeps it turned", async () => {
  const profile = segment(0xe2, text("ICC_PROFILE"));
  const photo = [0xff, 0xd8, ...segment(0xe1, exif(6)), ...profile, ...segment(0xed, text(SECRET)), ...PICTURE];
  const clean = await bytesOf(await withoutDetails(new Blob([new Uint8Array(photo)])));
  assert.ok(!String.fromCharCode(...clean).includes(SECRET));
  const turned = clean.slice(0, clean.length - profile.length - PICTURE.length);
  assert.deepEqual(clean.slice(turned.length), [...profile, ...PICTURE]);
  // The value of the only entry.
  assert.deepEqual(turned.slice(-8), [0, 6, 0, 0, 0, 0, 0, 0]);
});

const strip = async (photo: number[]) => bytesOf(await withoutDetails(new Blob([new Uint8Array(photo)])));

test("removes what follows the picture of a JPEG, and what is between its scans", async () => {
  // With an escaped 0xff and a restart marker.
  const scan = [...segment(0xda, [4]), 5, 0xff, 0, 6, 0xff, 0xd3, 7];
  const second_picture = [0xff, 0xd8, ...segment(0xe1, exif(1)), ...PICTURE];
  const photo = [
    ...[0xff, 0xd8, 0xff, ...segment(0xe2, text("MPF\0")), ...segment(0xeb, text(SECRET)), ...scan],
    ...[...segment(0xfe, text(SECRET)), ...PICTURE, ...second_picture, ...text(`ftypmp42 ${SECRET}`)],
  ];
  assert.deepEqual(await strip(photo), [0xff, 0xd8, ...scan, ...PICTURE]);
});

/** What is left of `exif(6)`. */
const ROTATED = [...text("MM"), 0, 42, ...long(8), 0, 1, 1, 0x12, 0, 3, ...long(1), 0, 6, 0, 0, ...long(0)];
/** As large as a photo. */
const PIXELS = Buffer.alloc(5_000_000, 7);

type Bytes = number[] | Uint8Array;
const join = (...parts: Bytes[]) => Buffer.concat(parts.map((part) => new Uint8Array(part)));

async function assertStripped(photo: Bytes, expected: Buffer): Promise<void> {
  const clean = await withoutDetails(new Blob([new Uint8Array(photo)]));
  assert.ok(clean !== undefined, "something was removed");
  assert.ok(expected.equals(new Uint8Array(await clean.arrayBuffer())));
}

test("removes the metadata before and after the picture of a PNG, and keeps it turned", async () => {
  const chunk = (name: string, content: Bytes) => {
    const named = join(text(name), content);
    return join(long(content.length), named, long(crc32(named)));
  };
  const head = [0x89, ...text("PNG"), 13, 10, 26, 10, ...chunk("IHDR", [1, 2])];
  const [picture, end] = [chunk("IDAT", PIXELS), chunk("IEND", [])];
  const photo = join(head, chunk("eXIf", exif(6).slice(6)), picture, chunk("iTXt", text(SECRET)), end, text(SECRET));
  await assertStripped(photo, join(head, chunk("eXIf", ROTATED), picture, end));
});

test("removes the metadata after the picture of a WebP, and keeps it turned", async () => {
  const chunk = (name: string, content: Bytes) =>
    join(text(name), long(content.length).reverse(), content, content.length % 2 === 0 ? [] : [0]);
  const webp = (flags: number, metadata: Bytes) =>
    chunk("RIFF", join(text("WEBP"), chunk("VP8X", [flags, 0, 0, 0, 1, 0, 0, 1, 0, 0]), chunk("VP8 ", PIXELS), metadata));
  const xmp = chunk("XMP ", text(`${SECRET}.`));
  for (const [orientation, clean] of [[1, webp(0x10, [])], [6, webp(0x18, chunk("EXIF", ROTATED))]] as const)
    await assertStripped(webp(0x1c, [...chunk("EXIF", exif(orientation)), ...xmp]), clean);
});

function heic(metadata: number[]): number[] {
  const box = (type: string, ...content: number[][]) => [...long(8 + content.flat().length), ...text(type), ...content.flat()];
  const info = (item: number, type: string) => box("infe", [2, 0, 0, 0, 0, item, 0, 0], text(type));
  const location = (item: number, method: number, offset: number, length: number) =>
    [0, item, 0, method, 0, 0, 0, 1, ...long(offset), ...long(length)];
  const head = [...box("ftyp", text("heic")), ...box("mdat", text("PICTURE"), metadata)];
  const items = [location(1, 0, 20, 7), location(2, 0, 27, metadata.length), location(3, 1, 0, metadata.length)];
  const meta = box(
    "meta",
    long(0),
    box("iinf", long(0), [0, 3], info(1, "hvc1\0"), info(2, "Exif\0"), info(3, "mime\0application/rdf+xml\0")),
    box("iloc", [1, 0, 0, 0, 0x44, 0, 0, 3], ...items),
    box("idat", metadata),
  );
  return [...head, ...meta, ...box("mpvd", metadata)];
}

test("overwrites the metadata of a HEIC, and leaves the picture where it is", async () => {
  const photo = heic(exif(1));
  const clean = await strip(photo);
  assert.ok(!String.fromCharCode(...clean).includes(SECRET));
  assert.deepEqual([clean.length, clean.slice(0, 27)], [photo.length, photo.slice(0, 27)]);
  assert.equal(await withoutDetails(new Blob([new Uint8Array(clean)])), undefined);
});

test("comes to an end with any damaged byte", async () => {
  for (const photo of [heic(exif(1)), [0xff, 0xd8, ...segment(0xe1, exif(6)), ...PICTURE]])
    for (const value of [0, 1, 0xff])
      for (const at of photo.keys()) {
        const damaged = new Blob([new Uint8Array(photo).fill(value, at, at + 1)]);
        const result = await withoutDetails(damaged).catch((error: unknown) => error);
        assert.ok(result instanceof RangeError || ((result as Blob | undefined) ?? damaged).size <= damaged.size);
      }
});

test("leaves all other files as they are", async () => {
  for (const content of [[], [0xff], text("GIF89a"), [0xff, 0xd8, ...PICTURE], text("RIFF1234WAVE")])
    assert.equal(await withoutDetails(new Blob([new Uint8Array(content)])), undefined);
});
