// English texts of the rules for signing in, of providers and of their test. This table defines the keys of
// all languages.

import type { ProviderProblem, ProviderStep } from "../../generated/api.ts";
import { counter } from "../counter.ts";

const many = counter("en");

/** What a test has found out about a problem. */
export interface Circumstances {
  detail: string;
  isDirectory: boolean;
  redirectAddress: string | undefined;
}

/** Of a step that has passed. */
const steps: Record<ProviderStep, (detail: string) => string> = {
  discovery: () => "The provider answers, and its issuer matches.",
  clock: () => "The clocks agree.",
  keys: () => "The provider's keys can be used.",
  client: () => "The provider accepts the client ID and the secret.",
  redirect: () => "The provider accepts the redirect address.",
  userinfo: () => "The userinfo endpoint answers.",
  refresh_token: () => "The provider offers refresh tokens.",
  connection: () => "The directory answers over an encrypted connection.",
  service_account: () => "The directory lets the chat in.",
  people: (count) => `The filter finds ${many(Number(count), { one: "person", other: "people" })}.`,
  groups: () => "The groups were found.",
  person: () => "This person was found, and may sign in.",
};

function clockGap(detail: string): string {
  const seconds = Number(detail);
  if (!seconds) return "The clocks of the provider and the chat differ by more than a minute.";
  const minutes = many(Math.max(1, Math.round(Math.abs(seconds) / 60)), { one: "minute", other: "minutes" });
  return `The provider's clock is about ${minutes} ${seconds > 0 ? "ahead of" : "behind"} the chat's.`;
}

