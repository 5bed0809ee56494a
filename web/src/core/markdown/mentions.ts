// Finds mentions in a text: `@name`, `@group`, `@room` and its likes, and `#room`.
//
// The full-width `＠` and `＃` of Japanese and Chinese keyboards count too. A name may contain `＠`.
// A name ends where readers see its end: at the end of a word, or anywhere in scripts without
// spaces. The longest matching name wins, and `@Renee` means Renée if no other user has that name
// without accents. Addresses contain no mentions. The state machine finds the people to notify by
// the same rules (features/mentions/parse.rs); the cases in tests/support/cases/text.json hold for both.

import type { RoomId, UserId } from "../../generated/api.ts";
import { foldForSearch, foldName } from "../text/fold.ts";
import { UNSPACED } from "../text/separators.ts";

/** Ids by folded name. */
export type NameIndex = ReadonlyMap<string, number | undefined>;

export interface Names {
  people: NameIndex;
  /** The user's rooms. */
  rooms: NameIndex;
  groups?: NameIndex;
  /** Knows other rooms and former names, and is asked first. `isPublic`: the name cannot mean a private room. */
  findRoom?(name: string, isPublic: boolean): { room: RoomId; name: string } | undefined;
}

export type Part =
  | { kind: "text"; text: string }
  /** `user` is undefined for `@room`, `@here` and their likes, and for a group. */
  | { kind: "person"; text: string; user: UserId | undefined; group?: number }
  /** `name`: the current one, if `findRoom` has found the room. */
  | { kind: "room"; text: string; room: RoomId; name?: string };

/** `@room` mentions all members of the room. */
const ROOM_MENTION = "room";

/** The words that call several members, but not in `@all-hands`. An older account with such a name wins. */
const KEYWORD = /^(room|channel|all|everyone|here)$/;

const ROOM_NAME = /^[\p{Alpha}\p{M}\d_-]+$/u;

/** The limit for names of rooms; names of people are shorter. */
const NAME_CHARS_MAX = 64;

/**
 * A web address, or a sign that begins a mention: not behind a character of an e-mail address, and
 * not within a path, but `@Ann/@Bob` are two.
 */
export const START =
  /(?::\/\/|\bwww\.)[!-~]*|(?<![\p{Lower}\p{Upper}\p{N}_\u0300-\u036f]|(?:^|\s)[^\s@＠]{0,99}\/)[@＠#＃](?!\s)/gu;

/** Where a name may end: not before a mark, in the name of a package or of an account elsewhere. */
const END = new RegExp(
  `(?<=\\S)(?![\\p{M}\u1160-\u11ff\uff9e\uff9f]|/[a-z\\d]|@[\\w-]+\\.\\w)(?:(?![\\p{Alpha}\\p{N}_])|(?<=${UNSPACED})|(?=${UNSPACED}))`,
  "gu",
);

/**
 * What no name contains. So each character of a text belongs to few candidates. The server puts U+2063
 * after a name that it has converted from an id (proto/src/names.rs).
 */
const STOP = { "@": /[\n\u2063]|(?<![\p{Lower}\p{Upper}\p{N}_])@/u, "#": /[\n@#\u2063]/ };

/** A name counts as it is written, and without its accents if it is the only one. */
export function indexNames(named: Iterable<{ id: number; name: string }>): NameIndex {
  const index = new Map<string, number | undefined>();
  for (const { id, name } of named) {
    const key = searchKey(name);
    index.set(key, index.has(key) ? undefined : id);
    index.set(foldName(name), id);
  }
  return index;
}

/** A name that several rooms share links to none of them. Followed by U+2063, it means the public room. */
export function indexRooms(rooms: readonly { id: number; name: string; kind: string }[]): NameIndex {
  const index = new Map<string, number | undefined>();
  for (const { id, name, kind } of rooms) {
    for (const key of [searchKey(name), foldName(name)]) index.set(key, index.has(key) ? undefined : id);
    if (kind === "public") index.set(`#${name}`, id);
  }
  return index;
}

/** No name begins with a line break. */
function searchKey(name: string): string {
  return `\n${foldForSearch(name)}`;
}

export function mentions(text: string, names: Names): Part[] {
  const parts: Part[] = [];
  let end = 0;
  for (const match of text.matchAll(START)) {
    if (match[0].length > 1 || match.index < end) continue;
    const found = nameAt(text, match.index, names);
    if (found === undefined) continue;
    if (match.index > end) parts.push({ kind: "text", text: text.slice(end, match.index) });
    parts.push(found);
    end = match.index + found.text.length;
  }
  if (end < text.length) parts.push({ kind: "text", text: text.slice(end) });
  return parts;
}

function nameAt(text: string, at: number, names: Names): Part | undefined {
  const is_person = /[@＠]/.test(text.charAt(at));
  const next = text.slice(at + 1, at + 1 + NAME_CHARS_MAX * 2);
  const stop = next.search(STOP[is_person ? "@" : "#"]);
  const rest = stop < 0 ? next : next.slice(0, stop);
  const index = is_person ? names.people : names.rooms;
  const ends: number[] = [];
  rest.replace(END, (_, end: number) => String(ends.unshift(end)));
  for (const end of ends) {
    const name = rest.slice(0, end);
    const shown = text.slice(at, at + 1 + end);
    const key = foldName(name);
    const exact = index.get(key);
    if (is_person && (exact === undefined || key === ROOM_MENTION)) {
      const several = { kind: "person", text: shown, user: undefined } as const;
      const group = names.groups?.get(key);
      if (KEYWORD.test(key) && !/^-[a-z]/.test(rest.slice(end))) return several;
      if (group !== undefined) return { ...several, group };
    }
    const isRoomId = !is_person && next[end] === "\u2063";
    // `#ops-eu` may be a room that the user cannot see, so `findRoom` gets only whole names.
    if (!is_person && ROOM_NAME.test(name) && !/^-[\p{Alpha}\d]/u.test(next.slice(end))) {
      const found = [...name].length <= NAME_CHARS_MAX && names.findRoom?.(name, isRoomId);
      if (found) return { kind: "room", text: shown, ...found };
    }
    const id = isRoomId ? index.get(`#${name}`) : (exact ?? index.get(searchKey(name)));
    if (id !== undefined)
      return is_person
        ? { kind: "person", text: shown, user: id }
        : { kind: "room", text: shown, room: id };
    // An ambiguous `#ops-eu` must not link to `#ops`.
    if (isRoomId || index.has(key)) break;
  }
  return undefined;
}
