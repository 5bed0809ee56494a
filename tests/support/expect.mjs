// Playwright's assertions wait until they hold: on a busy machine a result appears later.

import { expect as impatient } from "@playwright/test";

const TIMEOUT_MS = 15_000;

export const expect = impatient.configure({ timeout: TIMEOUT_MS }).extend({
  /** Playwright's own matcher rejects the message editor, which is no input element but has a `value`. */
  async toHaveValue(locator, wanted, { timeout = TIMEOUT_MS } = {}) {
    const value = impatient.poll(() => locator.evaluate((field) => field.value, undefined, { timeout }), {
      timeout,
      intervals: [20, 50, 100, 250],
      message: `the value of ${locator}`,
    });
    const check = this.isNot ? value.not : value;
    const error = await (typeof wanted === "string" ? check.toBe(wanted) : check.toMatch(wanted)).catch(
      (one) => one,
    );
    return { pass: (error === undefined) !== this.isNot, message: () => error?.message ?? "" };
  },
});
