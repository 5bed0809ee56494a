// Decodes the beginning of a text file, in the encodings that Excel and Notepad write.
// Tests: test/features/files/text-start.test.ts

import { detect } from "jschardet";

/** The candidates: jschardet's names in lower case, with their names in `TextDecoder`. */
const ENCODINGS: Record<string, string> = {
  ascii: "utf-8",
  "utf-8": "utf-8",
  "utf-8-sig": "utf-8",
  "utf-16": "utf-16",
  "utf-16-le": "utf-16le",
  "utf-16-be": "utf-16be",
  "windows-1250": "windows-1250",
  "windows-1251": "windows-1251",
  "windows-1252": "windows-1252",
  "windows-1253": "windows-1253",
  "iso-8859-2": "iso-8859-2",
  "iso-8859-7": "iso-8859-7",
  gb18030: "gb18030",
  big5: "big5",
  cp932: "shift_jis",
  cp949: "euc-kr",
};

/** `isCut`: the file goes on, so `bytes` may end inside a character. Undefined if it is not text. */
export function textStart(bytes: Uint8Array, isCut: boolean): string | undefined {
  const { encoding } = detect(bytes, { detectEncodings: Object.keys(ENCODINGS) });
  // jschardet also names no encoding for a log with colours, which has no zero bytes.
  if (encoding === null && bytes.includes(0)) return undefined;
  const label = ENCODINGS[encoding?.toLowerCase() ?? "utf-8"];
  // Both byte order marks get the name `utf-16`, which `TextDecoder` reads as little-endian.
  const decoder = new TextDecoder(label === "utf-16" && bytes[0] === 0xfe ? "utf-16be" : label);
  // As a stream, the decoder waits for the rest of the last character.
  return decoder.decode(bytes, { stream: true }) + (isCut ? "" : decoder.decode());
}
