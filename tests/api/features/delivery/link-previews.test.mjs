// Previews of links to a site on loopback.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertFields, assertIncludes, column, expectStatus, soon } from "../src/checks.mjs";
import { expectAdminOnly } from "../src/steps.mjs";
import { startTeam } from "../src/team.mjs";
import { enablePreviews, startSite, waitForFailure } from "./src/previews.mjs";
import { Scene } from "./src/scene.mjs";

const team = await startTeam({ env: { CHATTERBOX_GATEWAY_LINK_PREVIEW_NETWORKS: "127.0.0.1" } });
const { owner, clock, cluster } = team;

async function startEnabled(t) {
  const scene = await Scene.on(t, team);
  await enablePreviews(scene);
  return { scene, site: await startSite(t), start: clock.now() };
}

const previewsPath = ({ room }, seq) => `/rooms/${room.id}/messages/${seq}/previews`;
const previews = async (scene, seq, user = owner) =>
  (await user.ok("GET", previewsPath(scene, seq))).previews;

function waitForPreviews(scene, seq) {
  return soon(async () => {
    const found = await previews(scene, seq);
    assert.notDeepEqual(found, []);
    return found;
  });
}

test("shows a preview live and in history until its author removes it", async (t) => {
  const scene = await Scene.on(t, team);
  const site = await startSite(t);
  await expectAdminOnly(team, scene.room, ["GET /link-previews"], ["PUT /link-previews", { enabled: true }]);
  const ann = await scene.member("Ann");
  await scene.post(`${site.url}/before`, { as: ann });
  await enablePreviews(scene);

  const url = `${site.url}/redirect?/page`;
  const seq = await scene.post(`\`${site.url}/code\` and ${url}.`, { as: ann });
  const isNext = (frame) => frame.t === "ev" && frame.room === scene.room.id && frame.ev.seq === seq + 1;
  assertFields((await owner.socket.find(isNext)).ev, { kind: "reaction_removed", of: seq, emoji: "" });
  const found = await previews(scene, seq);
  assertFields(found[0], { url, site: "127.0.0.1", title: "Plan <B>", description: "For May" });
  assert.deepEqual((await owner.messages(scene.room))[1].previews, found);
  const image = `/files/${found[0].picture.id}`;
  assert.equal((await owner.send("GET", image)).headers["content-type"], "image/jpeg");
  assert.deepEqual(site.requests, ["/redirect?/page", "/page", "/picture"]);

  const remove = `POST ${previewsPath(scene, seq)}/remove`;
  await expectStatus(owner, 403, remove, { url });
  await expectStatus(ann, 204, remove, { url });
  assert.deepEqual(await previews(scene, seq, ann), []);
  await expectStatus(ann, 404, `GET ${image}`);
});

test("fetches no link of a call", async (t) => {
  const { scene, site } = await startEnabled(t);
  const calls = `${site.url.replace("http:", "https:")}/call`;
  await expectStatus(owner, 204, "PATCH /team", { call_url: `${calls}/{room}` });
  scene.onEnd(() => expectStatus(owner, 204, "PATCH /team", { call_url: "" }));
  // Only the first three links of a message are fetched.
  const seq = await scene.post(`${calls}/a ${calls}/b ${calls}/c ${site.url}`);
  assert.equal((await waitForPreviews(scene, seq))[0].url, site.url);
});

test("checks each redirect and reads only the beginning of a page", async (t) => {
  const { scene, site, start } = await startEnabled(t);
  const unlisted = await startSite(t, "127.0.0.2");
  const seq = await scene.post(
    `${site.url}/redirect?${unlisted.url}/page ${site.url}/long ${site.url}/picture`,
  );
  const found = await waitForPreviews(scene, seq);
  assert.deepEqual(column(found, "title"), ["Long", undefined]);
  assert.deepEqual(column(found, "description"), [undefined, undefined]);
  assertFields(found[1].picture, { width: 1, height: 1 });
  assertIncludes((await waitForFailure(scene, start)).error, "link_preview_networks");
  assert.equal(unlisted.connections, 0);
});

test("takes the first image that can be shown", async (t) => {
  const { scene, site } = await startEnabled(t);
  const [preview] = await waitForPreviews(scene, await scene.post(`${site.url}/gallery`));
  assertFields(preview.picture, { width: 1, height: 1 });
  assert.deepEqual(site.requests, ["/gallery", "/store/drawing", "/store/untyped"]);
});

test("gives up on a slow site without delaying other previews", async (t) => {
  const { scene, site, start } = await startEnabled(t);
  const slow = await scene.post(`${site.url}/never ${site.url}/stalls`);
  await soon(() => assert.deepEqual(site.requests.toSorted(), ["/never", "/stalls"]));
  const held = await scene.post(`${site.url}/held`);
  await soon(() => assert.deepEqual(site.requests.slice(2), ["/held"]));
  await waitForPreviews(scene, await scene.post(`${site.url}/page`));
  // If the last preview had waited for the others, this one would have timed out.
  site.release();
  await waitForPreviews(scene, held);
  assert.equal((await waitForFailure(scene, start)).error, "A site did not respond within 5 s.");
  // The beginning of a page is enough.
  assert.deepEqual(column(await waitForPreviews(scene, slow), "title"), ["Stalls"]);
});

test("makes a preview that a crash has interrupted", async (t) => {
  const { scene, site } = await startEnabled(t);
  const seq = await scene.post(`${site.url}/held`);
  await soon(() => assert.deepEqual(site.requests, ["/held"]));
  await cluster.halt(["gateway-1"]);
  site.release();
  // The lease of the killed gateway expires.
  clock.advance(2);
  await cluster.crash();
  assert.deepEqual(column(await waitForPreviews(scene, seq), "title"), ["Plan <B>"]);
});
