// Steps for the tests of polls.

import { expect } from "../../support/expect.mjs";

/** The latest card in the room that contains the text. */
export const pollCard = (person, text) => person.message(text).getByTestId("poll");

export const optionOf = (card, text) => card.getByTestId("poll-option").filter({ hasText: text });

export function expectCounts(card, counts, options) {
  return expect(card.getByTestId("poll-count")).toHaveText(counts.map(String), options);
}

/** Fills the options of the open dialog, and adds fields as needed. */
export async function fillOptions(person, options) {
  const fields = person.id("poll-option-field");
  await fields.first().waitFor();
  for (const [index, option] of options.entries()) {
    if (index >= (await fields.count())) await person.id("poll-add-option").click();
    await fields.nth(index).fill(option);
  }
}
