// What all users of a gateway share: the cached list of people, paged lists, and the connection for downloads.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";

import { Team } from "../../support/team.mjs";

const team = await Team.start();
const { owner } = team;

async function names(path, client = owner) {
  const { has_more, ...list } = await client.ok("GET", path);
  return [...Object.values(list)[0].map((one) => one.name), ...(has_more ? ["..."] : [])];
}

test("lists are searched and paged, with the best match first", async () => {
  for (const name of ["Joanna", "Mary Ann", "Annie", "Änn"]) await team.signUp(name);
  for (const list of ["/people", "/rooms/1/members"]) {
    assert.deepEqual(await names(`${list}?q=ANN`), ["Änn", "Annie", "Mary Ann", "Joanna"]);
    assert.deepEqual(await names(`${list}?q=ann&offset=1&page_size=2`), ["Annie", "Mary Ann", "..."]);
    assert.deepEqual(await names(`${list}?page_size=2`), ["Owner", "Joanna", "..."]);
    assert.deepEqual(await names(`${list}?page_size=2&offset=3`), ["Annie", "Änn"]);
    assert.deepEqual(await names(`${list}?ids=4,2,999`), ["Joanna", "Annie"]);
    assert.deepEqual(await names(`${list}?q=%25`), []);
    assert.equal((await names(`${list}?limit=1`)).length, 5, "releases ignore this parameter");
    for (const query of ["ids=", "ids=1,x", "page_size=0", "page_size=501", "offset=-1"])
      assert.equal((await owner.send("GET", `${list}?${query}`)).status, 400, query);
  }
  assert.deepEqual([await names("/rooms?q=GEN"), await names("/rooms?q=x")], [["general"], []]);
});

test("the cached list of people is current, and a guest gets neither it nor matches from it", async () => {
  await names("/people");
  const secret = randomBytes(16).toString("hex");
  await owner.ok("POST", "/invitations", { secret, role: "guest", uses: 1 });
  const guest = team.visitor();
  await guest.ok("POST", "/sign-up", { name: "Anne", invitation: secret });
  assert.equal((await names("/people")).at(-1), "Anne");
  const { id } = await guest.me();
  for (const query of ["", "?q=n", "?page_size=1", `?ids=1,${id}`])
    assert.deepEqual(await names(`/people${query}`, guest), ["Anne"], query);
});

test("paused downloads of other users block no download", async (t) => {
  const body = randomBytes(24 << 20);
  const files = `${owner.url}/api/v1/files`;
  const upload = await fetch(`${files}/video.bin`, { method: "PUT", headers: owner.headers, body });
  const { id } = (await upload.json()).file;
  await owner.ok("POST", "/rooms/1/messages", { body: "A video", files: [id] });
  const other = await team.signUp("Other");
  for (let users = 0; users < 9; users++) {
    const user = await team.signUp();
    for (let count = 0; count < 8; count++) {
      const paused = await user.open("GET", `/api/v1/files/${id}`);
      t.after(() => paused.destroy());
      assert.equal(paused.statusCode, 200);
    }
  }
  assert.ok(body.equals(await other.bytes(`/files/${id}`)));
  const part = await other.bytes(`/files/${id}`, { headers: { range: "bytes=1000000-3000000" } });
  assert.ok(body.subarray(1_000_000, 3_000_001).equals(part));
});
