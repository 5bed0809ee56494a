// Chromium and Firefox call each other. Firefox runs in the test's own network namespace.

import { PASSWORD } from "../../../support/credentials.mjs";
import { testWith } from "../../../support/not-run.mjs";
import { Browser } from "../../src/webdriver/browser.mjs";
import { ENGINES } from "../../src/webdriver/engines.mjs";
import { id, User } from "../../src/webdriver/user.mjs";
import { holdHuddle, startCallers, TONES } from "./caller.mjs";
import { createInternet, Host } from "./network.mjs";
import { installProbe } from "./probe.mjs";

const FIREFOX = ENGINES.find(({ name }) => name === "Firefox");
const FAKE_DEVICES = {
  "media.navigator.streams.fake": true,
  "media.navigator.permission.disabled": true,
  "media.navigator.audio.fake_frequency": TONES.Bob,
};

await createInternet();

/** Returns Bob, with the methods of a caller. */
async function startFirefox(t, cluster) {
  const capabilities = (proxy) => {
    const { "moz:firefoxOptions": options, ...others } = FIREFOX.capabilities(proxy);
    return { ...others, "moz:firefoxOptions": { ...options, prefs: { ...options.prefs, ...FAKE_DEVICES } } };
  };
  const browser = await Browser.start({ ...FIREFOX, capabilities });
  t.after(() => browser.stop());
  const { driver } = browser;
  const user = new User(driver);
  await driver.get(cluster.url);
  await user.choose("sign-up-turn");
  await user.type("sign-up-name", "Bob");
  await user.submit("sign-up-password", PASSWORD);
  await user.sees(id("composer"));
  await driver.executeScript(installProbe);
  return {
    name: "Bob",
    click: (testId) => user.click(id(testId)),
    probe: (name, argument) => driver.executeScript((one, value) => window.probe[one](value), name, argument),
  };
}

for (const isFirefoxFirst of [false, true]) {
  testWith(
    FIREFOX.programs,
    isFirefoxFirst ? "Firefox calls Chromium" : "Chromium calls Firefox",
    async (t) => {
      const { cluster, callers } = await startCallers(t, [await Host.public()]);
      const both = [...callers, await startFirefox(t, cluster)];
      if (isFirefoxFirst) both.reverse();
      for (const caller of both) await caller.probe("setOfferer", caller === both[0]);
      await holdHuddle(both);
    },
  );
}
