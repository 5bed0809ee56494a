// Lists the requests that the search can make with a route: one per target, and per value of each other argument.

import { argumentsFor } from "./arguments.mjs";

/** @typedef {import("../../support/client.mjs").Json} Json */
/** @typedef {import("./scene.mjs").Scene} Scene */
/** @typedef {import("./surface.mjs").Operation} Operation */
/**
 * @typedef {object} Move
 * @property {Operation} operation
 * @property {Json} choice the arguments that distinguish it from the route's other moves
 * @property {number[]} accounts the accounts that it names
 * @property {number} [subject] the account in its path
 */

const ACCOUNT_FIELDS = ["user", "add", "members", "people"];

/** A series of role changes ends with the role that the account had. @type {(schema?: Json) => string[]} */
const enumValues = (schema) =>
  (schema?.enum ?? schema?.anyOf?.[0].enum ?? []).toSorted((a, b) => (a === "member") - (b === "member"));

/**
 * With `switches`, returns only the moves that set an enum, or that turn a flag such as `active` off and on.
 * @type {(operation: Operation, scene: Scene, accounts: number[], switches: boolean) => Move[]}
 */
export function movesOf(operation, scene, accounts, switches) {
  const { name: route, parameters } = operation;
  const { bystander, poster } = scene.team;
  const [usual] = argumentsFor(operation, scene);
  const inRooms = (name) => scene.rooms.map((id) => ({ choice: { [name]: id }, accounts: [] }));

  let targets = [{ choice: {}, accounts: [] }];
  if (route.includes("/rooms/{")) targets = inRooms(route.includes("{room}") ? "room" : "id");
  else if (route.includes("/groups/{id}")) targets[0].choice.id = scene.group;
  else if ([bystander.id, poster.id].includes(Number(usual.id)))
    targets = accounts.map((id) => ({ choice: { id }, accounts: [id], subject: id }));

  const variants = parameters.flatMap(({ name, schema, in: place }) => {
    const variant = (value, named = []) => ({ choice: { [name]: value }, accounts: named });
    const values = enumValues(schema).map((value) => variant(value));
    if (switches) return [schema?.type].flat().includes("boolean") ? [variant(false), variant(true)] : values;
    if (ACCOUNT_FIELDS.includes(name))
      return accounts.map((id) => variant(schema?.type === "array" ? [id] : id, [id]));
    if (name === "room" && place === "body") return inRooms(name);
    return values;
  });
  if (!switches) variants.unshift({ choice: {}, accounts: [] });

  return targets.flatMap((target) =>
    variants.map(({ choice, accounts }) => ({
      operation,
      choice: { ...target.choice, ...choice },
      accounts: [...target.accounts, ...accounts],
      subject: target.subject,
    })),
  );
}
