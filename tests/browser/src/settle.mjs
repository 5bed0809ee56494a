// Waits for the page to finish rendering, for checks that measure it once and cannot be repeated.

/** Longer animations are spinners and delayed hints, which do not move other elements. */
const ANIMATION_MS_MAX = 1_000;

/** Returns after two frames with their effects, and after the short animations have ended. */
export function settle(page) {
  return page.evaluate(async (longest) => {
    const frame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    await frame();
    await frame();
    const short = document.getAnimations().filter((one) => one.effect.getComputedTiming().endTime <= longest);
    await Promise.allSettled(short.map((one) => one.finished));
  }, ANIMATION_MS_MAX);
}
