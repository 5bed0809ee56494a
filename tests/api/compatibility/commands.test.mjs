// Many commands in the manual need servers, root or a bucket. This test checks that they and their options exist.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { BLOCKS } from "./src/manual.mjs";

/** The program's name as a command, and not as a namespace, user or directory. */
const COMMAND =
  /(?:^ *(?:\$ )?|sudo (?:-u \w+ )?|[|&] +|=\S+ +|\/usr\/local\/bin\/)chatterbox +([a-z][^#|&<>\n]*)/gm;

const helps = new Map();

function helpOf(words) {
  const key = words.join(" ");
  if (!helps.has(key)) helps.set(key, execFileSync(CHATTERBOX, [...words, "--help"], { encoding: "utf8" }));
  return helps.get(key);
}

/** The words of a command line that its help does not list. */
function unknownWords(line) {
  const words = line.trim().split(/ +/);
  const command = [];
  for (const word of words) {
    const help = helpOf(command);
    if (/^[a-z-]+$/.test(word) && new RegExp(`^  ${word}  `, "m").test(help)) command.push(word);
    else if (/^Usage: .*<COMMAND>/m.test(help)) return [word];
    else break;
  }
  const options = helpOf(command).match(/(?<=^ +(-\w, )?)--[a-z0-9-]+/gm);
  return words
    .map((word) => word.split("=")[0])
    .filter((word) => /^--\w/.test(word) && !options.includes(word));
}

test("each chatterbox command in the manual exists, with all its options", () => {
  const lines = BLOCKS.filter(({ language }) => ["sh", "console", "cron"].includes(language)).flatMap(
    ({ page, code }) =>
      Array.from(code.replaceAll("\\\n", " ").matchAll(COMMAND), ([, line]) => ({ page, line })),
  );
  assert.ok(lines.length > 50, `only ${lines.length} commands were found`);
  const unknown = lines.flatMap(({ page, line }) =>
    unknownWords(line).map((word) => `${page}: ${word} in '${line}'`),
  );
  assert.deepEqual(unknown, []);
});

test("notices an unknown command or option", () => {
  assert.deepEqual(unknownWords("bakup --keep 1"), ["bakup"]);
  assert.deepEqual(unknownWords("user lost"), ["lost"]);
  assert.deepEqual(unknownWords("backup check DIR --keep 1 --identity=key.txt"), ["--keep"]);
});
