// Keys that enter text must be distinguished from shortcuts, on all keyboard layouts.

import assert from "node:assert/strict";
import test from "node:test";

import { entersText, type Key } from "../../../src/features/composer/text-keys.ts";

function key(name: string, ...held: string[]): Key {
  const is_held = (modifier: string) => held.includes(modifier);
  return {
    key: name,
    keyCode: is_held("input method") ? 229 : 0,
    altKey: is_held("Alt"),
    ctrlKey: is_held("Control"),
    metaKey: is_held("Meta"),
    getModifierState: is_held,
  };
}

test("accepts characters, also with AltGr, the option key or an input method", () => {
  for (const one of [
    key("r"),
    key("E"),
    key("+"),
    key("ß"),
    key("𐐷"),
    key("€", "AltGraph"),
    key("@", "AltGraph", "Control", "Alt"),
    key("Process", "input method"),
    key("v", "Control"),
  ])
    assert.equal(entersText(one, false), true, one.key);
  assert.equal(entersText(key("@", "Alt"), true), true, "a German keyboard on a Mac");
  assert.equal(entersText(key("v", "Meta"), true), true);
});

test("rejects shortcuts, named keys, dead keys and the space", () => {
  for (const one of [
    key("r", "Control"),
    key("e", "Alt"),
    key("x", "Meta"),
    key("Enter"),
    key("ArrowUp"),
    key("Escape"),
    key("F6"),
    key("Dead"),
    key("Dead", "input method"),
    key(" "),
  ])
    assert.equal(entersText(one, false), false, one.key);
});
