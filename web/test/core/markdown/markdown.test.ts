// The notation that people use in a chat is parsed. Other text: as-typed.test.ts

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import { parse } from "../../../src/core/markdown/parse.ts";
import { isLong } from "../../../src/features/message-body/fold.ts";
import "../../fakes/seed.ts";
import { outline } from "./outline.ts";

function check(text: string, wanted: string): void {
  assert.equal(outline(text), wanted, JSON.stringify(text));
}

test("parses emphasis, code and links", () => {
  check("a *b* **c** ~~d~~ `e *f*`", "p(a emphasis(b) strong(c) strike(d) code(e *f*))");
  check("_a b_, __a b__, ~a b~", "p(emphasis(a b), strong(a b), strike(a b))");
  check("***a*** **b *c*** *d **e***", "p(strong(emphasis(a)) strong(b emphasis(c)) emphasis(d strong(e)))");
  check('(*a*), **"b"**! *c*/*d* **e:** f', 'p((emphasis(a)), strong("b")! emphasis(c)/emphasis(d) strong(e:) f)');
  check("***a** b* **Name:**Ann", "p(emphasis(strong(a) b) strong(Name:)Ann)");
  check("**K**ünstliche **neu**er Vor**name**", "p(strong(K)ünstliche strong(neu)er Vorstrong(name))");
  check("这是**重点**内容和*重点*内容", "p(这是strong(重点)内容和emphasis(重点)内容)");
  check("**two\nlines** **not\n\nthese**", "p(strong(two\nlines) **not\n\nthese**)");
  check("**@Ann** *#general* 🎉*x*🎉", "p(strong(@Ann) emphasis(#general) 🎉emphasis(x)🎉)");
  check("``a ` b`` `` `c` `` ` d `", "p(code(a ` b) code(`c`) code( d ))");
  check("[a](https://a.example/b)", "p(a:https://a.example/b(a))");
  check("[[X-1] a](https://a.example/b_(c))", "p(a:https://a.example/b_(c)([X-1] a))");
  check("![cat](https://a.example/c.png)", "p(a:https://a.example/c.png(cat))");
});

test("keeps line breaks and blank lines", () => {
  check("one\ntwo", "p(one\ntwo)");
  check("one\r\n\r\n\r\ntwo", "p(one\n\n\ntwo)");
  check("title\n---\na", "p(title) rule p(a)");
  check("# title", "h(title)");
  check("# Title\nSome text", "h(Title) p(Some text)");
  check("## title\ntext", "h(title) p(text)");
  check("#room", "p(#room)");
});

test("keeps every character of code", () => {
  check("```rust\nfn f() {}\n\n  <b>\n```", "pre:rust(fn f() {}\n\n  <b>)");
  check("```\nx", "pre:(x)");
  check("```\n\ta\n  b  \n```", "pre:(\ta\n  b  )");
  check("```md\n```js\na\n```", "pre:md(```js\na)");
});

test("begins and ends code within a line", () => {
  check("Fehler: ```\nzeile\n```\nKann jemand helfen?", "p(Fehler:) pre:(zeile) p(Kann jemand helfen?)");
  check("```a = 1\nb = 2``` geht nicht", "pre:(a = 1\nb = 2) p(geht nicht)");
  check("hier ```a b``` und\n```c```", "p(hier code(a b) und\ncode(c))");
  check("- Fehler: ```\nzeile\n```\n- b", "ul(p(Fehler:) pre:(zeile); p(b))");
  check("drei ``` sind Code", "p(drei ``` sind Code)");
  check("> ```\n> a\n> ```\nb", "quote(pre:(a)) p(b)");
});

test("parses lists and checkboxes", () => {
  check("- a\n- b\n  - c", "ul(p(a); p(b) ul(p(c)))");
  check("3. a\n4. b", "ol3(p(a); p(b))");
  check("1) a\n2) b", "ol1)(p(a); p(b))");
  check("1. a\n   - b\n\n   c\n\n2. d", "ol1(p(a) ul(p(b)) gap p(c); p(d))");
  check("- [x] a\n- [ ] b", "ul([x]p(a); [ ]p(b))");
  check("1. [x] a\n2. b", "ol1(p([x] a); p(b))");
  check("•\ta\no\tb\n•\tc", "ul(p(a); p(b); p(c))");
  check("- Milch\n- Brot\nDanke!", "ul(p(Milch); p(Brot)) p(Danke!)");
});

test("ends a quote with its last sign", () => {
  check("> a\n> b\n\nc", "quote(p(a\nb)) gap p(c)");
  check("\n> a\n\n\nb\n\n- c\n- d\n\n> e\n", "quote(p(a)) gap p(b) gap ul(p(c); p(d)) gap quote(p(e))");
  check("> Wann?\nMorgen um 9", "quote(p(Wann?)) p(Morgen um 9)");
  check(">Wann?\n>> Heute", "quote(p(Wann?) quote(p(Heute)))");
});

test("parses tables", () => {
  check("| a | b |\n|---|--:|\n| 1 | *2* |\nc", "table(a|b / 1|emphasis(2)) p(c)");
  check("a | b\n--|--\n1 \\| 2 | 3", "table(a|b / 1 | 2|3)");
  check("a | b\nc | d", "p(a | b\nc | d)");
});

test("parses the cells of a spreadsheet", () => {
  check("\tQ1\tQ2\nUmsatz\t10\t12", "cells(|Q1|Q2 / Umsatz|10|12)");
  check('Ort\tZeit\n"Saal 1\n(""Nord"")"\t9 Uhr\nHof\t"10"', 'cells(Ort|Zeit / Saal 1\n("Nord")|9 Uhr / Hof|"10")');
  check("Plan:\na\tb\tc\nd\te\tf\ng\th", "p(Plan:) cells(a|b|c / d|e|f / g|h|)");
  check("a\tb\nc\td\nDanke", "cells(a|b / c|d) p(Danke)");
  const [sums] = parse("Ort\tSumme\nHof\t1.200,50 €\nSaal\t-3");
  assert.deepEqual(sums?.kind === "table" && sums.align, [undefined, "right"]);
});

test("leaves unsupported markup as typed", () => {
  check("<div>\n\n*x*\n\n</div>", "p(<div>\n\nemphasis(x)\n\n</div>)");
  check("[a](javascript:alert(1))", "p([a](javascript:alert(1)))");
  check("[a]: https://a.example", "p([a]: a:https://a.example/(https://a.example))");
});

test("property: keeps every word of a plain text", () => {
  const word = fc.stringMatching(/^[a-z]{1,8}$/);
  fc.assert(
    fc.property(fc.array(word, { minLength: 1 }), (words) => {
      check(words.join(" "), `p(${words.join(" ")})`);
    }),
  );
});

test("collapses long messages", () => {
  for (const [text, expected] of [
    ["x\n".repeat(20), false],
    ["x\n".repeat(25), true],
    ["x".repeat(2_001), true],
    [`[x](https://a.example/${"x".repeat(2_001)})`, false],
  ] as const)
    assert.equal(isLong(parse(text)), expected, text.slice(0, 9));
});
