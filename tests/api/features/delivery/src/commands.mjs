// Runs slash commands.

import { expectStatus } from "../../src/checks.mjs";

/**
 * Returns what only the caller sees. Respond as the integration before awaiting the result.
 * @param {import("./scene.mjs").Scene} scene
 * @param {import("../../../../support/client.mjs").Client} user
 * @param {string} text
 */
export const run = (scene, user, text) =>
  expectStatus(user, 200, `POST /rooms/${scene.room.id}/commands`, { text });
