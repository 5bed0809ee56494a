// Shortcuts follow the characters of a layout, and the places of the keys where it has no Latin ones.

import assert from "node:assert/strict";
import test from "node:test";

import { isShortcut, type KeyPress } from "../../../src/core/text/shortcut.ts";

const SHORTCUTS = ["b", "i", "k", "e", "v", "/", ".", "Shift e", "Shift x", "Shift 8"];

/** The shortcuts that a key with Ctrl stands for. */
function meaning(key: string, code: string, others: Partial<KeyPress> = {}): string {
  const event = { key, code, ctrlKey: true, metaKey: false, altKey: false, ...others };
  return SHORTCUTS.filter((one) => isShortcut(event, one.slice(-1), one.length > 1)).join();
}
const shift = { shiftKey: true };

test("follows the letters of Dvorak and AZERTY, not their places", () => {
  assert.equal(meaning("c", "KeyI"), "");
  assert.equal(meaning("i", "KeyG"), "i");
  assert.equal(meaning("k", "KeyV"), "k");
  assert.equal(meaning(".", "KeyE"), ".");
  assert.equal(meaning("z", "Slash"), "");
  assert.equal(meaning(":", "Period"), "");
  assert.equal(meaning("ı", "KeyI"), "", "Turkish has its i on another key");
});

test("accepts a sign that needs Shift", () => {
  assert.equal(meaning("/", "Digit7", shift), "/", "German");
  assert.equal(meaning("-", "Slash"), "", "German: zooms out");
  assert.equal(meaning("/", "Period", shift), "/", "AZERTY");
  assert.equal(meaning(".", "Comma", shift), ".", "AZERTY");
});

test("takes the place of a key in layouts without Latin letters", () => {
  for (const key of ["л", "κ", "ל", "ن", "า", "ㅏ", "Process"]) assert.equal(meaning(key, "KeyK"), "k", key);
  assert.equal(meaning("м", "KeyV"), "v");
  assert.equal(meaning("ю", "Period"), ".");
  assert.equal(meaning("Ч", "KeyX", shift), "Shift x");
  assert.equal(meaning("с", "KeyC"), "");
});

test("finds a digit whatever Shift makes of it", () => {
  for (const key of ["*", "(", "8"]) assert.equal(meaning(key, "Digit8", shift), "Shift 8", key);
  assert.equal(meaning("8", "Digit8"), "", "the browser's eighth tab");
});

test("tells Shift from Caps Lock", () => {
  assert.equal(meaning("E", "KeyE"), "e");
  assert.equal(meaning("E", "KeyE", shift), "Shift e");
  assert.equal(meaning("e", "KeyE", { ...shift, ctrlKey: false, metaKey: true }), "Shift e");
});

test("leaves AltGr and the Option key of a Mac to enter characters", () => {
  assert.equal(meaning("€", "KeyE", { altKey: true }), "");
  assert.equal(meaning("/", "KeyQ", { altKey: true }), "");
  assert.equal(meaning("/", "KeyQ", { ctrlKey: false }), "");
  assert.equal(meaning("∆", "KeyK", { ctrlKey: false, altKey: true }), "");
  assert.equal(meaning("Dead", "KeyE", { ctrlKey: false, metaKey: true, altKey: true }), "");
});
