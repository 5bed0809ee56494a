// Checks a screen in several widths, in the light and the dark scheme.
//
// With SCREENSHOTS=1, saves each combination in `output/screens` for a review of the design.

import assert from "node:assert/strict";
import path from "node:path";

import { COLOUR_RULES, findings } from "./axe.mjs";
import { OUTPUT } from "./page.mjs";
import { settle } from "./settle.mjs";

export const DESKTOP = { width: 1280, height: 800 };
const SIZES = { phone: [360, 740], tablet: [800, 900], desktop: [1280, 800] };

/** Saves the page in both schemes if SCREENSHOTS is set. */
export async function saveForReview(page, name) {
  if (!process.env.SCREENSHOTS) return;
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: path.join(OUTPUT, "screens", `${name}-${colorScheme}.png`) });
  }
}

/**
 * Checks that the screen is not wider than the window, and that axe-core finds no serious problem.
 * `sizes` begins with the narrowest. `dark: false` is for a screen whose colours are checked already,
 * in another language.
 */
export async function checkScreen(page, name, sizes = SIZES, { dark = true } = {}) {
  const problems = [];
  const entries = Object.entries(sizes);
  for (const [index, [size, [width, height]]] of entries.entries()) {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme: "light", reducedMotion: "reduce" });
    await settle(page);
    const wide = await page.evaluate(() => document.documentElement.scrollWidth);
    if (wide > width) problems.push(`${size}: ${wide} px wide`);
    // Only code blocks and tables in messages may scroll sideways.
    const cut_off = await page.evaluate(() =>
      [...document.querySelectorAll("main, nav, dialog[open], :popover-open, .history, .bar")]
        .filter((element) => element.scrollWidth > element.clientWidth + 1)
        .map((element) => element.className || element.tagName),
    );
    if (cut_off.length > 0) problems.push(`${size}: cut off: ${cut_off}`);
    // A fixed box that leaves the window does not make the document wider.
    const outside = await page.evaluate(() =>
      [...document.querySelectorAll("dialog[open], :popover-open, .side-panel")]
        .filter((element) => {
          const { left, right } = element.getBoundingClientRect();
          return left < -1 || right > innerWidth + 1;
        })
        .map((element) => element.className || element.tagName),
    );
    if (outside.length > 0) problems.push(`${size}: outside the window: ${outside}`);
    // A width in between shows no element that the narrowest and the widest both lack.
    if (index === 0 || index === entries.length - 1) {
      for (const finding of await findings(page)) problems.push(`${size} light: ${finding}`);
      if (dark) {
        // The dark scheme changes only colours.
        await page.emulateMedia({ colorScheme: "dark" });
        for (const finding of await findings(page, COLOUR_RULES)) problems.push(`${size} dark: ${finding}`);
      }
    }
    await saveForReview(page, `${name}-${size}`);
  }
  await page.setViewportSize(DESKTOP);
  assert.deepEqual(problems, [], name);
}
