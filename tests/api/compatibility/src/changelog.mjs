// The headings of CHANGELOG.md say which release is the previous one. The first section describes the version
// in development, whether its heading is "Unreleased" or already a number. The second is the previous release.

import { readFileSync } from "node:fs";

const CHANGELOG = new URL("../../../../CHANGELOG.md", import.meta.url);

/** @type {(text?: string) => {changes: string, previousRelease: string}} */
export function readChangelog(text = readFileSync(CHANGELOG, "utf8")) {
  const [, changes, previous = ""] = text.split(/^## /m);
  const previousRelease = /^\d+\.\d+\.\d+/.exec(previous)?.[0];
  if (!previousRelease)
    throw new Error("the second section of CHANGELOG.md must be a release, such as '## 1.1.0'");
  return { changes, previousRelease };
}
