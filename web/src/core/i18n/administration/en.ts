// English texts of the administration. This table defines the keys of all languages.

import type { AuditAction, AuditEntry, AccountRole, SignInMethod } from "../../../generated/api.ts";
import { counter } from "../counter.ts";

const many = counter("en");

const ROLES: Record<AccountRole, string> = {
  owner: "an owner",
  admin: "an admin",
  moderator: "a moderator",
  member: "a member",
  guest: "a guest",
  bot: "a bot",
};

/** Names as they appear in a sentence. `room`: `undefined` if there is none, empty if it is private. */
export interface Subjects {
  author: string;
  user: string;
  room: string | undefined;
  role: AuditEntry["role"];
  emoji?: string | undefined;
  group?: string;
  method?: SignInMethod | undefined;
  provider?: string | undefined;
  /** The source of an import; the days of a rule of retention, or `hold`. */
  detail?: string | undefined;
  /** The author's own account. */
  is_own: boolean;
  /** Someone who was not signed in did it. */
  is_visitor?: boolean;
}

type Sentence = (names: Subjects) => string;

const nameOf = (room = "") => (room === "" ? "a private room" : `#${room}`);
const place = (before: string, room: string | undefined) =>
  room === undefined ? "" : ` ${before} ${nameOf(room)}`;

const METHODS: Partial<Record<SignInMethod, string>> = {
  password: "a password",
  totp: "an authenticator app",
  recovery_code: "a recovery code",
  passkey: "a passkey",
};

const factor = ({ method }: Subjects) => (method && METHODS[method]) ?? "a second factor";
const way = ({ method, provider }: Subjects) => {
  const means = method && METHODS[method];
  return `${provider === undefined ? "" : ` through ${provider}`}${means === undefined ? "" : ` with ${means}`}`;
};

function retentionChange({ author, room, detail = "0" }: Subjects): string {
  if (detail === "hold") return `${author} put ${nameOf(room)} on legal hold`;
  if (detail !== "0")
    return `${author} set messages${place("in", room)} to be deleted after ${many(Number(detail), { one: "day", other: "days" })}`;
  return room === undefined
    ? `${author} set messages to be kept forever`
    : `${author} set ${nameOf(room)} to use the team's retention policy`;
}

