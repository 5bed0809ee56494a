// Makes pictures for tests, and reads what a picture on the page shows.

import { expect } from "../../support/expect.mjs";

/** A file for an input, with one vertical stripe per colour. */
export async function stripes({ page }, name, colours, { width = 300, height = 100 } = {}) {
  const mimeType = name.endsWith(".jpg") ? "image/jpeg" : "image/png";
  const base64 = await page.evaluate(
    ([all, size, type]) => {
      const canvas = Object.assign(document.createElement("canvas"), size);
      const context = canvas.getContext("2d");
      for (const [index, colour] of all.entries()) {
        context.fillStyle = colour;
        context.fillRect((index * size.width) / all.length, 0, size.width, size.height);
      }
      return canvas.toDataURL(type).split(",")[1];
    },
    [colours, { width, height }, mimeType],
  );
  return { name, mimeType, buffer: Buffer.from(base64, "base64") };
}

/** Directories of TIFF and EXIF: each entry is a tag and one 16-bit number. */
function tiffHead(entries) {
  const head = Buffer.alloc(14 + 12 * entries.length);
  head.write("II*\0\x08\0\0\0", "latin1");
  head.writeUInt16LE(entries.length, 8);
  for (const [index, [tag, value]] of entries.entries())
    for (const [at, number] of [tag, 3, 1, 0, value].entries())
      head.writeUInt16LE(number, 10 + 12 * index + 2 * at);
  return head;
}

/** The same JPEG with the note of a camera that was held upright: its left edge is the top. */
export function upright(jpeg) {
  const exif = Buffer.concat([Buffer.from("Exif\0\0"), tiffHead([[0x112, 6]])]);
  const start = Buffer.from([0xff, 0xd8, 0xff, 0xe1, 0, exif.length + 2]);
  return { ...jpeg, buffer: Buffer.concat([start, exif, jpeg.buffer.subarray(2)]) };
}

/** A red square of 8 × 8 pixels. */
export function redTiff(name) {
  const pixels = Buffer.alloc(8 * 8 * 3, Buffer.from([255, 0, 0]));
  const tags = { 256: 8, 257: 8, 258: 8, 259: 1, 262: 2, 273: 122, 277: 3, 278: 8, 279: pixels.length };
  const head = tiffHead(Object.entries(tags).map(([tag, value]) => [Number(tag), value]));
  return { name, mimeType: "image/tiff", buffer: Buffer.concat([head, pixels]) };
}

/** Waits until an `img` or a `canvas` shows these of red, lime and blue near its top and near its bottom. */
export function expectColours(locator, top, bottom = top) {
  const read = (source) => {
    const canvas = Object.assign(document.createElement("canvas"), { width: 10, height: 10 });
    const context = canvas.getContext("2d");
    if (source.naturalWidth !== 0) context.drawImage(source, 0, 0, 10, 10);
    return [1, 8].map((y) => {
      const strongest = context.getImageData(5, y, 1, 1).data.findIndex((value) => value > 200);
      return ["red", "lime", "blue"][strongest];
    });
  };
  return expect.poll(() => locator.evaluate(read)).toEqual([top, bottom]);
}
