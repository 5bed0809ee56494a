// The welcome of a colleague whose account is created or claimed by an SSO sign-in.

import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { api } from "../src/http.mjs";
import { importSlack } from "../src/import-export.mjs";
import { settle } from "../src/settle.mjs";
import { setUpTeam } from "../src/sign-in-team.mjs";

const team = await setUpTeam();

test("welcomes a new and an imported colleague at the first sign-in, but not on another device", async (t) => {
  const slack = new SlackExport();
  const imported = slack.user("Ida", { email: "ida@example.org" });
  slack.post(slack.channel("general", [imported]), imported, "Written in Slack");
  await importSlack(team.cluster, slack);
  const accounts = {
    Sam: { name: "Sam" },
    Ida: { name: "Ida", email: "ida@example.org", email_verified: true },
  };
  const provider = await OpenIdProvider.start({ accounts });
  t.after(() => provider.stop());
  provider.allow(team.url);
  await api(team.owner, "POST", "/providers", {
    provider: { ...provider.settings(), links_by_address: true },
  });
  for (const name of Object.keys(accounts)) {
    const signIn = async () => {
      const device = await team.visit(t);
      await device.id("sign-in-provider").click();
      await provider.signIn(device.page, name);
      await device.id("composer").waitFor();
      return device;
    };
    const first = await signIn();
    await expect(first.id("member-welcome")).toContainText(`Welcome, ${name}`);
    await first.send(`Hello from ${name}`);
    await team.owner.sees(`Hello from ${name}`);

    const second = await signIn();
    await second.restart();
    await second.sees(`Hello from ${name}`);
    await settle(second.page);
    await expect(second.id("member-welcome")).toHaveCount(0);
  }
});
