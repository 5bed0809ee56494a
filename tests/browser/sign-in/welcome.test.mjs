// The welcome of a colleague whose account is created by an SSO sign-in.

import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { api } from "../src/http.mjs";
import { settle } from "../src/settle.mjs";
import { setUpTeam } from "../src/sign-in-team.mjs";

const team = await setUpTeam();

test("welcomes a colleague at the first sign-in, but not at a later one on another device", async (t) => {
  const provider = await OpenIdProvider.start({ accounts: { sam: { name: "Sam" } } });
  t.after(() => provider.stop());
  provider.allow(team.url);
  await api(team.owner, "POST", "/providers", { provider: provider.settings() });
  const signIn = async () => {
    const device = await team.visit(t);
    await device.id("sign-in-provider").click();
    await provider.signIn(device.page, "sam");
    await device.id("composer").waitFor();
    return device;
  };
  const first = await signIn();
  await expect(first.id("member-welcome")).toContainText("Welcome, Sam");
  await first.send("Hello from Sam");
  await first.committed(1);

  const second = await signIn();
  await second.restart();
  await second.sees("Hello from Sam");
  await settle(second.page);
  await expect(second.id("member-welcome")).toHaveCount(0);
});
