// A user whose browser WebDriver controls. Each action waits until the page allows it.

import assert from "node:assert/strict";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";

import { By, Key } from "selenium-webdriver";

import { expect } from "../../../support/expect.mjs";
import { IN_MENU, OUTPUT } from "../page.mjs";

/** The selector of a `data-testid`. */
export const id = (testId) => `[data-testid="${testId}"]`;

/** Repeats a check or an action until it succeeds. */
export const eventually = (attempt) => expect(attempt).toPass({ timeout: 30_000, intervals: [50, 100, 250] });

/** Runs in the page. */
function findShown(selector, text) {
  return [...document.querySelectorAll(selector)].filter(
    (element) => element.getClientRects().length > 0 && element.textContent.includes(text),
  );
}

export class User {
  constructor(driver) {
    this.driver = driver;
  }

  /** The rendered elements that match the selector and contain the text. */
  all(selector, text = "") {
    return this.driver.executeScript(findShown, selector, text);
  }

  /** Waits until exactly `count` such elements are rendered. */
  sees(selector, text = "", count = 1) {
    return eventually(async () => {
      const { length } = await this.all(selector, text);
      assert.equal(length, count, `${length} instead of ${count} times ${selector} with "${text}"`);
    });
  }

  click(selector, text) {
    return eventually(async () => {
      const element = await this.#find(selector, text);
      // WebKit's driver does not scroll to an element that a dialog cuts off.
      await this.driver.executeScript((one) => one.scrollIntoView({ block: "nearest" }), element);
      // Its errors have only a name.
      await element.click().catch((error) => assert.fail(`cannot click ${selector}: ${error}`));
    });
  }

  /** Clicks a control, after opening the menu that it is in. */
  async choose(testId) {
    if (testId in IN_MENU) await this.choose(IN_MENU[testId]);
    await this.click(id(testId));
  }

  /** Types into an empty field, key by key. */
  async type(testId, text) {
    await this.click(id(testId));
    const field = await this.#find(id(testId));
    await field.sendKeys(text);
    await eventually(async () => assert.equal(await field.getProperty("value"), text));
  }

  /** Presses a key, such as `Key.ESCAPE`, where the focus is. */
  press(key) {
    return this.driver.actions().sendKeys(key).perform();
  }

  async submit(testId, text) {
    await this.type(testId, text);
    await this.press(Key.RETURN);
  }

  /** Clicks a button in the toolbar of a message, which appears under the mouse. */
  act(text, action) {
    return eventually(async () => {
      const message = await this.#find(id("message"), text);
      await this.driver.actions().move({ origin: message, duration: 0 }).perform();
      await message.findElement(By.css(id(`action-${action}`))).click();
    });
  }

  /** Chooses a file as the system's dialog does. */
  async attach(file) {
    await this.driver.findElement(By.css(id("file-picker"))).sendKeys(file);
  }

  /** Saves `output/NAME.png`. */
  async screenshot(name) {
    await mkdir(OUTPUT, { recursive: true });
    const file = path.join(OUTPUT, `${name.replace(/\W+/g, "-")}.png`);
    await writeFile(file, await this.driver.takeScreenshot(), "base64");
  }

  async #find(selector, text = "") {
    const [element] = await this.all(selector, text);
    assert.ok(element, `no ${selector} with "${text}"`);
    return element;
  }
}
