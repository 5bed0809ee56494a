// Decodes the beginning of a text file, in the encodings that Excel and Notepad write.
// Tests: test/features/files/text-start.test.ts

import { analyse } from "chardet";

/**
 * The code pages, each with what its texts hardly contain but the others produce when they are misread
 * as it. The statistics of chardet need some sentences, which a short table of names does not have.
 */
const CODE_PAGES = [
  { encoding: "windows-1252", unlikely: /[¡-ÿ](?=[¡-ÿ]{2})|[\x80-\x9fƒ‚ˆ˜†‡‰‹]|[ŠŒŽšœžŸ](?![A-Za-z])/gu },
  {
    encoding: "windows-1251",
    unlikely: /[a-z]\p{sc=Cyrillic}|\p{sc=Cyrillic}[a-z]|[\x80-\x9fЂЃѓђЉљЊњЌќЋћЏџ‚†‡‰‹]/giu,
  },
  {
    encoding: "shift_jis",
    unlikely: /[a-z]\p{sc=Han}|\p{sc=Han}[a-z]|[\ufffd\ue000-\uf8ff]|(?<![｡-ﾟ])[｡-ﾟ](?![｡-ﾟ])/gu,
  },
];

/** Above this share of control characters and undecodable bytes, a file is not text. */
const UNREADABLE_SHARE_MAX = 0.05;

/** `isCut`: the file goes on, so `bytes` may end inside a character. Undefined if it is not text. */
export function textStart(bytes: Uint8Array, isCut: boolean): string | undefined {
  const decode = (encoding: string) => {
    const decoder = new TextDecoder(encoding);
    // As a stream, the decoder waits for the rest of the last character.
    return decoder.decode(bytes, { stream: true }) + (isCut ? "" : decoder.decode());
  };
  const utf8 = decode("utf-8");
  if (isUtf8(utf8, bytes) && isReadable(utf8)) return utf8;
  const text = decode(utf16(bytes) ?? codePage(bytes, decode));
  return isReadable(text) ? text : undefined;
}

/** The escape character begins the colours of a log. */
function isReadable(text: string): boolean {
  const unreadable = count(text.replaceAll("\x1b", ""), /[^\P{Cc}\s]|\ufffd/gu);
  return unreadable <= Math.max(1, text.length * UNREADABLE_SHARE_MAX);
}

function utf16(bytes: Uint8Array): string | undefined {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "utf-16le";
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return "utf-16be";
  // Without a mark: the high bytes of digits, line ends and European letters are below 7, and no other
  // encoding uses those for text. They are all at even or all at odd places.
  const low = (side: number) => bytes.filter((byte, at) => at % 2 === side && byte < 7).length;
  const [even, odd] = [low(0), low(1)];
  if (Math.max(even, odd) <= Math.max(2 * Math.min(even, odd), bytes.length / 100)) return undefined;
  return odd > even ? "utf-16le" : "utf-16be";
}

/** One damaged character in a log does not turn all its other characters into a code page. */
function isUtf8(text: string, bytes: Uint8Array): boolean {
  const hasMark = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf;
  return hasMark || count(text, /\ufffd/g) * 10 <= count(text, /\P{ASCII}/gu);
}

function codePage(bytes: Uint8Array, decode: (encoding: string) => string): string {
  const matches = analyse(bytes);
  const confidenceOf = (encoding: string) =>
    // chardet calls Windows-1252 by the name of its subset unless the text has a character beyond it.
    matches.find(({ name }) => name.toLowerCase().replace("iso-8859-1", "windows-1252") === encoding)
      ?.confidence ?? 0;
  const ranked = CODE_PAGES.map(({ encoding, unlikely }) => ({
    encoding,
    faults: count(decode(encoding), unlikely),
    confidence: confidenceOf(encoding),
  })).sort((a, b) => a.faults - b.faults || b.confidence - a.confidence);
  return ranked[0]?.encoding ?? "windows-1252";
}

function count(text: string, pattern: RegExp): number {
  return text.match(pattern)?.length ?? 0;
}
