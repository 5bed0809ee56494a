// An owner reads what a held sync would do, and approves it.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { Client } from "../../support/client.mjs";
import { expect } from "../../support/expect.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { api } from "../src/http.mjs";
import { PHONE_AND_DESKTOP } from "../src/provider-form.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({
  cluster: { env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1/32" } },
  users: ["Olga"],
});
const server = await OpenIdProvider.start();
after(() => server.stop());
server.allow(cluster.url);
const [olga] = users;

test("lists the lost access, roles and groups of a held sync, and applies them", async () => {
  const { id } = await api(olga, "POST", "/groups", { name: "crew" });
  const mappings = { roles: [{ group: "it", role: "admin" }], groups: [{ group: "it", id }] };
  await api(olga, "POST", "/providers", { provider: server.settings(mappings) });
  const entry = async () => (await api(olga, "GET", "/sign-in/settings")).providers[0];
  await expect.poll(async () => (await entry()).compared_ms).toBeDefined();
  const provider = { id: (await entry()).id, server };
  for (const name of ["Ann", "Ben", "Cy"]) {
    server.accounts[name] = { name, groups: name === "Cy" ? [] : ["it"] };
    assert.equal(await new Client(cluster.url).visit(provider, name), "signed_in");
    server.accounts[name].groups = ["renamed"];
  }
  server.disabled.add("Cy");

  await olga.id("open-providers").click();
  await olga.id("provider-sync").click();
  await expect(olga.id("provider-losses").getByRole("listitem")).toHaveText([
    "Would lose all access: 1",
    "Would lose the admin role: 2 of 2",
    "Would leave the group @crew: 2 of 2",
  ]);
  await expect(olga.id("provider-held")).toContainText("Ann, Ben, Cy");
  await checkScreen(olga.page, "held-sync", PHONE_AND_DESKTOP);
  await olga.id("provider-approve").click();
  await olga.id("confirm").click();
  await expect(olga.id("provider-held")).toHaveCount(0);
  await expect.poll(async () => (await api(olga, "GET", "/groups")).groups[0].members).toEqual([]);
});
