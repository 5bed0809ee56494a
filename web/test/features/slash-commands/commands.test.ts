// A known command at the very start is a command. Paths are not even mistaken for one.

import assert from "node:assert/strict";
import test from "node:test";

import { addresseeIn, peopleIn, statusIn } from "../../../src/features/slash-commands/command-arguments.ts";
import { COMMANDS, commandIn, messageOf, nearest } from "../../../src/features/slash-commands/commands.ts";
import { COMMAND_START } from "../../../src/features/slash-commands/looks-like-command.ts";
import { inlines } from "../../../src/core/markdown/inline.ts";
import { parse } from "../../../src/core/markdown/parse.ts";

function sent(typed: string): string | undefined {
  const command = commandIn(typed);
  assert.ok(command, typed);
  return messageOf(command);
}

test("recognises a command in any letter case, with and without a text", () => {
  const cases: [string, string, string][] = [
    ["/me waves", "me", "waves"],
    ["/Me waves", "me", "waves"],
    ["/SHRUG", "shrug", ""],
    ["/status ", "status", ""],
    ["/topic  Lunch \n", "topic", "Lunch"],
    ["/remind me in 5 minutes to buy\n- milk", "remind", "me in 5 minutes to buy\n- milk"],
  ];
  for (const [typed, name, text] of cases) assert.deepEqual(commandIn(typed), { name, text }, typed);
});

test("leaves every other text alone", () => {
  for (const typed of [
    "/etc/hosts is broken",
    "/usr",
    "/",
    "//",
    "/ me",
    "/shruggy",
    "/me/sessions fails",
    "/me, myself and I",
    "/topic: lunch",
    " /me waves",
    "\n/me waves",
    "see /me waves",
    "/status returns 200\n/health returns 500",
    "/me returns the user\n\n/me/sessions returns the sessions",
    "/invite @Ann\nWelcome!",
    "/toString",
    "/constructor",
  ])
    assert.equal(commandIn(typed), undefined, typed);
});

test("holds back what may be meant as a command, but no path", () => {
  for (const typed of ["/deploy", "/db-2_x\nselect 1", "/tmp is full", " /msg @Ben", "\n/MSG@Ben", "/msg: hi", "/überweise"])
    assert.ok(COMMAND_START.test(typed), typed);
  for (const typed of ["/etc/hosts is broken", "/index.html", "/", "/ deploy", "// note", "see /me", "deploy"])
    assert.ok(!COMMAND_START.test(typed), typed);
});

test("names the nearest command only if one is near", () => {
  const cases = { remnid: "remind", reminder: "remind", mgs: "msg", hlep: "help", inv: "invite", me: "me", giphy: undefined, x: undefined };
  for (const [typed, name] of Object.entries(cases)) assert.equal(nearest(typed, COMMANDS), name, typed);
});

test("splits a direct message into its reader and its text", () => {
  const known = [
    { id: 1, name: "Ann" },
    { id: 2, name: "Ann Lée" },
  ];
  const cases: [string, ReturnType<typeof addresseeIn>][] = [
    ["@Ann hello", { user: 1, text: "hello" }],
    ["ann lee: two\nlines", { user: 2, text: "two\nlines" }],
    ["@Ann Lee is late", { ambiguous: ["@Ann", "@Ann Lee"] }],
    ["@Ann: Lee is late", { user: 1, text: "Lee is late" }],
    ["@Ann Lee", { user: 2, text: "" }],
    ["@Ann", { user: 1, text: "" }],
    ["@Ann :tada:", { user: 1, text: ":tada:" }],
    ["@Anne hello", { unknown: "Anne" }],
    ["@Ann-Marie hello", { unknown: "Ann-Marie" }],
    ["tell @Ann hello", { unknown: "tell" }],
    ["@room hello", { unknown: "room" }],
  ];
  for (const [typed, wanted] of cases) assert.deepEqual(addresseeIn(typed, known), wanted, typed);
});

test("shows `/me` in italics, whatever the text contains", () => {
  for (const text of ["waves", "waves at @Ann", "likes 5*4", "is at ~20 %", "opens a/b/", "says “hi”, twice…", "👋"]) {
    const message = sent(`/me ${text}`) ?? "";
    assert.equal(inlines(message)[0]?.kind === "emphasis" || message === text, true, message);
  }
  assert.equal(sent("/me waves"), "*waves*");
  assert.equal(sent("/me is *very* happy"), "_is *very* happy_");
  assert.equal(sent("/me"), undefined);
});

test("shows the whole shrug, behind any text", () => {
  assert.equal(sent("/shrug"), "¯\\_(ツ)_/¯");
  assert.equal(sent("/shrug no idea"), "no idea ¯\\_(ツ)_/¯");
  for (const text of ["", "no idea", "_maybe", "some_name_", "*why* _not_", "a\nb", "`code`", "```\ncode\n```", "- a\n- b", "> quote"]) {
    const shown = JSON.stringify(parse(sent(`/shrug ${text}`) ?? ""));
    assert.ok(shown.includes(JSON.stringify("¯\\_(ツ)_/¯").slice(1, -1)), shown);
  }
});

test("finds the people to invite", () => {
  const known = [
    { id: 1, name: "Ann" },
    { id: 2, name: "Bén Baker" },
    { id: 3, name: "Bob" },
    { id: 4, name: "Max" },
    { id: 5, name: "Max Und" },
  ];
  const cases: [string, ReturnType<typeof peopleIn>][] = [
    ["@Ann", { people: [1] }],
    ["@ann @Ben Baker", { people: [1, 2] }],
    ["@Ann, @Bob and @Max", { people: [1, 3, 4] }],
    ["@Ann und @Ann", { people: [1] }],
    ["Ann", { people: [1] }],
    ["Ben Baker、Bob", { people: [2, 3] }],
    ["@Ben Baker，@Bob", { people: [2, 3] }],
    ["Ben Baker, Bob", { people: [2, 3] }],
    ["", { people: [] }],
    ["@Carl", { unknown: "@Carl" }],
    ["@Ann @Carl", { unknown: "@Carl" }],
    ["@Ann please", { unknown: "please" }],
    ["@room", { unknown: "@room" }],
    ["Ann Bob", { unknown: "Bob" }],
  ];
  for (const [text, wanted] of cases) assert.deepEqual(peopleIn(text, known), wanted, text);
});

test("splits a status into emoji and text", () => {
  const cases: [string, string, string][] = [
    ["🌴 On holiday", "🌴", "On holiday"],
    ["On holiday", "", "On holiday"],
    ["🌴", "🌴", ""],
    ["", "", ""],
    ["👩🏽‍💻 coding 🎉", "👩🏽‍💻", "coding 🎉"],
    ["🇩🇪 Berlin", "🇩🇪", "Berlin"],
    ["❤️ you", "❤️", "you"],
    ["1️⃣ first", "1️⃣", "first"],
    ["1 hour late", "", "1 hour late"],
  ];
  for (const [typed, emoji, text] of cases) assert.deepEqual(statusIn(typed), { emoji, text }, typed);
});
