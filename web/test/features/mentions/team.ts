// A team for the tests of mentions. Ann writes in a room with Ben, Alice and the deactivated Dora.

import { indexNames } from "../../../src/core/markdown/mentions.ts";
import type { Audience } from "../../../src/features/mentions/unreached.ts";

export const [ANN, BEN, CARL, DORA, ALICE] = [1, 2, 3, 4, 5];
export const PEOPLE = ["Ann", "Ben", "Carl", "Dora", "Alice"].map((name, index) => ({
  id: index + 1,
  name,
  active: name !== "Dora",
}));
const groups = Object.entries({
  design: [ANN, BEN, CARL, DORA],
  sales: [CARL],
  solo: [ANN, DORA],
  ops: [BEN],
}).map(([name, members], index) => ({ id: index + 1, name, description: "", members }));

export const audience: Audience = {
  writer: ANN,
  names: {
    people: indexNames([{ id: BEN, name: "Benno" }, ...PEOPLE]),
    rooms: new Map(),
    groups: indexNames(groups),
  },
  people: new Map(PEOPLE.map((person) => [person.id, person])),
  groups,
  members: new Set([ANN, BEN, DORA, ALICE]),
  isDirect: false,
};
