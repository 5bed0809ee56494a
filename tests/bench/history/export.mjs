// Five years of a team's messages, as Slack exports. Words and room sizes follow Zipf's law.

import { SlackExport } from "../../support/exports/slack.mjs";

export const ROOMS = 300;
const PEOPLE = 500;
const VOCABULARY = 100_000;
export const HISTORY_MS = 5 * 365 * 86_400_000;

/** The searchers, each with the number of its rooms. It is in the smallest ones. */
export const SEARCHERS = { member: ROOMS, contractor: 40, visitor: 3 };
/** Writes only in the first days. */
export const FORMER_COLLEAGUE = "veteran";
/** Is in one of 20,000 messages. */
export const RARE_WORD = "axolotl";

const ENGLISH = `the to and a i is it that for you of in we on this have be not with can but will are just if so
  was do at there what from as all get now should or my about up one think need when out no like would how they
  see some know time new yes also work here thanks good then still test today please issue deploy release`;
const EMOJI = ["+1", "eyes", "rocket", "tada", "pray"];

/** Numbers from 0 to below 1. @type {(seed: number) => () => number} */
function seeded(seed) {
  let state = Math.imul(seed + 1, 0x9e37_79b1);
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
}

/** The item at index n is about n times rarer than the first. @type {<T>(items: T[], random: () => number) => T} */
const byZipf = (items, random) => items[Math.floor(0.5 * (2 * items.length + 1) ** random() - 0.5)];

/** By falling frequency. */
export const WORDS = (() => {
  const [random, words] = [seeded(1), new Set(ENGLISH.split(/\s+/))];
  const letter = (letters) => letters[Math.floor(random() * letters.length)];
  const syllable = () =>
    letter("bcdfghklmnprsstv") + letter("aeeiou") + (random() < 0.4 ? letter("lnrst") : "");
  while (words.size < VOCABULARY)
    words.add(
      Array.from({ length: words.size < 2_000 ? 2 : 2 + Math.floor(3 * random()) }, syllable).join(""),
    );
  return [...words];
})();

/** @param {number} rank */
export const roomName = (rank) => `room-${String(rank).padStart(3, "0")}`;

/** @type {(slack: SlackExport, startMs: number) => {json: any, writers: any[], roots: any[]}[]} */
function addRooms(slack, startMs) {
  const people = Array.from({ length: PEOPLE }, (_, index) => slack.user(`person${index}`));
  const searchers = Object.entries(SEARCHERS).map(([name, rooms]) => ({
    user: slack.user(name, { is_restricted: rooms < ROOMS }),
    firstRoom: ROOMS - rooms,
  }));
  return Array.from({ length: ROOMS }, (_, rank) => {
    const length = Math.ceil(PEOPLE / (rank + 1) ** 0.7);
    const writers = Array.from({ length }, (_, index) => people[(37 * rank + index) % PEOPLE]);
    const members = [...writers, ...searchers.filter((one) => rank >= one.firstRoom).map((one) => one.user)];
    const fields = { created: Math.floor(startMs / 1_000) - 1 };
    return {
      json: slack[rank % 5 === 4 ? "group" : "channel"](roomName(rank), members, fields),
      writers,
      roots: [],
    };
  });
}

/** @type {(index: number, someone: () => any, random: () => number) => string} */
function textOf(index, someone, random) {
  const length = 2 + Math.floor(-11.5 * Math.log(1 - random()));
  const words = Array.from({ length }, () => byZipf(WORDS, random));
  const style = random();
  if (style < 0.08) words.unshift(`<@${someone().id}>`);
  else if (style < 0.14) words.push(`<https://git.example.org/${words[0]}/${words[1]}/pull/${index}>`);
  else if (style < 0.17) words.push(`\n\`\`\`${words[0]}_${words[1]} = parseConfig(${index});\`\`\``);
  if (index % 20_000 === 0) words.push(RARE_WORD);
  return words.join(" ");
}

/**
 * The messages from `first` to below `end`, of a history that has `messages` in all.
 * @type {(history: {messages: number, startMs: number}, first: number, end: number) => [string, string][]}
 */
export function exportPart({ messages, startMs }, first, end) {
  const [slack, random] = [new SlackExport("history"), seeded(first)];
  const rooms = addRooms(slack, startMs);
  const veteran = slack.user(FORMER_COLLEAGUE);
  const lists = [...slack.entries()];
  for (let index = first; index < end; index += 1) {
    const { json, writers, roots } = byZipf(rooms, random);
    const someone = () => writers[Math.floor(random() ** 2 * writers.length)];
    const author = index < 4_000 && index % 40 === 0 ? veteran : someone();
    const ts = ((startMs + (index * HISTORY_MS) / messages) / 1_000).toFixed(6);
    const message = slack.post(json, author, textOf(index, someone, random), { ts });
    const place = random();
    if (place < 0.25) message.thread_ts = roots.at(-1 - Math.floor(3 * random()));
    else if (place < 0.34) roots.push(ts);
    if (random() < 0.12) slack.react(message, byZipf(EMOJI, random), ...new Set([someone(), someone()]));
  }
  const day = new Date(startMs + (first * HISTORY_MS) / messages).toISOString().slice(0, 10);
  return [
    ...lists,
    ...rooms.map(({ json }) => [`${json.name}/${day}.json`, JSON.stringify(slack.history(json))]),
  ];
}
