// Photos with metadata at random places: it is removed, the picture is kept, and damage ends in an error.

import assert from "node:assert/strict";
import test from "node:test";
import { crc32 } from "node:zlib";

import fc from "fast-check";

import { withoutDetails } from "../../../src/features/files/photo.ts";
import "../../fakes/seed.ts";

const SECRET = "48.2082 N 16.3738 E";
const RUNS = { numRuns: 200 };

const text = (value: string) => [...value].map((letter) => letter.charCodeAt(0));
const short = (value: number) => [value >> 8, value & 0xff];
const long = (value: number) => [24, 16, 8, 0].map((shift) => (value >> shift) & 0xff);

/** A part of a file, and what must be left of it. */
interface Part {
  original: number[];
  clean: number[];
}

const kept = (original: number[]): Part => ({ original, clean: original });
const removed = (original: number[]): Part => ({ original, clean: [] });

function joined(parts: readonly Part[]): Part {
  return { original: parts.flatMap((part) => part.original), clean: parts.flatMap((part) => part.clean) };
}

const bytes = fc.array(fc.nat({ max: 0xff }), { maxLength: 9 });
const secret = bytes.map((more) => [...text(SECRET), ...more]);

/** A TIFF structure with the orientation behind `others` entries. */
function tiff(orientation: number, isLittle: boolean, others: number): number[] {
  const ordered = (number: number[]) => (isLittle ? number.toReversed() : number);
  const entry = (tag: number, value: number) => [short(tag), short(3), long(1), short(value), short(0)];
  const entries = [...Array.from({ length: others }, () => entry(0x010f, 7)), entry(0x0112, orientation)];
  const numbers = [short(42), long(8), short(entries.length), ...entries.flat(), long(0)];
  return [...text(isLittle ? "II" : "MM"), ...numbers.flatMap(ordered)];
}

/** Of Exif, only a rotation is left. `wrap`: makes the part of a file from it. */
function exif(wrap: (content: number[]) => number[]): fc.Arbitrary<Part> {
  return fc
    .tuple(fc.nat({ max: 9 }), fc.boolean(), fc.nat({ max: 3 }), secret)
    .map(([orientation, isLittle, others, place]) => ({
      original: wrap([...tiff(orientation, isLittle, others), ...place]),
      clean: orientation >= 2 && orientation <= 8 ? wrap(tiff(orientation, false, 0)) : [],
    }));
}

function parts(...kinds: fc.Arbitrary<Part>[]): fc.Arbitrary<Part> {
  return fc.array(fc.oneof(...kinds), { minLength: 1, maxLength: 6 }).map(joined);
}

const segment = (marker: number, content: number[]) => [
  0xff,
  marker,
  ...short(content.length + 2),
  ...content,
];
const escaped = (scan: number[]) => scan.flatMap((byte) => (byte === 0xff ? [0xff, 0] : [byte]));
const segments = parts(
  exif((content) => segment(0xe1, [...text("Exif\0\0"), ...content])),
  fc.tuple(fc.constantFrom(0xe1, 0xe2, 0xed, 0xfe), secret).map((one) => removed(segment(...one))),
  fc.tuple(fc.constantFrom(0xc0, 0xc4, 0xdb), bytes).map((one) => kept(segment(...one))),
  bytes.map((profile) => kept(segment(0xe2, [...text("ICC_PROFILE"), ...profile]))),
  bytes.map((scan) => kept([...segment(0xda, [1]), ...escaped([...scan, 0xff]), 0xff, 0xd0, 2])),
);
const jpeg = fc
  .tuple(segments, secret)
  .map(([all, after]) => joined([kept([0xff, 0xd8]), all, kept([0xff, 0xd9]), removed(after)]));

function pngChunk(name: string, content: number[]): number[] {
  const named = [...text(name), ...content];
  return [...long(content.length), ...named, ...long(crc32(new Uint8Array(named)))];
}
const pngChunks = parts(
  exif((content) => pngChunk("eXIf", content)),
  fc.tuple(fc.constantFrom("tEXt", "iTXt", "zTXt", "caBX"), secret).map((one) => removed(pngChunk(...one))),
  fc.tuple(fc.constantFrom("IHDR", "iCCP", "IDAT"), bytes).map((one) => kept(pngChunk(...one))),
);
const png = fc
  .tuple(pngChunks, secret)
  .map(([all, after]) =>
    joined([kept(text("\x89PNG\r\n\x1a\n")), all, kept(pngChunk("IEND", [])), removed(after)]),
  );

