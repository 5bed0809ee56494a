// Builds the Debian package of a binary, and caches it in target/servers.

import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, rename, rm } from "node:fs/promises";
import path from "node:path";

import { run, sh } from "./shell.mjs";

export const ROOT = path.resolve(import.meta.dirname, "../../..");
const CACHE = path.join(ROOT, "target/servers");
const PACKAGE = "services/cli/package";

/**
 * Returns the path of the package.
 * @param {string} binary
 * @param {string} [release] the commit of a release, whose units and maintainer scripts the package then has
 */
export async function debianPackage(binary, release) {
  const files = `stat -Lc '%n %s %Y' "$1" $(find "$2" -type f | sort) | sha256sum | cut -c1-12`;
  const kind = release ?? "current";
  const name = `${kind}-${(await sh(files, binary, path.join(ROOT, PACKAGE))).trim()}.deb`;
  const cached = path.join(CACHE, name);
  if (existsSync(cached)) return cached;
  await mkdir(CACHE, { recursive: true });
  for (const old of await readdir(CACHE))
    if (old.startsWith(`${kind}-`) && old !== name) await rm(path.join(CACHE, old), { force: true });
  const out = await mkdtemp(path.join(CACHE, "build-"));
  try {
    const env = { ...process.env, OUT: out, DPKG_DEB_COMPRESSOR_TYPE: "none" };
    const sources = release === undefined ? ROOT : path.join(out, "sources");
    if (release !== undefined)
      await sh(`mkdir "$3" && git -C "$1" archive "$2" | tar -x -C "$3"`, ROOT, release, sources);
    // COMPAT(1.1): the package's scripts were in another folder. Use PACKAGE for the release too.
    const scripts = existsSync(path.join(sources, PACKAGE)) ? PACKAGE : "services/chatterbox/package";
    await run([path.join(sources, scripts, "build.sh"), path.resolve(binary)], { env });
    const built = (await readdir(out)).find((file) => file.endsWith(".deb"));
    await rename(path.join(out, built), cached);
  } finally {
    await rm(out, { recursive: true });
  }
  return cached;
}
