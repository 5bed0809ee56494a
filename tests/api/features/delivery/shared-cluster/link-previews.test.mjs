// Link previews without the setting `link_preview_networks`.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertFields } from "../../src/checks.mjs";
import { enablePreviews, startSite, waitForFailure } from "../src/previews.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

test("leaves the networks of webhooks alone", async (t) => {
  const scene = await Scene.on(t, team);
  await enablePreviews(scene);
  // `outgoing_networks` has this address.
  const site = await startSite(t, "127.0.0.1");
  const start = team.clock.now();
  await scene.post(site.url);
  const error =
    "A link was blocked. It must be a public HTTPS URL or point to a host in link_preview_networks.";
  assertFields(await waitForFailure(scene, start), { enabled: true, error });
  assert.equal(site.connections, 0);
});
