// The team that all tests in this folder use. Its clock only moves forward, so tests use `clock.now()`.

import { MovedClock } from "../../../../../support/moved-clock.mjs";
import { startTeam } from "../../steps.mjs";

export const clock = await MovedClock.create();
export const team = await startTeam({ mail: true, env: clock.env });
