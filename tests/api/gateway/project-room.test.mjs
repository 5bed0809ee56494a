// The manual's script sets up a room with curl alone.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";

import { testWith } from "../../support/not-run.mjs";
import { startProxy } from "../../support/servers/proxy.mjs";
import { Team } from "../../support/team.mjs";

const SCRIPT = path.resolve(import.meta.dirname, "../../../docs/integrate/project-room.sh");
const TOPIC = `"May" & $(date) \\n`;

testWith("jq", "sets up a project room while the leader is killed, and reports mistakes", async (t) => {
  const team = await Team.start({ t, replicas: 3, clients: { retries: true } });
  const [ann] = [await team.signUp("Ann Lee"), await team.signUp("Ann Lee 2")];
  const CHATTERBOX_TOKEN = await team.owner.newToken("write");
  const env = { ...process.env, CHATTERBOX_URL: team.cluster.url, CHATTERBOX_TOKEN };
  const run = (...args) => promisify(execFile)(SCRIPT, args, { env });

  await assert.rejects(run("website", TOPIC, "Nobody"), /nobody is called Nobody/);
  await assert.rejects(run("two words", TOPIC), /bad_request/);
  const leader = await team.cluster.leader();
  const [{ stdout }] = await Promise.all([run("website", TOPIC, "Ann Lee"), team.cluster.kill(leader)]);

  const [room, ...others] = (await team.owner.rooms()).filter(({ name }) => name === "website");
  assert.equal(stdout, `${team.cluster.url}/#/rooms/${room.id}\n`);
  assert.deepEqual([room.kind, room.topic, room.members, others], ["private", TOPIC, 2, []]);
  const [message, ...more] = await ann.messages(room);
  assert.deepEqual([message.pinned > 0, more], [true, []]);
});

testWith("jq", "retries after a broken connection, but not after an hourly limit", async (t) => {
  const team = await Team.start({ t, env: { CHATTERBOX_GATEWAY_ROOMS_PER_HOUR: "1" } });
  const proxy = await startProxy(team.cluster);
  t.after(() => proxy.stop());
  proxy.drops = (request) => {
    proxy.drops = undefined;
    request.socket.destroy();
    return true;
  };
  const CHATTERBOX_TOKEN = await team.owner.newToken("write");
  const env = { ...process.env, CHATTERBOX_URL: proxy.url, CHATTERBOX_TOKEN };
  const run = (name) => promisify(execFile)(SCRIPT, [name, ""], { env });

  await run("website");
  assert.equal((await team.owner.rooms()).filter(({ name }) => name === "website").length, 1);
  await assert.rejects(run("second"), /hourly limit/);
});
