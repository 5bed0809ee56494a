// The team setting for huddles, and the TURN test against real coturn servers on loopback.

import { after, test } from "node:test";

import { gatewayEnv, reservePorts } from "../../support/cluster.mjs";
import { expect } from "../../support/expect.mjs";
import { Coturn } from "../../support/servers/coturn.mjs";
import { FAKE_DEVICES } from "../src/huddles.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [1280, 800] };

const { cluster, users } = await setUp({ chromium: FAKE_DEVICES, users: ["Olga"] });
const [olga] = users;
const option = (name) => olga.id("huddle-mode").getByRole("radio", { name, exact: true });

async function openSettings() {
  await olga.id("administration").click();
  await olga.id("open-settings").click();
}

async function startCoturn(options) {
  const coturn = await Coturn.start(options);
  after(() => coturn.stop());
  return coturn;
}

/** Restarts the cluster with the URLs that are the keys of `expected`, and runs the TURN test. */
async function expectResults(secret, expected) {
  await olga.page.goto("about:blank");
  Object.assign(cluster.env, gatewayEnv({ turn_urls: Object.keys(expected).join(), turn_secret: secret }));
  await cluster.restart();
  await olga.page.goto(cluster.url);
  await openSettings();
  await olga.id("turn-test").click();
  await olga.id("turn-result").first().waitFor();
  const rows = await olga
    .id("turn-result")
    .evaluateAll((all) => all.map((row) => [row.firstChild.textContent, row.dataset.result]));
  expect(Object.fromEntries(rows)).toEqual(expected);
}

test("warns of relay only without a TURN server, and records each change", async () => {
  await openSettings();
  await expect(option("On")).toBeChecked();
  await olga.id("turn-test").click();
  await expect(olga.page.locator(".huddle-setting")).toContainText("set turn_urls and turn_secret");

  await option("Relay only").click();
  await olga.page.getByRole("button", { name: "Cancel" }).click();
  await expect(option("On")).toBeChecked();
  await option("Relay only").click();
  await olga.id("confirm").click();
  await expect(option("Relay only")).toBeChecked();
  await expect(olga.id("huddle-no-relay")).toBeVisible();

  await option("Relay only").press("ArrowDown");
  await expect(option("Off")).toBeChecked();
  await expect(olga.id("huddle-button")).toHaveCount(0);
  await option("On").click();
  await expect(option("On")).toBeChecked();
  await olga.id("open-audit").click();
  for (const entry of ["set huddles to relay only", "turned huddles off", "turned huddles on"])
    await expect(olga.page.getByRole("dialog")).toContainText(entry);
});

test("tells a working TURN server from each kind of broken one", async () => {
  const working = await startCoturn();
  // Enough for an allocation, but too little for one packet of the DTLS handshake.
  const throttled = await startCoturn({ settings: ["max-bps=600"] });
  const exhausted = await startCoturn({ settings: ["user-quota=1"] });
  const stun = `stun:127.0.0.1:${working.port}`;
  await expectResults("another-turn-secret", { [working.urls[0]]: "wrongSecret", [stun]: "stunWorks" });
  await expectResults(working.secret, {
    [working.urls[0]]: "works",
    [working.urls[1]]: "works",
    [throttled.urls[0]]: "noData",
    [exhausted.urls[0]]: "rejected",
    [`turn:127.0.0.1:${await reservePorts()}`]: "unreachable",
  });
  await option("Relay only").click();
  await expect(option("Relay only")).toBeChecked();
  await expect(olga.id("huddle-no-relay")).toHaveCount(0);
  await olga.id("turn-test").scrollIntoViewIfNeeded();
  await checkScreen(olga.page, "huddle-settings", SIZES);
});
