// A download that is already running stops when its reader loses access.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { readReply } from "../../support/client.mjs";
import { noise } from "../../support/exports/contents.mjs";
import { addSecondFactor, signUp } from "./readers.mjs";
import { Scene } from "./scene.mjs";
import { catchUp, startTeam } from "./setup.mjs";

/** More than the kernel and the HTTP server buffer for a client that does not read. */
const SIZE = Number(readFileSync("/proc/sys/net/ipv4/tcp_wmem", "utf8").split("\t")[2]) + 4 * 2 ** 20;
/** The HTML export turns each of these characters into `&amp;`. */
const FILLER = `\`\`\`\n${"&".repeat(16_000)}\n\`\`\``;

test("running downloads", async (t) => {
  const team = await startTeam(t);
  const scene = new Scene(team, { name: "downloads", readers: [], hidden: [] });
  await scene.create();
  const marker = scene.markers.of("end");
  for (let size = 0; size < SIZE; size += 5 * FILLER.length) await scene.post(FILLER);
  const id = await scene.upload("large", Buffer.concat([noise("large", SIZE), Buffer.from(marker)]));
  const { seq } = await scene.post(marker, { files: [id] });
  const [file, room, everything] = [`/files/${id}`, `/rooms/${scene.room}/export`, "/export?private=true"];

  /** Starts the downloads, and reads them only after the change. */
  async function download(paths, change) {
    const reader = await signUp(team);
    await scene.changePerson({ role: "owner" }, reader.id);
    await scene.request({ t: "invite", user: reader.id });
    await catchUp(team);
    // On a reused connection, the kernel would have grown the receive buffer.
    const responses = await Promise.all(
      paths.map((path) => reader.open("GET", `/api/v1${path}`, undefined, { agent: false })),
    );
    for (const response of responses) assert.equal(response.statusCode, 200);
    await change(reader);
    await catchUp(team);
    const replies = await Promise.all(responses.map(readReply));
    return replies.map(({ complete, bytes }) => ({ complete, hasMarker: bytes.includes(marker) }));
  }

  await t.test("finish while the reader has access", async () => {
    for (const reply of await download([file, room], () => {}))
      assert.deepEqual(reply, { complete: true, hasMarker: true });
  });

  for (const [name, paths, change] of [
    ["removal", [file, room], (reader) => scene.request({ t: "remove", user: reader.id })],
    ["sign-out", [file, room], (reader) => reader.ok("POST", "/sign-out")],
    ["demotion", [everything], (reader) => scene.changePerson({ role: "admin" }, reader.id)],
    [
      "a 2FA requirement",
      [file, room],
      async () => {
        await addSecondFactor(team, team.owner);
        await team.setPolicy({ second_factor: "all" });
      },
    ],
    ["deletion", [file], () => scene.request({ t: "take_away", seq })],
  ]) {
    await t.test(`stop after ${name}`, async () => {
      await team.setPolicy({ second_factor: "optional" });
      assert.deepEqual(
        await download(paths, change),
        paths.map(() => ({ complete: false, hasMarker: false })),
      );
    });
  }
});