const sentences: Record<AuditAction, Sentence> = {
  signed_up: (names) => `${names.author} created an account${way(names)}`,
  signed_in: (names) => `${names.author} signed in${way(names)}`,
  sign_in_failed: (names) =>
    `${names.author} failed to sign in${names.user === "" ? "" : ` as ${names.user}`}${way(names)}`,
  password_link_created: ({ author, user, is_visitor }) =>
    is_visitor
      ? `${author} requested a password reset email for ${user}`
      : `${author} created a password reset link for ${user}`,
  password_link_used: ({ author }) => `${author} set a new password with a reset link`,
  second_factor_added: (names) => `${names.author} added ${factor(names)}`,
  second_factor_removed: (names) => `${names.author} removed ${factor(names)}`,
  second_factor_cleared: ({ author, user }) => `${author} reset two-factor authentication for ${user}`,
  recovery_codes_replaced: ({ author }) => `${author} created new recovery codes`,
  provider_saved: ({ author, provider }) => `${author} saved the identity provider ${provider}`,
  provider_deleted: ({ author, provider }) => `${author} deleted the identity provider ${provider}`,
  provider_linked: ({ author, user, provider, is_own }) =>
    is_own
      ? `${author} linked their account to ${provider}`
      : `${author} was linked to ${user} by email address`,
  provider_unlinked: ({ author, user, provider = "an identity provider", is_own }) =>
    `${author} unlinked ${is_own || user === "" ? "their account" : user} from ${provider}`,
  sign_in_policy_changed: ({ author }) => `${author} changed the sign-in policy`,
  address_changed: ({ author, user }) =>
    user === "" ? `${author} changed their email address` : `${author} changed ${user}'s email address`,
  access_revoked: ({ author, user }) => `${author} revoked ${user}'s sessions and tokens`,
  name_synced: ({ author, user }) => `${author} renamed an account to ${user}`,
  sync_held: ({ provider, detail }) => `The sync with ${provider} needs approval: ${detail} people would lose access`,
  sync_approved: ({ author, provider, detail }) =>
    `${author} allowed the sync with ${provider} to remove access from ${detail} people`,
  groups_mapped: ({ author, user }) => `${author} changed ${user}'s groups`,
  password_changed: ({ author }) => `${author} changed their own password`,
  password_reset: ({ author, user }) => `${author} reset ${user}'s password`,
  role_changed: ({ author, user, role = "member", is_own }) =>
    is_own ? `${author} is now ${ROLES[role]}` : `${author} made ${user} ${ROLES[role]}`,
  deactivated: ({ author, user, is_own }) =>
    is_own ? `${author} deactivated their own account` : `${author} deactivated ${user}`,
  reactivated: ({ author, user }) => `${author} reactivated ${user}`,
  settings_changed: ({ author }) => `${author} changed the team settings`,
  invitation_created: ({ author, room, role }) =>
    `${author} created an invitation${role === "guest" ? " for guests" : ""}${place("to", room)}`,
  invitation_revoked: ({ author }) => `${author} revoked an invitation`,
  group_created: ({ author, group }) => `${author} created the group @${group}`,
  group_changed: ({ author, group }) => `${author} changed the group @${group}`,
  group_deleted: ({ author, group }) => `${author} deleted the group @${group}`,
  hook_created: ({ author, user, room }) =>
    `${author} created the webhook ${user}${place("in", room)}`,
  hook_deleted: ({ author, user }) => `${author} deleted the webhook ${user}`,
  bot_created: ({ author, user }) => `${author} created the bot ${user}`,
  bot_configured: ({ author, user }) => `${author} changed the settings of the bot ${user}`,
  token_created: ({ author }) => `${author} created an access token`,
  token_revoked: ({ author, user, is_own }) =>
    is_own ? `${author} revoked an access token` : `${author} revoked ${user}'s access token`,
  room_made_private: ({ author, room }) => `${author} made ${nameOf(room)} private`,
  room_archived: ({ author, room }) => `${author} archived ${nameOf(room)}`,
  room_restored: ({ author, room }) => `${author} restored ${nameOf(room)}`,
  member_removed: ({ author, user, room }) => `${author} removed ${user}${place("from", room)}`,
  picture_removed: ({ author, user }) => `${author} removed ${user}'s profile photo`,
  emoji_deleted: ({ author, user, emoji, is_own }) =>
    `${author} deleted the emoji :${emoji}:${is_own || user === "" ? "" : `, added by ${user}`}`,
  link_previews_enabled: ({ author }) => `${author} turned link previews on`,
  link_previews_disabled: ({ author }) => `${author} turned link previews off`,
  message_removed: ({ author, user, room }) =>
    `${author} removed a message by ${user}${place("in", room)}`,
  test_mail_sent: ({ author }) => `${author} sent a test email`,
  import_started: ({ author, detail }) => `${author} started an import${detail ? ` from ${detail}` : ""}`,
  export_started: ({ author }) => `${author} started an export`,
  exported_public: ({ author }) => `${author} exported the public rooms`,
  exported_all: ({ author }) => `${author} exported all rooms, including private rooms and direct messages`,
  exported_own: ({ author }) => `${author} downloaded their own data`,
  retention_changed: retentionChange,
  account_erased: ({ author, user, is_own }) =>
    is_own ? `${author} erased their own account` : `${author} erased ${user}'s account`,
  other: ({ author }) => `${author} made a change that can't be displayed. Reload the page to see it.`,
};

