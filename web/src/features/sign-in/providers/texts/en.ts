// English texts of the rules for signing in, of providers and of their test. This table defines the keys of
// all languages.

import type { ProviderProblem, ProviderStep } from "../../../../generated/api.ts";
import { counter } from "../../../../core/i18n/counter.ts";

const many = counter("en");

/** What a test has found out about a problem. */
export interface Circumstances {
  detail: string;
  isDirectory: boolean;
  redirectAddress: string | undefined;
}

/** Of a step that has passed. */
const steps: Record<ProviderStep, (detail: string) => string> = {
  discovery: () => "The provider is reachable, and its issuer matches.",
  clock: () => "The clocks are in sync.",
  keys: () => "The provider's signing keys are supported.",
  client: () => "The provider accepts the client ID and secret.",
  redirect: () => "The provider accepts the redirect URI.",
  userinfo: () => "The userinfo endpoint is reachable.",
  refresh_token: () => "The provider supports refresh tokens.",
  connection: () => "The LDAP server is reachable over an encrypted connection.",
  service_account: () => "The LDAP bind succeeded.",
  people: (count) => `The filter matches ${many(Number(count), { one: "person", other: "people" })}.`,
  groups: () => "The groups were found.",
  person: () => "This person was found and is allowed to sign in.",
};

function clockGap(detail: string): string {
  const seconds = Number(detail);
  if (!seconds) return "The provider's clock differs from this server's by more than a minute.";
  const minutes = many(Math.max(1, Math.round(Math.abs(seconds) / 60)), { one: "minute", other: "minutes" });
  return `The provider's clock is about ${minutes} ${seconds > 0 ? "ahead of" : "behind"} this server's.`;
}

const problems: Record<ProviderProblem, (found: Circumstances) => [finding: string, remedy: string]> = {
  address_refused: ({ isDirectory }) => [
    "Chatterbox isn't allowed to connect to this address.",
    `${isDirectory ? "" : "A public URL must begin with https://. "}For a server on a private network, ask your operator to add that network to the outgoing_networks setting.`,
  ],
  unreachable: () => [
    "Chatterbox can't reach this server.",
    "Check the host name and port, and that the server is running. It must be reachable from the Chatterbox servers, not just from your browser.",
  ],
  timeout: () => [
    "The server didn't respond in time.",
    "Try again. If the problem persists, a firewall may be dropping the connection, or the server may be overloaded.",
  ],
  certificate: () => [
    "Chatterbox doesn't trust the server's certificate.",
    "Under “Certificate”, paste your CA's certificate, or the server's own if it's self-signed. If the server's certificate has expired or doesn't list this host name as a subjectAltName, issue a new one.",
  ],
  no_tls: () => [
    "The LDAP server doesn't support TLS at this URL.",
    "Use ldaps:// for port 636, and ldap:// for StartTLS on port 389. If neither works, install a certificate on the LDAP server. Chatterbox never sends passwords unencrypted.",
  ],
  bad_answer: ({ isDirectory }) =>
    isDirectory
      ? ["The server at this URL didn't send a valid LDAP response.", "Check the host name and the port."]
      : [
          "The server at this URL didn't send a valid OpenID Connect response.",
          "Check the issuer URL, including its path. Adding /.well-known/openid-configuration to the URL must return a JSON document.",
        ],
  issuer_differs: ({ detail }) => [
    `The provider reports its issuer as ${detail}, which doesn't match the URL you entered.`,
    detail.includes("{")
      ? "Enter the issuer URL with your own tenant ID."
      : "The URLs must match exactly, including any trailing slash. If the reported URL belongs to your provider, use it.",
  ],
  clock: ({ detail }) => [
    clockGap(detail),
    "Tokens may be rejected as expired or not yet valid. Synchronise both clocks with NTP.",
  ],
  no_keys: () => [
    "The provider has no signing key that Chatterbox supports.",
    "In the provider's settings, choose a signing key for this client, such as an RS256 key. Tokens signed with the client secret (HS256) are rejected.",
  ],
  client_refused: () => [
    "The provider rejected the client ID or secret.",
    "Copy both from the provider again, and check that the secret hasn't expired.",
  ],
  redirect_refused: ({ redirectAddress = "the redirect URI shown above" }) => [
    "The provider rejected the redirect URI.",
    `In the provider's settings, add exactly ${redirectAddress} to the client's redirect URIs. If it's already listed, check the client ID.`,
  ],
  request_refused: () => [
    "The provider rejected the sign-in request.",
    "In the provider's settings, allow this client to use the authorization code flow and every scope listed under “Scopes”.",
  ],
  not_checked: () => ["This step could not be checked.", "Save the provider, then try signing in with it."],
  no_refresh_token: () => [
    "The provider doesn't issue refresh tokens, so people who leave your organisation stay signed in.",
    "Add offline_access to “Scopes” if the provider supports it. Otherwise limit the session length.",
  ],
  no_public_url: () => [
    "This server has no public URL, so the provider can't redirect people back after sign-in.",
    "Ask your operator to set public_url.",
  ],
  bind_refused: () => [
    "The LDAP server rejected the bind DN or password.",
    "Enter the service account's full DN, such as cn=chat,dc=example,dc=org, and re-enter its password.",
  ],
  base_missing: () => [
    "The base DN wasn't found on the LDAP server.",
    "Check the spelling, and that the service account has read access.",
  ],
  filter_invalid: () => [
    "The filter syntax is invalid.",
    "Every condition needs its own parentheses, as in (&(objectClass=person)(ou=Sales)).",
  ],
  no_people: () => [
    "The filter doesn't match anyone.",
    "Check the user filter and base DN, and that the service account can read user entries.",
  ],
  incomplete: () => [
    "The LDAP server returned an incomplete list of users.",
    "Raise the server's size limit for the service account, or narrow the filter. Until then, LDAP sync can't deactivate people who leave.",
  ],
  attribute_missing: ({ detail }) => [
    `User entries are missing the attribute ${detail}.`,
    "Correct the name under “Attributes”, or give the service account read access to the attribute.",
  ],
  groups_missing: ({ detail }) => [
    `No one is in these groups: ${detail}.`,
    "Check the group names and the groups attribute. OpenLDAP only provides memberOf if the memberof overlay is enabled.",
  ],
  person_not_found: () => [
    "No one with this name was found.",
    "Enter the person's login name, and check that the base DN and user filter include them.",
  ],
  person_ambiguous: () => [
    "Several people have this name, so none of them can sign in with it.",
    "Under “Attributes”, set “Login name” to an attribute with unique values, or narrow the filter.",
  ],
  person_not_allowed: () => [
    "This person was found, but their account is disabled, expired, or not in an allowed domain or group.",
    "Check their account and groups on the LDAP server, or change the lists under “Who can sign in”.",
  ],
};

