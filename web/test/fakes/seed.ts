// Gives the property tests of a file the same cases in every run. `SEED=42` chooses others.

import fc from "fast-check";

const { SEED = "1" } = process.env;
fc.configureGlobal({ seed: Number(SEED) });
