// The main path of adding a server. See also tests/api/servers and tests/servers.

import assert from "node:assert/strict";
import { test } from "node:test";

import { GENERAL } from "../../../support/client.mjs";
import { LoopbackServer } from "../../../support/loopback-server.mjs";
import { eventually } from "../../../support/waiting.mjs";

test("a second server joins a running local cluster, and gets a voter", async () => {
  const first = await LoopbackServer.local("first");
  const ann = await first.signUpOwner("Ann");
  await ann.post({ id: GENERAL }, "from before");
  const gateway = async () => (await first.state()).processes.find(({ name }) => name === "gateway-1").pid;
  const before = await gateway();

  const printed = await first.run("up", "--advertise", first.host, "--name", "first").output();
  const [, ...invitation] = /chatterbox join (\S+) (\S+)/.exec(printed);
  const second = await LoopbackServer.create("second");
  assert.match(await second.join(invitation).output(), /two servers, which do not yet tolerate a failure/);

  const status = await second.settled({ first: 2, second: 1 });
  assert.equal(status.survives.any_server, false);
  assert.equal(await gateway(), before, "a restart would disconnect the users");
  await second.client(ann).post({ id: GENERAL }, "from after");
  assert.deepEqual(await second.client(ann).texts("general"), ["from before", "from after"]);
  await eventually(async () => {
    const { entries } = await first.client(ann).ok("GET", "/audit?action=server_joined");
    assert.deepEqual(
      entries.map(({ detail }) => detail),
      ["second"],
    );
  });
  const [voter] = status.servers.find(({ name }) => name === "second").voters;
  const { entries } = await first.client(ann).ok("GET", "/audit?action=replica_joined");
  assert.equal(entries.filter(({ detail }) => detail === voter).length, 1, `${voter} has joined once`);
});
