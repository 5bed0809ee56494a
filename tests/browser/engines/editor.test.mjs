// The message field in Firefox and in WebKit: src/field-steps.mjs.

import assert from "node:assert/strict";

import { Cluster } from "../../support/cluster.mjs";
import { testWith } from "../../support/not-run.mjs";
import { EDITOR_STEPS, fieldUser, PLAIN_STEPS } from "../src/field-steps.mjs";
import { PASSWORD } from "../src/page.mjs";
import { ScriptedUser } from "../src/scripted-user.mjs";
import { Browser } from "../src/webdriver/browser.mjs";
import { ENGINES } from "../src/webdriver/engines.mjs";
import { keyboardOf } from "../src/webdriver/keyboard.mjs";
import { id, User } from "../src/webdriver/user.mjs";
import { startWatch } from "../src/webdriver/watch.mjs";

for (const engine of ENGINES) {
  testWith(engine.programs, `the message field in ${engine.name}`, async (t) => {
    const cluster = await Cluster.start();
    let [bob, watch, browser] = [];
    t.after(async () => {
      await browser?.stop();
      watch?.stop();
      bob?.close();
      await cluster.stop();
    });
    bob = await ScriptedUser.signUp(cluster, "Bob");
    watch = await startWatch(cluster);
    browser = await Browser.start(engine);
    const { driver } = browser;
    const user = new User(driver);
    await driver.get(watch.url);
    await user.choose("sign-up-turn");
    await user.type("sign-up-name", "Ada");
    await user.submit("sign-up-password", PASSWORD);
    const ada = fieldUser({
      keyboard: keyboardOf(driver),
      run: (read, argument) => driver.executeScript(read, argument),
      bob,
    });
    const runSteps = async (field, steps) => {
      for (const [name, step] of Object.entries(steps))
        await t.test(`${field} ${name}`, async () => {
          await ada.clear();
          await step(ada);
        });
    };

    await user.sees(`.editor${id("composer")}`);
    await runSteps("the editor", EDITOR_STEPS);

    await user.choose("account");
    await user.click("dialog button", "Appearance");
    await user.choose("show-formatting");
    await ada.press("Escape");
    await user.sees("dialog[open]", "", 0);
    await user.sees(`textarea${id("composer")}`);
    await runSteps("the plain field", PLAIN_STEPS);
    assert.deepEqual(watch.faults, []);
  });
}
