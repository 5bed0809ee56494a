// What people type and paste without a thought of formatting is shown as typed. Each text was
// changed by the rules of Markdown, here or in other chats.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import { parse } from "../../../src/core/markdown/parse.ts";
import "../../fakes/seed.ts";
import { outline, textsOf } from "./outline.ts";

const AS_TYPED = {
  "figures and calculations": [
    "5*4*3 m",
    "2*3*4 = 24, 2**3**2 = 512, x**2 + y**2",
    "20~30 Leute, 40~50 Stühle",
    "~20 Leute, ~30 Stühle, (~5), ~6~7",
    "- 5 °C",
    ">5 Leute, <3",
    "+49 (0)30 123-456*7, *100#, 0171~1234",
    "a * b * c und (3*4)*5",
  ],
  "dates, numbers and agenda points": [
    "24. Dezember: Feier\n31. Dezember: Silvester",
    "3. Oktober ist frei",
    "2026. Ein gutes Jahr",
    "2. Budget\n5. Verschiedenes",
    "3. c\n2. b\n1. a",
    "01. Januar\n02. Februar",
    "1. eins\n1. zwei",
    "# 1 in den Charts\nund # 2",
  ],
  "stars and signs of German and other languages": [
    "Liebe Kolleg*innen und Mitarbeiter*innen",
    "Preis* ab 5 €* (*zzgl. Versand)",
    "* zzgl. Versand",
    "*Dienstag",
    "Wie geht`s? Hab`s gesehen",
    "안녕~ 잘 지내~?",
    "你好~谢谢~",
    "好的~~谢谢~~",
  ],
  "paths, patterns and code": [
    "\\\\server\\daten\\_neu",
    "C:\\Daten\\_neu_\\*.txt",
    "~/a:~/b und ~/bin",
    "*.png,*.jpg; *.* **/*.ts,**/*.js **/node_modules/**",
    "src/**/*.test.ts src/*/a/*/b",
    "^\\d+\\.\\d*_*$ [^*]*\\*[^*]* (.*)_(.*)_(.*)",
    "__init__.py, __init__ und __main__",
    "snake_case_name _private und obj._x_y",
    "f(*args, **kwargs), char *a, *b, **argv",
    "SELECT count(*), sum(x*y), max(*)",
    "/*x*/ /* y */ /** z */",
    "*/5 * * * *",
    ">>> print(1)",
    "# apt update\napt upgrade",
    "x = 1\n# fertig",
    "\tfoo()\n\tbar()",
    "    if x:\n        y()",
    "npm i react@18.2.0 icon@2x.png git@host.example:a/b @ann@social.example",
    "&amp; &lt; <b>x</b> <!-- y -->",
    "\\*a\\* \\_b\\_ \\`",
    "o\tTim",
    "***",
    "___",
    "****** sch***e",
    "[a]: b [x] y ![z]",
  ],
  "smileys": [
    "¯\\_(ツ)_/¯",
    "¯_(ツ)_/¯",
    "-_- >_< ^_^ o_o *_* (*_*) (*^_^*) (>_<) ._. T_T",
    ">_<",
    ">:(",
    ":* bis morgen :*",
  ],
  "pros and cons": ["+ schnell\n- teuer\n+ leise", "+ a\n+ b"],
  "spaces and lines": ["a   b\n  c\n\n\nd", "Name:\tAnn", "a  \nb\\\nc"],
};

for (const [what, texts] of Object.entries(AS_TYPED))
  test(`keeps ${what} as typed`, () => {
    for (const text of texts) assert.equal(outline(text), `p(${text})`);
  });

/** Signs, and pieces around which they meet. */
const piece = fc.constantFrom(
  ...["*", "**", "***", "_", "__", "~", "~~", "`", "``", "```", "[", "](", ")", "!", "|", "\\"],
  ...["> ", ">", "- ", "* ", "+ ", "1. ", "2) ", "# ", "## ", "---", "- [x] ", "\t", '"', '""'],
  ...["\n", "\n\n", "\n  ", " ", "    ", "a", "b c", "ab", "7", "ß", "שלום", "見", "🎉", ".", ",", ":"],
  ...["https://a.example/b", "www.a.example", "a@b.example", "|--|", "| a | b |\n|--|--|\n"],
);

test("property: draws every character in its order, but for signs and white space", () => {
  fc.assert(
    fc.property(fc.array(fc.oneof(piece, fc.string()), { maxLength: 30 }), (pieces) => {
      const text = pieces.join("");
      const drawn = textsOf(parse(text));
      const signs = /[\s*_~`>#+\-\d.)\]([!|\\":x•·▪o]/gu;
      let from = 0;
      for (const char of drawn.replace(/\s/g, "")) {
        const at = text.indexOf(char, from);
        assert.ok(at >= 0, `${JSON.stringify(text)}: ${JSON.stringify(char)} was not typed there`);
        from = at + char.length;
      }
      // The target of a link with a text of its own is in the title of the link.
      if (text.includes("](")) return;
      assert.equal(drawn.replace(signs, ""), text.replace(signs, ""), JSON.stringify(text));
    }),
    { numRuns: 5_000 },
  );
});

test("property: a text without signs is drawn as typed", () => {
  const word = fc.constantFrom("a", "Bc,", "déf.", "שלום", "見る", "🎉", "42", "x2", "(g)", "k?", " ", "\n", "  ");
  fc.assert(
    fc.property(fc.array(word, { maxLength: 40 }), (words) => {
      const text = words.join("").replace(/^\s*\n/, "").trimEnd();
      assert.equal(textsOf(parse(text)), text);
    }),
  );
});

test("property: the time is linear in the length of the text", () => {
  const length = 32 * 1024;
  fc.assert(
    fc.property(fc.array(piece, { minLength: 1, maxLength: 5 }), (pieces) => {
      const part = pieces.join("");
      const text = part.repeat(Math.ceil(length / part.length));
      // Not the time of the clock, which also passes for other programs.
      const began = process.cpuUsage();
      parse(text);
      const used = process.cpuUsage(began);
      const ms = (used.user + used.system) / 1_000;
      // Some 50 ms. A quadratic time would be seconds.
      assert.ok(ms < 1_000, `${JSON.stringify(part)}: ${ms.toFixed(0)} ms`);
    }),
    { numRuns: 200, examples: [[["*", "\n  ", "```", "* "]], [[">", "\n  "]]] },
  );
});
