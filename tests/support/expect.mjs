// Playwright's assertions wait until they hold: on a busy machine a result appears later.

import { expect as impatient } from "@playwright/test";

export const expect = impatient.configure({ timeout: 15_000 });
