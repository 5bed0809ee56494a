// Checks a page with axe-core. The script is injected by the debugger, which is not subject to the
// content security policy of the page.

import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";

import { settle } from "./settle.mjs";

const source = await readFile(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** The rules whose result depends on colours. */
export const COLOUR_RULES = ["color-contrast", "link-in-text-block"];

/** Returns the serious and critical violations as text. `rules`: checks only these. */
export async function findings(page, rules) {
  // An element that fades in has too little contrast.
  await settle(page);
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(source);
  return page.evaluate(async (runOnly) => {
    const options = { resultTypes: ["violations"], ...(runOnly && { runOnly }) };
    // A delayed animation, such as that of "Sent", must not begin to fade while axe measures.
    const waiting = document.getAnimations().filter(({ playState }) => playState === "running");
    for (const animation of waiting) {
      const { progress, endTime } = animation.effect.getComputedTiming();
      if (progress !== null && Number.isFinite(endTime)) animation.finish();
      else animation.pause();
    }
    const { violations } = await globalThis.axe.run(document, options);
    for (const animation of waiting) if (animation.playState === "paused") animation.play();
    return violations
      .filter(({ impact }) => impact === "serious" || impact === "critical")
      .map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html.slice(0, 120)).join(" | ")}`);
  }, rules);
}
