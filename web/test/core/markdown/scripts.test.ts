// Formatting, links and mentions work in scripts without spaces, and in Arabic and Hebrew.

import assert from "node:assert/strict";
import test from "node:test";

import { indexNames, mentions } from "../../../src/core/markdown/mentions.ts";
import { plainSnippet } from "../../../src/core/markdown/snippet.ts";
import { outline } from "./outline.ts";

function check(cases: Record<string, string>): void {
  for (const [text, wanted] of Object.entries(cases)) assert.equal(outline(text), `p(${wanted})`, text);
}

test("formats Japanese, Chinese and Korean next to punctuation", () => {
  check({
    "これは**「重要」**な点です。**注意：**本文": "これはstrong(「重要」)な点です。strong(注意：)本文",
    "**第1章**と本文**第2章**": "strong(第1章)と本文strong(第2章)",
    "**（必須）**API、v2**「新」**です": "strong(（必須）)API、v2strong(「新」)です",
    "**重要**(注)と**𠮷野 家**𠮷": "strong(重要)(注)とstrong(𠮷野 家)𠮷",
    "サーバー*「設定」*とユーザー`id`を***「両方」***で":
      "サーバーemphasis(「設定」)とユーザーcode(id)をstrong(emphasis(「両方」))で",
    "这是**“重点”**内容，**注意。**然后": "这是strong(“重点”)内容，strong(注意。)然后",
    "이것은**(중요)**입니다 **Python(파이썬)**은": "이것은strong((중요))입니다 strong(Python(파이썬))은",
    "価格は~~50~~40円、これは~~間違い~~正解、~~「旧」~~新":
      "価格はstrike(50)40円、これはstrike(間違い)正解、strike(「旧」)新",
  });
});

test("leaves footnote stars, tildes that lengthen a word, and underscores as typed", () => {
  for (const text of [
    "注*1と注*2",
    "好的~~谢谢~~再见~~",
    "네~~ 감사합니다~~",
    "10時~12時と13時~15時",
    "売上_東京_最新",
  ])
    assert.equal(outline(text), `p(${text})`);
});

test("formats Arabic and Hebrew after a prefix and before their punctuation", () => {
  check({
    "هذا **نص مهم**، و**نص آخر**؟ *مائل*؛": "هذا strong(نص مهم)، وstrong(نص آخر)؟ emphasis(مائل)؛",
    "و~~قديم~~ الـ`API` \u200f*نص*\u200f": "وstrike(قديم) الـcode(API) \u200femphasis(نص)\u200f",
    "ב**טקסט חשוב** ה־*API* ב`git`": "בstrong(טקסט חשוב) ה־emphasis(API) בcode(git)",
    "ג`ירפה וצ`יפס": "ג`ירפה וצ`יפס",
  });
});

test("ends a URL where the sentence continues", () => {
  const link = (url: string) => `a:${new URL(url).href}(${url})`;
  check({
    "https://a.exampleを見て": `${link("https://a.example")}を見て`,
    "http://localhost:3000에서": `${link("http://localhost:3000")}에서`,
    "詳細は**https://a.example/x**を見て": `詳細はstrong(${link("https://a.example/x")})を見て`,
    "https://www.abc商店.example/C言語": link("https://www.abc商店.example/C言語"),
  });
});

test("finds mentions with full-width signs, and without spaces around them", () => {
  const index = (...names: string[]) => indexNames(names.map((name, id) => ({ id, name })));
  const names = { people: index("田中 太郎", "佐藤＠営業", "أحمد", "Ann"), rooms: index("会議") };
  const found = (text: string) =>
    mentions(text, names).flatMap((part) => (part.kind === "text" ? [] : part.text));
  assert.deepEqual(found("明日は＠田中　太郎さんと＠Ann、＃会議で"), ["＠田中　太郎", "＠Ann", "＃会議"]);
  assert.deepEqual(found("＠channel：＠佐藤＠営業！＠Ann/＠here"), [
    "＠channel",
    "＠佐藤＠営業",
    "＠Ann",
    "＠here",
  ]);
  assert.deepEqual(found("و@أحمد، هل رأيت @Ann؟"), ["@أحمد", "@Ann"]);
  assert.deepEqual(found("bob＠Ann.example"), []);
});

test("a search snippet that is cut within bold text has no stars", () => {
  assert.deepEqual(plainSnippet([{ text: "…重要**な点と**「注意」**と**次の…" }]), [
    { text: "…重要な点と「注意」と次の…" },
  ]);
});
