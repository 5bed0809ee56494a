// The team that all tests in this folder use. They run one at a time, and may move its clock and restart it.

import { startTeam } from "../../src/team.mjs";

export const team = await startTeam({ mail: true });
