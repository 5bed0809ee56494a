// Reads the code blocks of the manual, and runs them as a reader would.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";

import { CHATTERBOX } from "../../../support/cluster.mjs";

const DOCS = path.resolve(import.meta.dirname, "../../../../docs");

/** @typedef {{page: string, language: string, code: string}} Block */

/** @type {Block[]} */
export const BLOCKS = ["../README.md", ...readdirSync(DOCS, { recursive: true })]
  .filter((page) => page.endsWith(".md"))
  .flatMap((page) =>
    Array.from(
      readFileSync(path.join(DOCS, page), "utf8").matchAll(/^ *```(\w*)\n(.*?)^ *```/gms),
      ([, language, code]) => ({ page, language, code }),
    ),
  );

/** The first block of a page that contains the text. @type {(page: string, text: string) => Block} */
export function example(page, text) {
  const found = BLOCKS.find((block) => block.page === page && block.code.includes(text));
  assert.ok(found, `docs/${page} has no example with '${text}'`);
  return found;
}

/** A shell on a test cluster. */
export class Reader {
  /** The blocks that have run. @type {Set<Block>} */
  done = new Set();

  /** @param {import("../../../support/cluster.mjs").Cluster} cluster @param {string} folder the working directory */
  constructor(cluster, folder) {
    this.cluster = cluster;
    this.folder = folder;
  }

  /**
   * Returns the output. Fails if a command fails, or if curl gets an error status.
   * @param {Block} block
   * @param {{env?: Record<string, string>, replace?: Record<string, string>, print?: string}} [options]
   *   `replace`: the values of placeholders; `print`: a variable to print afterwards
   */
  async run(block, { env, replace, print } = {}) {
    const { url, data } = this.cluster;
    const values = {
      ...replace,
      "https://chat.example.org": url,
      "http://127.0.0.1:1050": url,
      "/srv/chatterbox": data,
      " /backups": " backups",
    };
    let { code } = block;
    for (const [placeholder, value] of Object.entries(values)) code = code.replaceAll(placeholder, value);
    for (const [, host] of code.matchAll(/\w+:\/\/([\w.-]+)/g))
      assert.match(host, /^(localhost|127\.0\.0\.1)$/, `replace ${host} in docs/${block.page}`);
    const prelude = 'curl() { command curl --no-progress-meter --fail "$@"; }';
    const script = [prelude, code, print ? `printf %s "$${print}"` : ""].join("\n");
    const { stdout } = await promisify(execFile)("bash", ["--norc", "-euo", "pipefail", "-c", script], {
      cwd: this.folder,
      env: {
        PATH: `${path.dirname(CHATTERBOX)}:${process.env.PATH}`,
        HOME: this.folder,
        CHATTERBOX_DATA: data,
        ...env,
      },
    });
    this.done.add(block);
    return stdout;
  }
}
