// What the first screen offers to a visitor, given the settings of the team.
// Tests: test/features/sign-in/offer.test.ts

import type { ProviderName, SettingsAnswer, SignInMethods } from "../../generated/api.ts";

export interface Offer {
  /** The server has no owner, and only a setup link can create one. */
  needsSetupLink: boolean;
  maySignUp: boolean;
  /** Whether the form for a new account comes first. */
  beginsWithSignUp: boolean;
  /** False if only owners can use the form with name and password. */
  showsPassword: boolean;
  providers: ProviderName[];
  directories: ProviderName[];
}

/** Assumes open sign-up with passwords for what is not known. */
export function offerOf(
  settings: Pick<SettingsAnswer, "has_accounts" | "sign_up"> | undefined,
  methods: Pick<SignInMethods, "passwords" | "providers"> | undefined,
  isInvited: boolean,
): Offer {
  const { passwords = true, providers = [] } = methods ?? {};
  const directories = providers.filter(({ kind }) => kind === "directory");
  const isOpen = settings === undefined || settings.sign_up === "open";
  const maySignUp = passwords && (isOpen || (settings.sign_up === "invitation" && isInvited));
  return {
    needsSetupLink: !isOpen && !settings.has_accounts,
    maySignUp,
    // A returning user would enter their name and password into that form, and get a second account.
    beginsWithSignUp: maySignUp && (isInvited || settings?.has_accounts === false),
    showsPassword: passwords || directories.length > 0,
    providers: providers.filter(({ kind }) => kind === "openid"),
    directories,
  };
}
