// The team that all tests in this folder use.

import { startTeam } from "../src/bots.mjs";

export const team = await startTeam({ gateways: 2, mail: true, env: { CHATTERBOX_GATEWAY_FILE_MIB: "4" } });
