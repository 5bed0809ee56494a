// A department whose roles and private room depend on two groups at a provider, for the tests of held syncs.

import { entryOf } from "./offboarding.mjs";
import { groupMembers } from "./providers.mjs";

/** @typedef {import("../../support/team.mjs").Team} Team */

/**
 * Creates a group and a private room that follows it. `settings` map the provider's group `it` to the admin
 * role, and its group `crew` to the new group. `counts` says how many of these users are admins, in the
 * group and in the room.
 * @type {(team: Team, names?: {it: string, crew: string}) => Promise<any>}
 */
export async function department(team, { it, crew } = { it: "it", crew: "crew" }) {
  const { id } = await team.owner.ok("POST", "/groups", { name: team.newName("crew") });
  const room = await team.owner.create(team.newName("bridge"), { private: true });
  await team.owner.ok("PATCH", `/rooms/${room.id}/controls`, { group: id });
  const counts = async (/** @type {string[]} */ names) => {
    const admins = (await team.owner.people()).filter(({ role }) => role === "admin").map(({ name }) => name);
    const count = (/** @type {string[]} */ found) => found.filter((name) => names.includes(name)).length;
    return {
      admins: count(admins),
      group: count(await groupMembers(team, id)),
      room: count(await team.owner.members(room)),
    };
  };
  return { id, settings: { roles: [{ group: it, role: "admin" }], groups: [{ group: crew, id }] }, counts };
}

/** The held sync without its list of users. @type {(team: Team, provider: {id: number}) => Promise<any>} */
export async function heldSync(team, provider) {
  const { users: _, ...held } = (await entryOf(team, provider)).held_sync ?? {};
  return held.affected === undefined ? undefined : held;
}
