// Addresses are found in sentences of any language, and end where a person sees their end.

import assert from "node:assert/strict";
import test from "node:test";

import { safeAddress } from "../../../src/core/markdown/address.ts";
import type { Inline } from "../../../src/core/markdown/inline.ts";
import { parse } from "../../../src/core/markdown/parse.ts";

function links(text: string): string[] {
  const [block] = parse(text);
  const found = (part: Inline): string[] =>
    part.kind === "link" ? [part.address] : "children" in part ? part.children.flatMap(found) : [];
  return block?.kind === "paragraph" ? block.children.flatMap(found) : [];
}

test("finds an address beside any sign", () => {
  const url = "https://example.org/a";
  for (const text of [
    ...["siehe (URL), bitte", "URL.", "URL?!", "URL:", "[URL]", "<URL>", "'URL'", '"URL"', "`x`URL"],
    ...["**URL**", "*URL*", "_URL_", "~~URL~~", "*siehe URL*", "→URL", "Link=URL", "=>URL", "a|URL"],
    ...["„URL“", "‚URL‘", "»URL«", "“URL”", "«URL»", "URL…", "URL“,"],
    ...["见URL", "见URL。", "URL，好", "（URL）", "「URL」", "URL、", "URL！"],
    ...["انظر URL، شكرا", "URL؟", "ראה URL.", "\u202bURL\u202c", "\u2067URL\u2069"],
  ])
    assert.deepEqual(links(text.replace("URL", url)), [url], text);
});

test("keeps what belongs to an address", () => {
  for (const [text, address] of [
    ["https://de.wikipedia.org/wiki/Ort_(Film)"],
    ["(https://de.wikipedia.org/wiki/Ort_(Film))", "https://de.wikipedia.org/wiki/Ort_(Film)"],
    ["https://a.example/x?a=1&b=[2]#c/@d"],
    ["https://a.example/a_b*c~d__e"],
    ["https://übung.example/", "https://xn--bung-zra.example/"],
    ["https://例え.example/中文", "https://xn--r8jz45g.example/%E4%B8%AD%E6%96%87"],
    ["http://localhost:3000"  , "http://localhost:3000/"],
    ["http://[::1]:80/a", "http://[::1]/a"],
    ["HTTPS://A.example", "https://a.example/"],
    ["www.a.example.", "http://www.a.example/"],
    ["mail an me@a.example.", "mailto:me@a.example"],
    ["交给ann.lee+x@a.example处理", "mailto:ann.lee+x@a.example"],
    ["Ann <ann@a.example>", "mailto:ann@a.example"],
  ] as const)
    assert.deepEqual(links(text), [address ?? text], text);
});

test("makes no link of another thing", () => {
  for (const text of [
    ...["https://", "http://,", "www.", "a.example", "@a.example", "a@b", "xhttps://a.example"],
    ...["react@18.2.0", "icon@2x.png", "git@host.example:a/b", "https://good.example@evil.example/"],
  ])
    assert.deepEqual(links(text), [], text);
});

test("accepts only web and e-mail addresses that do not hide their host", () => {
  for (const good of ["https://a.example/", "http://a.example/x?y#z", "mailto:a@b.example"])
    assert.equal(safeAddress(good), good);
  for (const bad of [
    "javascript:alert(1)",
    " javascript:alert(1)",
    "java\nscript:alert(1)",
    "data:text/html,x",
    "//a.example",
    "/api/v1/sign-out",
    "https://good.example@evil.example/",
    "https://",
    "",
  ])
    assert.equal(safeAddress(bad), undefined, bad);
});
