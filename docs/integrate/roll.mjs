// The slash command /roll, which rolls a die for the room: slash-commands.md.

import { randomInt } from "node:crypto";

import { receive } from "./receive.mjs";

receive(({ text }) => {
  const sides = Number(text || 6);
  if (!Number.isInteger(sides) || sides < 2 || sides > 1000) {
    // Only the caller sees a response without `response_type`.
    return { text: "Give the number of sides, from 2 to 1000: `/roll 20`" };
  }
  return { response_type: "in_channel", text: `The die shows *${randomInt(sides) + 1}* of ${sides}.` };
});
