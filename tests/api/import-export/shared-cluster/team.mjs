// The team that all tests in this folder use.

import { Team } from "../../../support/team.mjs";

export const team = await Team.start();
