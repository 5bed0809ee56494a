// Decides whether a resource has levelled off. docs/chaos.md explains the rule.

const SHARE = 0.04;
const LATE_FACTOR = 4;
const SAMPLES_MIN = 12;

/** A leak raises the low values too, whereas a burst of work does not. @param {number[]} values */
const lowerQuartile = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 4)];

/**
 * `values` are evenly spaced, and the first quarter is warm-up. `noise` is growth that is too small to count.
 * @type {(values: number[], noise: number) => {levels: number[], problem?: string}}
 */
export function judgeLevel(values, noise) {
  if (values.length < SAMPLES_MIN || !values.every(Number.isFinite))
    return { levels: [], problem: "lacks samples" };
  const quarter = values.length / 4;
  const levels = [1, 2, 3].map((part) => lowerQuartile(values.slice(part * quarter, (part + 1) * quarter)));
  const [first, second, third] = levels;
  const allowance = noise + SHARE * Math.abs(first);
  if (Math.min(second - first, third - second) > allowance) return { levels, problem: "keeps growing" };
  if (third - Math.max(first, second) > LATE_FACTOR * allowance) return { levels, problem: "grows late" };
  return { levels };
}