function riffChunk(name: string, content: number[]): number[] {
  return [
    ...text(name),
    ...long(content.length).reverse(),
    ...content,
    ...(content.length % 2 === 0 ? [] : [0]),
  ];
}
const webp = parts(
  exif((content) => riffChunk("EXIF", content)),
  fc.tuple(fc.constantFrom("XMP ", "C2PA"), secret).map((one) => removed(riffChunk(...one))),
  fc.tuple(fc.constantFrom("ICCP", "ALPH", "VP8 "), bytes).map((one) => kept(riffChunk(...one))),
).map(({ original, clean }): Part => {
  const file = (flags: number, chunks: number[]) =>
    riffChunk("RIFF", [...text("WEBP"), ...riffChunk("VP8X", [flags, 0, 0, 0, 1, 0, 0, 1, 0, 0]), ...chunks]);
  const hasExif = Buffer.from(clean).includes("EXIF");
  return { original: file(0x1c, original), clean: file(hasExif ? 0x18 : 0x10, clean) };
});

const box = (type: string, content: number[]) => [...long(8 + content.length), ...text(type), ...content];
const HEIF_HEAD = box("ftyp", text("heic"));
const heifItem = fc.oneof(
  fc.record({ type: fc.constant("hvc1\0"), content: bytes }),
  fc.record({ type: fc.constantFrom("Exif\0", "mime\0application/rdf+xml\0"), content: secret }),
);

/** `pictures`: where their content is. Offsets count from the file or from a base, in any version of `iloc`. */
const heif = fc
  .tuple(fc.array(heifItem, { minLength: 1, maxLength: 4 }), fc.nat({ max: 2 }), fc.nat({ max: 20 }), secret)
  .map(([items, version, base, vendor]) => {
    const id = version < 2 ? short : long;
    const pictures: { at: number; content: number[] }[] = [];
    let at = HEIF_HEAD.length + 8;
    const locations = items.flatMap(({ type, content }, item) => {
      if (type === "hvc1\0") pictures.push({ at, content });
      const extent = [...long(at - base), ...long(content.length)];
      at += content.length;
      return [...id(item), ...(version > 0 ? [0, 0] : []), 0, 0, ...long(base), 0, 1, ...extent];
    });
    const infos = items.flatMap(({ type }, item) =>
      box("infe", [2, 0, 0, 0, ...short(item), 0, 0, ...text(type)]),
    );
    const iinf = box("iinf", [...long(0), ...short(items.length), ...infos]);
    const iloc = box("iloc", [version, 0, 0, 0, 0x44, 0x40, ...id(items.length), ...locations]);
    const data = items.flatMap((item) => item.content);
    const meta = box("meta", [...long(0), ...iinf, ...iloc]);
    return { original: [...HEIF_HEAD, ...box("mdat", data), ...meta, ...box("mpvd", vendor)], pictures };
  });

/** The file as it is uploaded. */
async function uploaded(photo: number[]): Promise<Buffer> {
  const original = new Blob([new Uint8Array(photo)]);
  return Buffer.from(await ((await withoutDetails(original)) ?? original).arrayBuffer());
}

for (const [name, photos] of Object.entries({ JPEG: jpeg, PNG: png, WebP: webp })) {
  test(`property: leaves only the picture and its rotation of a ${name}`, async () => {
    const check = async ({ original, clean }: Part, cut: number) => {
      assert.deepEqual(await uploaded(original), Buffer.from(clean));
      assert.deepEqual(await uploaded(clean), Buffer.from(clean));
      // The first 30 bytes are the header of a WebP, without which it is an error.
      const beginning = await uploaded(original.slice(0, 30 + (cut % original.length)));
      assert.ok(!beginning.includes(SECRET), "in a file that is cut off");
    };
    await fc.assert(fc.asyncProperty(photos, fc.nat(), check), RUNS);
  });
}

test("property: overwrites the metadata of a HEIC, and moves no picture", async () => {
  const property = fc.asyncProperty(heif, async ({ original, pictures }) => {
    const clean = await uploaded(original);
    assert.ok(!clean.includes(SECRET));
    assert.equal(clean.length, original.length);
    for (const { at, content } of pictures)
      assert.deepEqual([...clean.subarray(at, at + content.length)], content);
  });
  await fc.assert(property, RUNS);
});

test("property: cleans or rejects a photo with damaged bytes", async () => {
  const damage = fc.array(fc.tuple(fc.nat(), fc.constantFrom(0, 1, 0x7f, 0xff)), {
    minLength: 1,
    maxLength: 4,
  });
  const property = fc.asyncProperty(
    fc.oneof(jpeg, png, webp, heif),
    damage,
    async ({ original }, changes) => {
      const damaged = [...original];
      for (const [at, byte] of changes) damaged[at % damaged.length] = byte;
      const result = await uploaded(damaged).catch((error: unknown) => error);
      assert.ok(
        result instanceof RangeError || (result instanceof Buffer && result.length <= damaged.length),
      );
    },
  );
  await fc.assert(property, { numRuns: 400 });
});
