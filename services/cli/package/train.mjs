// The load from which `make dist` learns which code is hot: what a team does all day.
//
//   node train.mjs PROGRAM
//
// It needs the npm packages of tests/.

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

import { Client, GENERAL } from "../../../tests/support/client.mjs";
import { withLoadCluster } from "../../../tests/support/cluster.mjs";

const USERS = 10;
/** Messages with pauses and without, since they take different paths through the same functions. */
const LONE_MESSAGES = 1_000;
const MESSAGES_PER_SENDER = 150;
const SENDERS_PER_USER = 6;
const WORDS =
  "the a release is on its way please review tomorrow why Grüße naïve 👍 `code` **bold** 42".split(" ");

function message(number) {
  const words = Array.from(
    { length: 3 + (number % 30) },
    (_, at) => WORDS[(number + at * at) % WORDS.length],
  );
  if (number % 20 === 0) words.push("@User1");
  return { t: "send", room: GENERAL, body: words.join(" ") };
}

async function converse(users) {
  const markers = [];
  for (let number = 0; number < LONE_MESSAGES; number += 1) {
    const [author, reader] = [users[number % USERS], users[(number + 1) % USERS]];
    const { seq } = await author.request(message(number));
    const about = { room: GENERAL, seq };
    markers.push(reader.request({ t: "read", ...about }));
    if (number % 25 === 0) {
      reader.socket.send({ t: "typing", room: GENERAL });
      await reader.request({ t: "react", ...about, emoji: "👍", on: true });
      await reader.request({ ...message(number + 1), reply_to: seq });
      await author.request({ t: "edit", ...about, body: message(number + 2).body });
    }
    await sleep(5);
  }
  await Promise.all(markers);
}

async function sendAtOnce(users) {
  const sender = async (user) => {
    for (let number = 0; number < MESSAGES_PER_SENDER; number += 1) await user.request(message(number));
  };
  await Promise.all(users.flatMap((user) => Array.from({ length: SENDERS_PER_USER }, () => sender(user))));
}

async function browse(user) {
  const routes = [`/rooms/${GENERAL}/events`, `/rooms/${GENERAL}/members`, "/search?q=release", "/unread"];
  for (const route of [...routes, "/mentions", "/threads", "/people", "/rooms"]) await user.bytes(route);
  const id = await user.upload("notes.bin", randomBytes(2 << 20));
  await user.request({ ...message(1), files: [id] });
  await user.bytes(`/files/${id}`);
}

await withLoadCluster(process.argv[2], async ({ url }) => {
  const users = [];
  while (users.length < USERS) {
    const user = await new Client(url).signUp(`User${users.length}`);
    users.push(await user.connectForLoad());
  }
  await converse(users);
  await sendAtOnce(users);
  for (const user of users) await browse(user);
  // An idle cluster, too.
  await sleep(5_000);
});
