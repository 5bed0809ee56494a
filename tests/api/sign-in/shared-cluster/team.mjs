// The team that all tests in this folder use.

import { startTeam } from "../providers.mjs";

export const team = await startTeam();
