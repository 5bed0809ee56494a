// Runs the tests of this folder in one process, and so on one cluster.

import { loadTests } from "../../../../support/load-tests.mjs";

await loadTests(import.meta.dirname);
