// `node --test` gives each file its own process. Files that are loaded together can share a cluster.

import { readdirSync } from "node:fs";
import path from "node:path";
import { before } from "node:test";
import { pathToFileURL } from "node:url";

async function importAll(folder) {
  const names = readdirSync(folder).filter((name) => name.endsWith(".test.mjs"));
  for (const name of names.sort()) await import(pathToFileURL(path.join(folder, name)));
}

/** Declares the tests of every file in a folder. @param {string} folder */
export function loadTests(folder) {
  const loaded = importAll(folder);
  // Otherwise the first file's tests could finish, and stop the cluster, while the next file is loading.
  before(() => loaded);
  return loaded;
}
