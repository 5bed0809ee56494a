// The Python that has the SDKs of requirements.txt. A file that imports this is not run without it.

import { existsSync } from "node:fs";
import path from "node:path";

import { skipFile } from "../../../support/not-run.mjs";

export const PYTHON =
  process.env.BOTS_PYTHON ?? path.resolve(import.meta.dirname, "../../../../target/bots-venv/bin/python");

if (!existsSync(PYTHON)) await skipFile(`${PYTHON} is missing; tests/api/run.sh installs it`);
