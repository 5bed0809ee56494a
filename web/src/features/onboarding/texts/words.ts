// The texts of a new member's welcome.

import { catalogue } from "../../../core/i18n/language.ts";

export const onboardingWords = catalogue("features/onboarding/texts");