export const en = {
  onlyOwners: "Only owners can change how people sign in.",
  time: {
    never: "Never",
    minutes: (count: number) => many(count, { one: "minute", other: "minutes" }),
    hours: (count: number) => many(count, { one: "hour", other: "hours" }),
    days: (count: number) => many(count, { one: "day", other: "days" }),
  },
  policy: {
    title: "Sign-in policy",
    passwords: "Allow password sign-in",
    passwordsHint: "Owners can always sign in with their password, in case an identity provider is down.",
    passwordsWarning:
      "People who haven't linked their account to an identity provider may be locked out, and invitations will stop working.",
    needsProvider: "Add and enable an identity provider before you turn off password sign-in.",
    secondFactor: "Require two-factor authentication",
    secondFactorHint: "Affected users, including you, must set up 2FA before they can continue.",
    rules: { optional: "Off", admins: "For owners and admins", all: "For everyone" },
    lifetime: "Expire sessions",
    lifetimeHint: "Also applies to existing sessions. Access tokens aren't affected.",
    afterSignIn: (length: string) => `${length} after signing in`,
    idle: "Expire idle sessions",
    afterIdle: (length: string) => `After ${length} of inactivity`,
    help: "Support contact",
    helpHint: "Shown to people who can't sign in, for example “Email it@example.org”. This text is public.",
    save: "Save policy",
    saved: "Sign-in policy saved",
  },
  list: {
    title: "Identity providers",
    lead: "Let people use their work account, with single sign-on (SSO) or LDAP.",
    none: "No identity providers yet.",
    kinds: { openid: "OpenID Connect", directory: "LDAP" },
    add: { openid: "Add SSO (OpenID Connect)", directory: "Add LDAP server" },
    full: (max: number) => `A team can have up to ${max} providers. Delete one first.`,
    off: "Disabled",
    compared: (date: string) => `Last sync: ${date}`,
    notComparedYet: "Not synced since the last change",
    neverCompared: "Sync is off, so people who leave keep their access",
    comparisonFailed: "The last sync failed:",
    edit: "Edit",
    view: "View",
    delete: "Delete",
    deleteOne: (name: string) => `Delete ${name}`,
    deleteWarning:
      "Accounts are kept, but are permanently unlinked from this provider. People with no other sign-in method will need a password reset link. To keep accounts linked, disable the provider instead.",
    deleted: "Provider deleted",
    lastWayIn:
      "At least one provider must stay enabled while password sign-in is off. Allow password sign-in first.",
  },
  sync: {
    now: "Sync now",
    started: "Sync started",
    held: (name: string, affected: number, total: number) =>
      `The sync with ${name} would remove access from ${affected} of ${total} people, so it needs approval. Check whether a group or filter has changed. Affected:`,
    approve: "Remove access",
    approveTitle: (count: number) => `Remove access from ${count} people?`,
    approveWarning: "They'll be signed out, and their access tokens will be permanently revoked.",
    changed: "The result of the sync has changed. Review it again.",
    unchecked: (name: string, count: number) =>
      `${name} has issued no refresh token for ${many(count, { one: "account", other: "accounts" })}. If you disable these people at the provider, they stay signed in to Chatterbox until their sessions expire.`,
    limit: "Limit sessions to 1 day",
    limitWarning: "This applies to everyone, including you. Older sessions expire now.",
  },
  presets: {
    other: {
      label: "Any provider",
      hint: "At your provider, create a web application client with the redirect URI below.",
    },
    keycloak: {
      label: "Keycloak",
      hint: "Create a client with client authentication turned on. The issuer URL has no trailing slash. To send groups, add a “Group Membership” mapper to the client.",
    },
    authentik: {
      label: "Authentik",
      hint: "Create an application with an OAuth2/OpenID provider and a signing key. The issuer URL ends with a slash.",
    },
    google: {
      label: "Google",
      hint: "Create an OAuth client for a web application, and enter your Workspace domain under “Allowed domains”. Google doesn't send groups.",
    },
    entra: {
      label: "Microsoft Entra ID",
      hint: "Register a single-tenant web application. App roles are used as groups. To use email addresses, add the optional claims email and xms_edov.",
    },
    openldap: {
      label: "OpenLDAP",
      hint: "People sign in with their uid. Groups require the memberof overlay.",
    },
    activeDirectory: {
      label: "Active Directory",
      hint: "People sign in with their Windows logon name. Disabled and expired accounts can't sign in.",
    },
  },
  fields: {
    name: { label: "Name", hint: "Shown on the sign-in page." },
    enabled: { label: "Enable this provider" },
    issuer: {
      label: "Issuer URL",
      hint: "Must match the provider's issuer exactly, including any trailing slash.",
    },
    client_id: { label: "Client ID" },
    secret: { label: "Secret" },
    removes_secret: { label: "Remove the saved secret" },
    scopes: {
      label: "Scopes",
      hint: "Default: openid email profile. Some providers also need the groups scope.",
    },
    groups_claim: {
      label: "Groups claim",
      hint: "A claim name, or a path such as /realm_access/roles. Default: groups.",
    },
    checks_second_factor: {
      label: "This provider enforces 2FA",
      hint: "Signing in with this provider then meets your 2FA requirement. Chatterbox can't verify that the provider enforces 2FA.",
    },
    url: { label: "Server URL", hint: "Use ldaps:// for TLS or ldap:// for StartTLS." },
    bind_dn: {
      label: "Bind DN",
      hint: "The full DN of a service account that can read user entries. Leave empty for an anonymous bind.",
    },
    base_dn: { label: "Base DN", hint: "Chatterbox searches for users under this entry." },
    filter: { label: "User filter", hint: "Only people who match this filter can sign in." },
    recheck_minutes: {
      label: "Sync accounts",
      hint: "People whose accounts are disabled at the provider lose their sessions, tokens and notifications. If the provider is down, nobody is signed out.",
    },
    compare_minutes: {
      label: "Sync accounts",
      hint: "LDAP sync deactivates people who have left, and updates names, roles and groups. Nothing changes if the LDAP server is down or returns no users.",
    },
    login_attribute: { label: "Login name", hint: "What people type to sign in. Default: uid." },
    id_attribute: {
      label: "Unique ID",
      hint: "Must not change when a person is renamed. Default: entryUUID.",
    },
    name_attribute: {
      label: "Display name",
      hint: "Used unless the person chooses their own name. Default: cn.",
    },
    email_attribute: { label: "Email address", hint: "Default: mail." },
    groups_attribute: { label: "Groups", hint: "Default: memberOf." },
    certificate: {
      label: "CA certificate or self-signed certificate",
      hint: "Only needed if the server's certificate isn't from a public certificate authority (CA). Paste it in PEM format, starting with -----BEGIN CERTIFICATE-----.",
    },
    creates_accounts: {
      label: "Create accounts on first sign-in",
      hint: "No invitation is needed, even when sign-up is closed.",
    },
    links_by_address: {
      label: "Link existing accounts by email address",
      hint: "Requires a verified email address and never applies to owners. When this is off, people link their own account in their settings.",
    },
    trusts_addresses: { label: "Treat email addresses as verified" },
    allowed_domains: {
      label: "Allowed domains",
      hint: "Only people with a verified email address in these domains can sign in. Example: example.org, example.com. Leave empty to allow any domain.",
    },
    allowed_groups: {
      label: "Allowed groups",
      hint: "One per line. People must be in at least one of these groups to sign in. Leave empty if no group is required.",
    },
    default_role: { label: "Default role", hint: "Used when no role mapping matches." },
    roles: {
      label: "Role mapping",
      hint: "People get the highest role that matches their groups. This overrides manually assigned roles, except for owners.",
    },
    groups: {
      label: "Group mapping",
      hint: "Keeps the members of a Chatterbox group in sync with a provider group.",
    },
  },
  mappings: {
    group: "Provider group",
    target: { roles: "Role", groups: "Chatterbox group" },
    add: { roles: "Add a role", groups: "Add a group" },
    remove: (group: string) => `Remove mapping ${group}`,
    noGroups: "Your team has no groups yet. Create them under “Groups” first.",
    gone: "Deleted group",
  },
  form: {
    preset: "Preset",
    redirect: "Redirect URI",
    redirectHint: "Register this URI with your identity provider. Some providers call it the callback URL.",
    logout: {
      label: "Back-channel logout URL",
      hint: "Register this URL with your identity provider so that signing out there also signs people out of Chatterbox.",
    },
    noRedirect: "This server has no redirect URI yet. Ask your operator to set public_url.",
    secret: { openid: "Client secret", directory: "Bind password" },
    secretStored: "The saved secret is never shown. Leave this empty to keep it.",
    secretNeeded: "Enter the service account's password.",
    secretAgain: "Enter the secret again. For security, a saved secret is never sent to a new URL.",
    every: (length: string) => `Every ${length.replace(/^1 /, "")}`,
    admission: "Who can sign in",
    trust: {
      openid: {
        label: "Treat email addresses as verified",
        hint: "Applies even if the provider doesn't mark an address as verified. Leave this off if people can edit their own address at the provider, because they could impersonate a colleague.",
      },
      directory: {
        label: "Treat email addresses as verified",
        hint: "Verified addresses are used for sign-in, allowed domains and account linking. Turn this off if people can edit their own address in LDAP, because they could impersonate a colleague.",
      },
    },
    world: "Without an allowed domain, anyone in the world who has a Google account can join.",
    rolesAndGroups: "Roles and groups",
    further: { openid: "Scopes, claims and 2FA", directory: "Attributes" },
    certificate: "Certificate",
    mistakes: {
      empty: "Fill in this field.",
      noWebAddress: "Enter a URL that begins with https://.",
      noDirectoryAddress: "Enter a URL that begins with ldaps:// or ldap://.",
      needsTrust:
        "LDAP servers don't verify email addresses, so you also need to turn on “Treat email addresses as verified”.",
      privateKey: "This contains a private key, which must stay secret. Paste only the certificate.",
      noCertificate: "A certificate begins with -----BEGIN CERTIFICATE-----.",
    },
    refused: (reason: string) => `Invalid setting: ${reason}`,
    samePeopleNeeded:
      "This provider has linked accounts, and you changed a setting that identifies their users. Confirm the change below.",
    samePeople: {
      label: "User IDs still refer to the same people",
      hint: "Select this only if it's the same provider with the same users, for example at a new URL. Otherwise add a new provider, or someone could gain access to another person's account.",
    },
    gone: "Another owner has deleted this provider or one of its mapped groups.",
    save: "Save",
    saved: "Provider saved",
    back: "Back",
  },
  test: {
    title: "Test",
    lead: "Check the settings above without saving them.",
    person: "Look up a person (optional)",
    personHint: "Enter their login name. No password is needed.",
    run: "Test",
    running: "Testing…",
    passed: "The test found no problems.",
    failed: (count: number) => `The test found ${many(count, { one: "problem", other: "problems" })}.`,
    warned: "The test passed with warnings.",
    outdated: "You've changed the settings since this test.",
    detail: "Details:",
    takeIssuer: "Use this issuer and test again",
    showField: (label: string) => `Go to “${label}”`,
    unknown: (problem: string) => `Unknown problem (${problem}). Reload the page and test again.`,
  },
  steps,
  problems,
};

export type ProviderWords = typeof en;