const actions: Record<AuditAction, string> = {
  signed_in: "Sign-ins",
  sign_in_failed: "Failed sign-ins",
  signed_up: "New accounts",
  role_changed: "Roles",
  deactivated: "Deactivations",
  reactivated: "Reactivations",
  account_erased: "Erased accounts",
  password_changed: "Changed passwords",
  password_reset: "Password resets",
  password_link_created: "Password reset links created",
  password_link_used: "Password reset links used",
  second_factor_added: "2FA methods added",
  second_factor_removed: "2FA methods removed",
  second_factor_cleared: "2FA resets",
  recovery_codes_replaced: "New recovery codes",
  address_changed: "Changed email addresses",
  sign_in_policy_changed: "Sign-in policy",
  provider_saved: "Saved identity providers",
  provider_deleted: "Deleted identity providers",
  provider_linked: "Accounts linked to a provider",
  provider_unlinked: "Accounts unlinked from a provider",
  access_revoked: "Access revoked by a provider",
  name_synced: "Names changed by a provider",
  sync_held: "Syncs held for approval",
  sync_approved: "Approved syncs",
  groups_mapped: "Groups changed by a provider",
  member_removed: "People removed from rooms",
  message_removed: "Removed messages",
  picture_removed: "Removed profile photos",
  emoji_deleted: "Deleted emoji",
  link_previews_enabled: "Link previews turned on",
  link_previews_disabled: "Link previews turned off",
  room_made_private: "Rooms made private",
  room_archived: "Archived rooms",
  room_restored: "Restored rooms",
  invitation_created: "New invitations",
  invitation_revoked: "Revoked invitations",
  group_created: "New groups",
  group_changed: "Changed groups",
  group_deleted: "Deleted groups",
  hook_created: "New webhooks",
  hook_deleted: "Deleted webhooks",
  bot_created: "New bots",
  bot_configured: "Bot settings",
  token_created: "New access tokens",
  token_revoked: "Revoked access tokens",
  import_started: "Imports",
  export_started: "Started exports",
  exported_public: "Exports of public rooms",
  exported_all: "Exports of all rooms",
  exported_own: "Personal data downloads",
  retention_changed: "Retention policies",
  settings_changed: "Team settings",
  test_mail_sent: "Test emails",
  other: "Other changes",
};

