// Messages that are built by the grammar come back as the tree that they were built from.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import "../../fakes/seed.ts";
import { outline } from "./outline.ts";

/** A text, and the outline that it must have. */
type Written = readonly [text: string, outline: string];

function joined(parts: readonly Written[], inText: string, inOutline = inText): Written {
  return [parts.map((part) => part[0]).join(inText), parts.map((part) => part[1]).join(inOutline)];
}

const word = fc.constantFrom("a", "Berth", "größe", "שלום", "x2", "snake_case");

const leaf = fc.tuple(word, fc.nat({ max: 4 })).map(([text, kind]): Written => {
  const address = "https://a.example/_b_/c";
  if (kind === 0) return [`\`*${text}*\``, `code(*${text}*)`];
  if (kind === 1) return [`[${text}](${address})`, `a:${address}(${text})`];
  return [text, text];
});

const MARKS = [
  ["**", "strong"],
  ["*", "emphasis"],
  ["~~", "strike"],
] as const;

/** Words with formatting in each other. No kind is nested in itself. */
function line(marks: readonly (typeof MARKS)[number][]): fc.Arbitrary<Written> {
  const formatted = marks.map(([sign, kind]) =>
    line(marks.filter(([other]) => other !== sign)).map(
      ([text, inner]): Written => [`${sign}from ${text} to${sign}`, `${kind}(from ${inner} to)`],
    ),
  );
  const part = fc.oneof({ weight: 4, arbitrary: leaf }, ...formatted);
  return fc.array(part, { minLength: 1, maxLength: 2 }).map((parts) => joined(parts, " "));
}

const inline = line(MARKS);
const paragraph = inline.map(([text, inner]): Written => [text, `p(${inner})`]);
const pair = fc.tuple(inline, inline);

function list(isOrdered: boolean): fc.Arbitrary<Written> {
  return fc.array(paragraph, { minLength: 2, maxLength: 3 }).map((items) => {
    const lines = items.map(([text], index) => `${isOrdered ? `${index + 1}.` : "-"} ${text}`);
    return [lines.join("\n"), `${isOrdered ? "ol1" : "ul"}(${joined(items, "; ")[1]})`];
  });
}

const simple = fc.oneof(
  list(true),
  list(false),
  inline.map(([text, inner]): Written => [`## ${text}`, `h(${inner})`]),
  inline.map(([text]): Written => [`\`\`\`js\n> ${text}\n\`\`\``, `pre:js(> ${text})`]),
  fc.tuple(pair, pair).map(([head, row]): Written => {
    const [top, bottom] = [joined(head, " | ", "|"), joined(row, " | ", "|")];
    return [`| ${top[0]} |\n|---|---|\n| ${bottom[0]} |`, `table(${top[1]} / ${bottom[1]})`];
  }),
);

function quoted([text, inner]: Written): Written {
  return [text.replace(/^/gm, "> "), `quote(${inner})`];
}

const block = fc.oneof(simple, simple.map(quoted), paragraph.map(quoted).map(quoted));

test("property: parses nested formatting in every kind of block", () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(paragraph, block), { minLength: 1, maxLength: 2 }), (pairs) => {
      const [text, expected] = joined(pairs.flat(), "\n", " ");
      assert.equal(outline(text), expected, JSON.stringify(text));
    }),
    { numRuns: 300 },
  );
});
