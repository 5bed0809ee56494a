// Custom emoji are recognised in texts, found among many, and given valid names.

import assert from "node:assert/strict";
import { test } from "node:test";

import { suggestionsFor } from "../../../src/core/text/completion.ts";
import { search } from "../../../src/features/emoji/catalogue.ts";
import { customEmoji, emojiPieces } from "../../../src/core/store/custom-emoji.ts";
import { customChoices, customSuggestions } from "../../../src/features/emoji/custom-choices.ts";
import { EMOJI_COUNT_MAX, emojiName, nameFromFile } from "../../../src/features/emoji/new-emoji.ts";

function have(names: readonly string[]): void {
  customEmoji.value = new Map(names.map((name) => [name, { name, picture: "1", created_ms: 0 }]));
}

test("recognises known names between colons, and changes nothing else", () => {
  have(["ship_it", "30", "a"]);
  const shown = (text: string) =>
    emojiPieces(text)
      .map((piece) => (typeof piece === "string" ? piece : `<${piece.name}>`))
      .join("");
  assert.equal(shown("Go :ship_it:!"), "Go <ship_it>!");
  assert.equal(shown(":a::gone::ship_it: (:a:)"), "<a>:gone:<ship_it> (<a>)");
  for (const text of ["", "12:30:45", "std::a::b", "x:a:", ":a:x", ":A:", ":constructor:", ": a :", "::"])
    assert.equal(shown(text), text);
});

test("finds one emoji among as many as a team can have", () => {
  have([...Array.from({ length: EMOJI_COUNT_MAX - 1 }, (_, index) => `party_${index}`), "party_parrot"]);
  for (const typed of ["parrot", "party_parr", ":party_parrot:", "party parrot"])
    assert.equal(search(typed, customChoices.value, [])[0]?.text, ":party_parrot:", typed);
  const completed = suggestionsFor({ trigger: ":", typed: "parr", start: 0 }, customSuggestions.value);
  assert.deepEqual(
    completed.map(({ insert }) => insert),
    [":party_parrot:"],
  );
});

test("accepts a name with colons or capitals, and refuses any other sign", () => {
  assert.deepEqual([" :Ship_It: ", "+2", "a".repeat(48)].map(emojiName), ["ship_it", "+2", "a".repeat(48)]);
  for (const typed of ["", "::", "two words", "größe", "../me", "a:b", "a".repeat(49)])
    assert.equal(emojiName(typed), undefined, typed);
});

test("proposes a name from that of the file", () => {
  const files = ["Party Parrot (1).GIF", "Grüße.png", "v1.2.webp", "猫.png"];
  assert.deepEqual(files.map(nameFromFile), ["party_parrot_1", "grusse", "v1_2", ""]);
});
