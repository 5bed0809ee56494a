// Slack exports of any size, which are made while they are written. Of ten messages two are replies and one has
// two reactions; one in fifty is edited.

import { noise } from "./contents.mjs";
import { dayFile, SlackExport, START, ts } from "./slack.mjs";

/**
 * `fileEvery`: one of so many messages has a file. `name`: the workspace, which also begins the
 * names of its people and rooms.
 * @typedef {{messages: number, rooms?: number, people?: number, fileEvery?: number, name?: string}} Size
 * @typedef {{entries: import("./archive.mjs").Entries, counts: Record<string, number>}} Large
 */

const WORDS =
  `the a we at to for is are will can not today tomorrow berth crane pilot tide ferry cargo rope deck
  anchor harbour weather wind north south late early ready check load move wait call plan paint fuel crew dock
  bridge signal engine chart depth quay tug barge lock gate permit`.split(/\s+/);
const DAY = 86_400;
/** The messages of a room on one day. It is a multiple of ten, so no thread crosses the end of a day. */
const PER_DAY = 200;
const FILE_BYTES = 20_000;

/** @type {(size: Size) => Required<Size>} */
const withDefaults = (size) => ({ rooms: 10, people: 50, fileEvery: Infinity, name: "fleet", ...size });

/** @type {(size: Required<Size>, room: number) => number} */
const lengthOf = ({ messages, rooms }, room) =>
  Math.floor(messages / rooms) + (room < messages % rooms ? 1 : 0);

/** The message with this index in a room. */
function describe(size, room, index) {
  let random = (room + 1) * 1_000_003 + index;
  const next = () => {
    random = (Math.imul(random, 1_664_525) + 1_013_904_223) >>> 0;
    return random >>> 8;
  };
  const words = Array.from({ length: 4 + (next() % 20) }, () => WORDS[next() % WORDS.length]);
  const author = next() % size.people;
  const days = Math.ceil(lengthOf(size, room) / PER_DAY);
  return {
    author,
    text: `${words.join(" ")} (${room}/${index})`,
    // The history ends at START, so that no size reaches into the future.
    seconds: (Math.floor(index / PER_DAY) - days) * DAY + (index % PER_DAY) * 60,
    // How many messages earlier its root is.
    behind: Math.max(0, (index % 10) - 7),
    reactors: index % 10 === 3 ? [author, (author + 1) % size.people] : [],
    edited: index % 50 === 5,
    file: (index + 1) % size.fileEvery === 0 ? `log-${room}-${index}.bin` : undefined,
  };
}

function* describeRange(size, room, from = 0, to = Infinity) {
  for (let index = from; index < Math.min(to, lengthOf(size, room)); index += 1)
    yield describe(size, room, index);
}

/** The counts that the report of an import must have, and the names of the files. */
function survey(size) {
  const { people, rooms, messages } = size;
  const counts = { people, rooms, messages, replies: 0, reactions: 0, files: 0, skipped: 0 };
  const files = [];
  for (let room = 0; room < rooms; room += 1) {
    for (const { behind, reactors, file } of describeRange(size, room)) {
      counts.replies += Math.sign(behind);
      counts.reactions += reactors.length;
      if (file) counts.files = files.push(file);
    }
  }
  return { counts, files };
}

/** Give `entries` to `writeZip` or `writeFolder`. @type {(size: Size) => Large} */
export function largeSlack(options) {
  const size = withDefaults(options);
  const { counts, files } = survey(size);
  const slack = new SlackExport(size.name);
  const users = Array.from({ length: size.people }, (_, index) => slack.user(`${size.name}${index}`));
  const rooms = Array.from({ length: size.rooms }, (_, index) =>
    slack.channel(`${size.name}-${index}`, users, { created: START - 3_650 * DAY }),
  );
  const toJson = ({ author, text, seconds, behind, reactors, edited, file }) => {
    const message = { type: "message", user: users[author].id, team: slack.team, ts: ts(seconds), text };
    if (behind > 0) message.thread_ts = ts(seconds - 60 * behind);
    if (reactors.length > 0) slack.react(message, "+1", ...reactors.map((index) => users[index]));
    if (edited) slack.edit(message, text);
    if (file) message.files = [slack.link(file, FILE_BYTES)];
    return message;
  };
  function* entries() {
    yield* slack.entries();
    for (const [room, { name }] of rooms.entries()) {
      for (let from = 0; from < lengthOf(size, room); from += PER_DAY) {
        const day = () => [JSON.stringify([...describeRange(size, room, from, from + PER_DAY)].map(toJson))];
        yield [`${name}/${dayFile(ts(describe(size, room, from).seconds))}`, day];
      }
    }
    for (const file of files)
      yield [`__uploads/${slack.id("F", file)}/${file}`, () => [noise(file, FILE_BYTES)]];
  }
  return { entries: { [Symbol.iterator]: entries }, counts };
}
