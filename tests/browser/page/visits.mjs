// Measures a first and a returning visit: `node page/visits.mjs [BINARY...]`. With several binaries, the runs
// alternate between them. `LATENCY_MS` is the round-trip time, and `RUNS` the number of visits of each kind.

import { Cluster } from "../../support/cluster.mjs";
import { firstVisit, returningVisitor } from "../src/first-visit.mjs";
import { findChromium, launch, Person } from "../src/page.mjs";
import { numbered, sendAll } from "../src/requests.mjs";

const LATENCY_MS = Number(process.env.LATENCY_MS ?? 100);
const RUNS = Number(process.env.RUNS ?? 9);
const ROOMS = numbered("room", 9).map((name) => name.replace(" ", "-"));
const MESSAGES = 60;

const programs = process.argv.length > 2 ? process.argv.slice(2) : [undefined];
const browser = await launch(findChromium());
const subjects = [];
try {
  for (const program of programs) {
    const subject = {
      program,
      cluster: await Cluster.start({ program, deepCheck: false }),
      first: [],
      returning: [],
    };
    subjects.push(subject);
    subject.options = {
      url: subject.cluster.url,
      cookies: await fill(subject.cluster),
      latencyMs: LATENCY_MS,
    };
    subject.visitor = await returningVisitor(browser, { ...subject.options, rooms: [...ROOMS, "general"] });
  }
  for (let run = 0; run < RUNS; run += 1)
    for (const subject of run % 2 === 0 ? subjects : subjects.toReversed()) {
      subject.first.push(await firstVisit(browser, subject.options));
      subject.returning.push(await subject.visitor.visit());
    }
  for (const { program = "this build", first, returning } of subjects) {
    const { all, allBytes } = first.at(-1);
    console.log(`${program}, with ${LATENCY_MS} ms of latency`);
    console.log(`  first visit: ${summary(first.map(({ ms }) => ms))}`);
    console.log(
      `    ${all.filter(({ isWorker }) => !isWorker).length} requests and ${allBytes} bytes in all`,
    );
    console.log(`  returning visit: ${summary(returning)}`);
  }
} finally {
  for (const { visitor } of subjects) await visitor?.close();
  await browser.close();
  for (const { cluster } of subjects) await cluster.stop();
}

/** Creates a user with ten rooms of messages, and returns the user's cookies. */
async function fill(cluster) {
  const person = await Person.open(browser, cluster, "Ada");
  for (const room of ROOMS) await person.createRoom(room);
  for (const room of [...ROOMS, "general"])
    await sendAll(person, room, numbered("A message with **a few words**, number", MESSAGES), 8);
  const cookies = await person.context.cookies();
  await person.close();
  return cookies;
}

function summary(times) {
  const sorted = times.map(Math.round).sort((a, b) => a - b);
  return `median ${sorted[Math.floor(sorted.length / 2)]} ms (${sorted.join(", ")})`;
}
