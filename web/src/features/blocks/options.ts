// The options of a bot's select under their headings. Tests: test/features/blocks/options.test.ts

import type { BlockOption } from "../../generated/api.ts";

export interface OptionGroup {
  /** Empty for options without one. */
  heading: string;
  /** `index` counts through all groups: it is what the bot is sent. */
  options: { index: number; label: string }[];
}

export function grouped(options: readonly BlockOption[]): OptionGroup[] {
  const groups: OptionGroup[] = [];
  for (const [index, { label, group: heading = "" }] of options.entries()) {
    const last = groups.at(-1);
    if (last?.heading === heading) last.options.push({ index, label });
    else groups.push({ heading, options: [{ index, label }] });
  }
  return groups;
}