const problems: Record<ProviderProblem, (found: Circumstances) => [finding: string, remedy: string]> = {
  address_refused: ({ isDirectory }) => [
    "The chat isn't allowed to contact this address.",
    `${isDirectory ? "" : "A public address must begin with https://. "}For a server in your own network, ask your operator to add that network to the setting outgoing_networks.`,
  ],
  unreachable: () => [
    "The chat can't reach this server.",
    "Check the host name and the port, and that the server is running. The chat's servers must reach it, not only your browser.",
  ],
  timeout: () => [
    "The server didn't answer in time.",
    "Try again. If it stays so, a firewall may be dropping the connection, or the server is overloaded.",
  ],
  certificate: () => [
    "The chat doesn't trust the server's certificate.",
    "Under “Certificate”, paste your CA's certificate, or the server's own if it's self-signed. If the server's certificate has expired or doesn't list this host name as a subjectAltName, issue a new one.",
  ],
  no_tls: () => [
    "The directory offers no encryption at this address.",
    "Use ldaps:// for port 636, and ldap:// for StartTLS on port 389. If neither works, give the directory a certificate: the chat never sends passwords unencrypted.",
  ],
  bad_answer: ({ isDirectory }) =>
    isDirectory
      ? [
          "Something answers at this address, but not as a directory does.",
          "Check the host name and the port.",
        ]
      : [
          "Something answers at this address, but not as a provider of OpenID Connect does.",
          "Check the issuer, including its path. Followed by /.well-known/openid-configuration, it must show a JSON document.",
        ],
  issuer_differs: ({ detail }) => [
    `The provider calls itself ${detail}, which isn't the issuer that you entered.`,
    detail.includes("{")
      ? "Enter the issuer with the ID of your own tenant."
      : "Both must be the same, to the last slash. If that is your provider's address, use it.",
  ],
  clock: ({ detail }) => [
    clockGap(detail),
    "Sign-ins can fail as expired or not yet valid. Have both servers set their clocks automatically, by NTP.",
  ],
  no_keys: () => [
    "The provider has no signing key that the chat can use.",
    "At the provider, choose a signing key for this client, such as one for RS256. Tokens that are signed with the client secret (HS256) are refused.",
  ],
  client_refused: () => [
    "The provider doesn't accept the client ID or the secret.",
    "Copy both from the provider again, and check that the secret hasn't expired.",
  ],
  redirect_refused: ({ redirectAddress = "the chat's redirect address" }) => [
    "The provider doesn't accept the chat's redirect address.",
    `At the provider, add exactly ${redirectAddress} to the client's redirect addresses. If it's there already, check the client ID.`,
  ],
  request_refused: () => [
    "The provider refuses this kind of sign-in.",
    "At the provider, allow the client the authorization code flow and every scope that is listed under “Scopes”.",
  ],
  not_checked: () => ["This step could not be checked.", "Save the provider, then try signing in with it."],
  no_refresh_token: () => [
    "The provider offers no refresh tokens, so people who leave keep their sessions.",
    "Add offline_access to “Scopes” if the provider supports it. Otherwise limit the session length.",
  ],
  no_public_url: () => [
    "The chat doesn't know its own address, so the provider can't send people back.",
    "Ask your operator to set public_url.",
  ],
  bind_refused: () => [
    "The directory doesn't accept the service account or its password.",
    "Enter the account's whole name, such as cn=chat,dc=example,dc=org, and its password again.",
  ],
  base_missing: () => [
    "The directory doesn't have this search base.",
    "Check its spelling, and that the service account may read it.",
  ],
  filter_invalid: () => [
    "The filter isn't written correctly.",
    "Every condition needs its own brackets, as in (&(objectClass=person)(ou=Sales)).",
  ],
  no_people: () => [
    "The filter finds no one.",
    "Check the filter and the search base, and that the service account may read the people there.",
  ],
  incomplete: () => [
    "The directory stops before it has listed everyone.",
    "Raise its size limit for the service account, or narrow the filter. Until then, no one who leaves is deactivated.",
  ],
  attribute_missing: ({ detail }) => [
    `People in the directory lack the attribute ${detail}.`,
    "Correct its name under “Attributes”, or let the service account read it.",
  ],
  groups_missing: ({ detail }) => [
    `No one is in these groups: ${detail}.`,
    "Check their spelling, and the attribute for groups. OpenLDAP fills memberOf only with its overlay memberof.",
  ],
  person_not_found: () => [
    "No one with this name was found.",
    "Enter the name with which the person signs in, and check that the search base and the filter include them.",
  ],
  person_ambiguous: () => [
    "Several people have this name, so none of them can sign in with it.",
    "Under “Attributes”, choose a login name that is unique, or narrow the filter.",
  ],
  person_not_allowed: () => [
    "This person was found, but is disabled, has expired, or isn't in an allowed domain or group.",
    "Check their account and groups in the directory, or change the lists under “Who gets in”.",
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
    title: "Rules",
    passwords: "Allow passwords of the chat",
    passwordsHint: "Owners can always use theirs, so that they get in while a provider is down.",
    passwordsWarning:
      "People who haven't linked a provider to their account may no longer get in, and invitations stop working.",
    needsProvider: "Add a provider and turn it on before you turn passwords off.",
    secondFactor: "Require a second factor",
    secondFactorHint: "Whoever has none must set one up at once to go on. That includes you.",
    rules: { optional: "Of no one", admins: "Of owners and admins", all: "Of everyone" },
    lifetime: "End every session",
    lifetimeHint: "This also ends open sessions that are older. Access tokens aren't affected.",
    afterSignIn: (length: string) => `${length} after signing in`,
    idle: "End idle sessions",
    afterIdle: (length: string) => `After ${length} without activity`,
    help: "Whom to ask for help",
    helpHint: "For people who can't sign in, such as “Write to it@example.org”. Every visitor can read it.",
    save: "Save rules",
    saved: "Rules saved",
  },
  list: {
    title: "Providers",
    lead: "Let people sign in with the account that they already have at work.",
    none: "No providers yet.",
    kinds: { openid: "OpenID Connect", directory: "Directory" },
    add: { openid: "Add OpenID Connect", directory: "Add a directory (LDAP)" },
    full: (max: number) => `A team can have up to ${max} providers. Delete one first.`,
    off: "Turned off",
    compared: (date: string) => `Last sync: ${date}`,
    notComparedYet: "Not synced since the last change",
    neverCompared: "Sync is off, so people who leave keep their access",
    comparisonFailed: "The last sync failed:",
    edit: "Edit",
    view: "View",
    delete: "Delete",
    deleteOne: (name: string) => `Delete ${name}`,
    deleteWarning:
      "Accounts stay, but lose their link to it for good. People who have no other way to sign in then need a link for a new password. To keep the links, turn it off instead.",
    deleted: "Provider deleted",
    lastWayIn: "Passwords are off, so one provider must stay on. Allow passwords first.",
  },
  sync: {
    now: "Sync now",
    started: "Sync started",
    held: (name: string, affected: number, total: number) =>
      `The sync with ${name} would remove access from ${affected} of ${total} people, so it changed nothing. Check whether a group or filter has changed. Affected:`,
    approve: "Remove access",
    approveTitle: (count: number) => `Remove access from ${count} people?`,
    approveWarning: "They are signed out, and their access tokens are revoked permanently.",
    changed: "The result of the sync has changed. Review it again.",
    unchecked: (name: string, count: number) =>
      `${name} has issued no refresh token for ${many(count, { one: "account", other: "accounts" })}. If you disable these people there, they stay signed in here until their sessions expire.`,
    limit: "Limit sessions to 1 day",
    limitWarning: "This applies to everyone, including you. Older sessions expire now.",
  },
  presets: {
    other: {
      label: "Any provider",
      hint: "At your provider, create a client for a web application with the redirect address below.",
    },
    keycloak: {
      label: "Keycloak",
      hint: "Create a client with client authentication. The issuer has no slash at its end. Groups arrive only once the client has a “Group Membership” mapper.",
    },
    authentik: {
      label: "Authentik",
      hint: "Create an application with an OAuth2/OpenID provider and a signing key. The issuer ends with a slash.",
    },
    google: {
      label: "Google",
      hint: "Create an OAuth client for a web application, and enter your Workspace domain under “Allowed domains”. Google names no groups.",
    },
    entra: {
      label: "Microsoft Entra ID",
      hint: "Register a web application for your own tenant. Its app roles take the place of groups. Addresses count only if you add the optional claims email and xms_edov.",
    },
    openldap: {
      label: "OpenLDAP",
      hint: "People sign in with their uid. Groups need the overlay memberof.",
    },
    activeDirectory: {
      label: "Active Directory",
      hint: "People sign in with their Windows logon name. Disabled and expired accounts can't sign in.",
    },
  },
  fields: {
    name: { label: "Name", hint: "People see it when they sign in." },
    enabled: { label: "People can sign in with it" },
    issuer: { label: "Issuer", hint: "The provider's address, exactly as the provider writes it." },
    client_id: { label: "Client ID" },
    secret: { label: "Secret" },
    removes_secret: { label: "Remove the stored one" },
    scopes: { label: "Scopes", hint: "Empty: openid email profile. Some providers also need groups." },
    groups_claim: {
      label: "Claim with the groups",
      hint: "A name, or a path such as /realm_access/roles. Empty: groups.",
    },
    checks_second_factor: {
      label: "The provider asks for a second factor itself",
      hint: "Its sign-ins then satisfy the rule for second factors. The chat can't check that it does.",
    },
    url: { label: "Address", hint: "Begin with ldaps://, or with ldap:// for StartTLS." },
    bind_dn: {
      label: "Service account",
      hint: "The whole name (DN) of an account that may read people. Empty: the chat searches anonymously.",
    },
    base_dn: { label: "Search base", hint: "People are looked for below this entry." },
    filter: { label: "Filter", hint: "Only the people whom it finds can sign in." },
    recheck_minutes: {
      label: "Recheck accounts",
      hint: "People who are disabled at the provider lose their sessions, tokens and notifications. If the provider is down, nobody is signed out.",
    },
    compare_minutes: {
      label: "Sync accounts",
      hint: "A sync deactivates people who have left, and updates names, roles and groups. If the directory is down or lists no one, it changes nothing.",
    },
    login_attribute: { label: "Login name", hint: "What people type to sign in. Empty: uid." },
    id_attribute: { label: "Permanent ID", hint: "It must stay when a person is renamed. Empty: entryUUID." },
    name_attribute: {
      label: "Shown name",
      hint: "The account's name, unless the person chooses another. Empty: cn.",
    },
    email_attribute: { label: "Email address", hint: "Empty: mail." },
    groups_attribute: { label: "Groups", hint: "Empty: memberOf." },
    certificate: {
      label: "CA certificate or self-signed certificate",
      hint: "Only needed if the server's certificate isn't from a public authority. Paste it in PEM format, from -----BEGIN CERTIFICATE----- on.",
    },
    creates_accounts: {
      label: "Create an account at the first sign-in",
      hint: "This needs no invitation, and also works while sign-up is closed.",
    },
    links_by_address: {
      label: "Link existing accounts by their email address",
      hint: "Only verified addresses count, and never that of an owner. Otherwise people link their account themselves, in their settings.",
    },
    trusts_addresses: { label: "Trust its email addresses" },
    allowed_domains: {
      label: "Allowed domains",
      hint: "Only people with a verified address there get in, such as example.org, example.com. Empty: any domain.",
    },
    allowed_groups: {
      label: "Allowed groups",
      hint: "One per line. Only members of one of them get in. Empty: no group is needed.",
    },
    default_role: { label: "Default role", hint: "For people who get no role from a group." },
    roles: {
      label: "Roles by group",
      hint: "The highest role that matches counts, and replaces one that was set by hand. Owners keep theirs.",
    },
    groups: {
      label: "Groups of the chat by group",
      hint: "People join and leave the chat's group as they join and leave the provider's.",
    },
  },
  mappings: {
    group: "Group at the provider",
    target: { roles: "Role", groups: "Group of the chat" },
    add: { roles: "Add a role", groups: "Add a group" },
    remove: (group: string) => `Remove the row ${group}`,
    noGroups: "The chat has no groups yet. Create them under “Groups” first.",
    gone: "Deleted group",
  },
  form: {
    preset: "Preset",
    redirect: "Redirect address",
    redirectHint: "Enter it at the provider, which may call it redirect URI or callback URL.",
    logout: {
      label: "Back-channel logout URL",
      hint: "Enter it at the provider, so that signing someone out there also signs them out here.",
    },
    noRedirect: "The chat has no redirect address yet. Ask your operator to set public_url.",
    secret: { openid: "Client secret", directory: "Password of the service account" },
    secretStored: "One is stored, and never shown. Leave this empty to keep it.",
    secretNeeded: "The service account needs its password.",
    secretAgain: "Enter it again: the stored one is never sent to another address.",
    every: (length: string) => `Every ${length.replace(/^1 /, "")}`,
    admission: "Who gets in",
    trust: {
      openid: {
        label: "Trust its email addresses",
        hint: "Addresses then count as verified even if the provider doesn't say so. Leave this off if people can change their own address there: they could claim a colleague's.",
      },
      directory: {
        label: "Trust its email addresses",
        hint: "Addresses then count as verified: people can sign in with them, and they decide about allowed domains and linking. Turn this off if people can change their own address there: they could claim a colleague's.",
      },
    },
    world: "Without an allowed domain, anyone in the world who has a Google account can join.",
    rolesAndGroups: "Roles and groups",
    further: { openid: "Scopes, claims and second factor", directory: "Attributes" },
    certificate: "Certificate",
    mistakes: {
      empty: "Fill in this field.",
      noWebAddress: "Enter an address that begins with https://.",
      noDirectoryAddress: "Enter an address that begins with ldaps:// or ldap://.",
      needsTrust: "A directory verifies no address, so this also needs “Trust its email addresses”.",
      privateKey: "This contains a private key, which must stay secret. Paste only the certificate.",
      noCertificate: "A certificate begins with -----BEGIN CERTIFICATE-----.",
    },
    refused: (reason: string) => `The chat doesn't accept this: ${reason}`,
    samePeopleNeeded: "Accounts are linked to this provider, and you changed what identifies their people.",
    samePeople: {
      label: "The same IDs still mean the same people",
      hint: "Tick this only if the provider has merely moved. Otherwise someone could get into another person's account, so add a new provider instead.",
    },
    gone: "Another owner has deleted this provider, or a group that it names.",
    save: "Save",
    saved: "Provider saved",
    back: "Back",
  },
  test: {
    title: "Test",
    lead: "The chat tries the settings above, and saves nothing.",
    person: "Look up a person (optional)",
    personHint: "The name with which they sign in. No password is needed.",
    run: "Test",
    running: "Testing…",
    passed: "The test found no problem.",
    failed: (count: number) => `The test found ${many(count, { one: "problem", other: "problems" })}.`,
    warned: "The test passed with warnings.",
    outdated: "You've changed the settings since this test.",
    detail: "Details:",
    takeIssuer: "Use this issuer and test again",
    showField: (label: string) => `Go to “${label}”`,
    unknown: (problem: string) => `There's a problem that this page doesn't know (${problem}). Reload it.`,
  },
  steps,
  problems,
};

export type ProviderWords = typeof en;
