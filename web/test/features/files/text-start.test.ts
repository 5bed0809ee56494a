// The preview of text files, in each encoding and cut at each byte.

import assert from "node:assert/strict";
import { test } from "node:test";

import { textStart } from "../../../src/features/files/text-start.ts";

/** Node decodes code pages but does not encode them, so this inverts its decoder. */
function inCodePage(text: string, encoding: string): Uint8Array {
  const decoder = new TextDecoder(encoding);
  const table = new Map<string, number[]>();
  const add = (bytes: number[]) =>
    table.set(decoder.decode(new Uint8Array(bytes), { stream: true }) + decoder.decode(), bytes);
  if (encoding === "shift_jis")
    for (let code = 0x8140; code < 0xeb00; code += 1) add([code >> 8, code & 0xff]);
  for (let byte = 0; byte < 256; byte += 1) add([byte]);
  return new Uint8Array(
    [...text].flatMap((letter) => table.get(letter) ?? assert.fail(`${encoding} lacks ${letter}`)),
  );
}

const TEXTS = {
  "windows-1252": [
    "Name;Größe\r\nMüller;180\r\n",
    "café",
    "Genève",
    "It’s “12 €” – d’accord",
    "Año;São João;informações\r\n",
    "20 °C; 5 m²; £3",
    "id;à\r\n1;2\r\n",
  ],
  "windows-1251": [
    "Имя;Город\r\nИван;Москва\r\n",
    "привет",
    "ИТОГО;12",
    "id,name\r\n1,Пётр\r\n",
    "Київ і Львів",
  ],
  shift_jis: [
    "名前,住所\r\n山田,東京\r\n",
    "こんにちは",
    "id,name\r\n1,田中\r\n",
    "ﾔﾏﾀﾞ ﾀﾛｳ,山田太郎",
    "Excelで開く",
  ],
};

const UNICODE = {
  "UTF-8": (text: string) => Buffer.from(text),
  "UTF-16LE": (text: string) => Buffer.from(text, "utf16le"),
  "UTF-16BE": (text: string) => Buffer.from(text, "utf16le").swap16(),
};

for (const [encoding, texts] of Object.entries(TEXTS)) {
  test(`decodes short and long texts in ${encoding}`, () => {
    for (const text of [...texts, ...texts.map((one) => `${one}\r\n`.repeat(100))])
      assert.equal(textStart(inCodePage(text, encoding), false), text);
  });
}

for (const [name, encode] of Object.entries(UNICODE)) {
  test(`decodes ${name} with and without a mark`, () => {
    for (const text of [...Object.values(TEXTS).flat(), "🎉"].map((one) => `${one}\r\n`))
      for (const mark of ["", "\ufeff"]) assert.equal(textStart(encode(mark + text), false), text);
  });
}

test("ends before a character that is cut in two", () => {
  const text = "名前,住所\r\n山田,東京です\r\n".repeat(3);
  const samples = Object.values(UNICODE).map((encode) => [`${text}🎉`, encode(`${text}🎉`)] as const);
  for (const [whole, bytes] of [...samples, [text, inCodePage(text, "shift_jis")] as const]) {
    for (let length = bytes.length - 20; length < bytes.length; length += 1) {
      const start = textStart(bytes.subarray(0, length), true) ?? "";
      assert.ok(start.length > 20 && whole.startsWith(start), start);
    }
  }
});

test("keeps a log in UTF-8 that has one damaged byte, or colours", () => {
  const line = "\x1b[1mGröße\x1b[0m\n";
  assert.equal(
    textStart(Buffer.from([...Buffer.from(line.repeat(9)), 0xff]), false),
    `${line.repeat(9)}\ufffd`,
  );
});

test("does not take a stray zero byte for UTF-16", () => {
  assert.equal(textStart(Buffer.from("Name\nMü\0ller\n"), false), "Name\nMü\0ller\n");
});

test("refuses bytes that are not text", () => {
  const bytes = Uint8Array.from({ length: 1000 }, (_, at) => (at * at + (at >> 1)) % 256);
  assert.equal(textStart(bytes, true), undefined);
  assert.equal(textStart(new Uint8Array(100), false), undefined);
  assert.equal(textStart(new Uint8Array(), false), "");
});