export const en = {
  section: "Section",
  sections: {
    people: "People",
    groups: "Groups",
    invitations: "Invitations",
    providers: "Sign-in",
    rooms: "Rooms",
    hooks: "Webhooks",
    bots: "Bots and tokens",
    storage: "Storage",
    previews: "Link previews",
    delivery: "Delivery",
    import: "Import",
    export: "Export",
    retention: "Retention",
    audit: "Audit log",
    settings: "Team settings",
  },
  noLonger: "You're no longer an admin.",
  people: {
    filter: "Show",
    filters: {
      all: "Everyone",
      owner: "Owners",
      admin: "Admins",
      moderator: "Moderators",
      member: "Members",
      guest: "Guests",
      bot: "Bots",
      deactivated: "Deactivated",
    },
    count: (count: number) => many(count, { one: "person", other: "people" }),
    first: (count: number) => `Showing ${many(count, { one: "person", other: "people" })}`,
    none: "No one found.",
    onlyOwner: "the only owner",
    ownRole: "Change your own role?",
    ownRoleWarning: "Only another admin can restore your current role.",
    ownRoleAction: "Change",
  },
  access: {
    open: "Sign-in",
    title: (name: string) => `How ${name} signs in`,
    password: "Password",
    email: "Email address",
    secondFactor: "Two-factor authentication",
    isSet: "Set up",
    none: "None",
    linked: "Linked",
    remove: "Reset",
    removeFactor: (name: string) => `Reset 2FA for ${name}`,
    removeWarning:
      "Their authenticator app, passkeys and recovery codes will stop working, and they'll be signed out everywhere. Verify their identity first.",
    removed: "Two-factor authentication reset",
    rejected:
      "The identity provider has rejected this person. They have no access until they sign in with SSO again or you unlink the provider.",
    unlink: "Unlink",
    unlinkOne: (name: string, provider: string) => `Unlink ${name} from ${provider}`,
    unlinkWarning:
      "They'll no longer be able to sign in to this account with this provider, and trying may create a second account. If they have no other sign-in method, create a password reset link for them.",
    unlinked: "Provider unlinked",
    newPassword: "Reset password",
    linkLead: "A password reset link lets them choose a new password. It doesn't reset two-factor authentication.",
    stop: "Also disable the current password",
    stopHint:
      "Use this if the password may be compromised. It immediately signs them out everywhere, revokes their access tokens and removes their email address.",
    makeLink: "Create reset link",
    link: (name: string) => `Link for ${name}`,
    linkHint: "Copy the link now and share it only with them. It works once, expires after 3 days and replaces any earlier link.",
    deactivated: "Reactivate the account first.",
    passwordsOff: "Password sign-in is off, so this person must sign in with SSO or LDAP.",
  },
  bots: {
    none: "No bots yet.",
    remove: "Deactivate",
    removeOne: (name: string) => `Deactivate the bot ${name}`,
    removeWarning: "The bot's token will be permanently revoked. Its messages will be kept.",
    own: "Your access tokens",
  },
  storage: {
    used: "All files",
    usedOf: (used: string, limit: string | undefined) =>
      limit === undefined ? used : `${used} of ${limit}`,
    perPerson: "Limit per person",
    perFile: "Limit per file",
    noLimit: "none",
    noFiles: "File uploads are turned off",
    largest: "Top users",
    none: "No files yet.",
    onlyFirst: (count: number) => `Only the top ${count} users are listed.`,
  },
  delivery: {
    kinds: {
      push: "Push notifications",
      mail: "Email",
      webhook: "Outgoing webhooks",
      reminder: "Reminders",
      link_preview: "Link previews",
      retention: "Retention",
    },
    retention: {
      states: { off: "Not set up", idle: "Nothing deleted yet", working: "Working", failing: "Failing" },
      offHint: "An owner can set a retention policy under “Retention”.",
      succeeded: (date: string) => `Last run: ${date}`,
    },
    states: { off: "Not set up", idle: "Nothing sent yet", working: "Working", failing: "Failing" },
    offHint: "Your server operator can set this up in the gateway settings.",
    succeeded: (date: string) => `Last delivery: ${date}`,
    failed: (date: string) => `Last failure: ${date}`,
    recipient: "Send a test email to",
    send: "Send test email",
    sending: "Sending…",
    sent: (email: string) => `The mail server accepted the email to ${email}.`,
    notSent: (reason: string) => `The email wasn't sent: ${reason}`,
  },
  audit: {
    sentences,
    operator: "An operator",
    visitor: "A visitor",
    provider: (name: string) => `The identity provider ${name}`,
    actions,
    everything: "All changes",
    kind: "Changes",
    choose: "By anyone",
    person: (name: string) => `Remove the filter: ${name}`,
    download: "Download as CSV",
    none: "Nothing found.",
    end: "End of the log. Entries are kept for a year.",
    manifest: (hash: string) => `SHA-256 of the manifest: ${hash}`,
    zone: (zone: string) => `Time zone: ${zone}`,
  },
  settings: {
    onlyOwners: "Only owners can change the team name and who can join.",
    noName: "No name yet",
    notLoaded: "Can't load the default rooms and the call service URL. A server upgrade may be in progress.",
    upgrading: "The servers are busy or being upgraded. Try again later.",
  },
  defaultRooms: {
    title: "Default rooms",
    hint: "New members join these public rooms. Guests and existing accounts aren't added.",
    choose: "Add a room",
    add: "Add",
    remove: (name: string) => `Remove #${name} from the default rooms`,
    tooMany: (max: number) => `You can add up to ${max} rooms. Remove one first.`,
    refused: "Only public rooms that aren't archived can be default rooms. Reopen this section to refresh the list.",
  },
  calls: {
    address: "Call service URL",
    hint: "Adds a call button to every room. Enter the URL of a service like Jitsi Meet, such as https://meet.jit.si. A random meeting name is added to the end of the URL, or replaces {room}. Leave empty to turn calls off.",
    refused:
      "Enter a URL such as https://meet.example.org. It can have up to 512 characters and can't contain spaces or a password. The only supported placeholder is {room}.",
  },
};

export type AdministrationWords = typeof en;
