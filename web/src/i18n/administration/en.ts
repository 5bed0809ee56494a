// English texts of the administration. This table defines the keys of all languages.

import type { AuditAction, AuditEntry, AccountRole, SignInMethod } from "../../generated/api.ts";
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
  if (detail === "hold") return `${author} put ${nameOf(room)} on hold`;
  if (detail !== "0")
    return `${author} set messages${place("in", room)} to be deleted after ${many(Number(detail), { one: "day", other: "days" })}`;
  return room === undefined
    ? `${author} set messages to be kept for ever`
    : `${author} set ${nameOf(room)} to keep messages as long as the team does`;
}

const sentences: Record<AuditAction, Sentence> = {
  signed_up: (names) => `${names.author} created an account${way(names)}`,
  signed_in: (names) => `${names.author} signed in${way(names)}`,
  sign_in_failed: (names) =>
    `${names.author} failed to sign in${names.user === "" ? "" : ` as ${names.user}`}${way(names)}`,
  password_link_created: ({ author, user, is_visitor }) =>
    is_visitor
      ? `${author} had a link for a new password emailed to ${user}`
      : `${author} made a link for a new password for ${user}`,
  password_link_used: ({ author }) => `${author} set a new password with a link`,
  second_factor_added: (names) => `${names.author} added ${factor(names)}`,
  second_factor_removed: (names) => `${names.author} removed ${factor(names)}`,
  second_factor_cleared: ({ author, user }) => `${author} removed the second factor of ${user}`,
  recovery_codes_replaced: ({ author }) => `${author} made new recovery codes`,
  provider_saved: ({ author, provider }) => `${author} saved the provider ${provider}`,
  provider_deleted: ({ author, provider }) => `${author} deleted the provider ${provider}`,
  provider_linked: ({ author, user, provider, is_own }) =>
    is_own
      ? `${author} linked their account to ${provider}`
      : `${author} was linked to ${user} by their email address`,
  provider_unlinked: ({ author, user, provider = "a provider", is_own }) =>
    `${author} unlinked ${is_own || user === "" ? "their account" : user} from ${provider}`,
  sign_in_policy_changed: ({ author }) => `${author} changed the rules for signing in`,
  address_changed: ({ author, user }) =>
    user === "" ? `${author} changed their email address` : `${author} changed the email address of ${user}`,
  access_revoked: ({ author, user }) => `${author} revoked the sessions and tokens of ${user}`,
  name_synced: ({ author, user }) => `${author} renamed an account to ${user}`,
  sync_held: ({ provider, detail }) => `The sync with ${provider} was held: ${detail} people would lose access`,
  sync_approved: ({ author, provider, detail }) =>
    `${author} allowed the sync with ${provider} to remove access from ${detail} people`,
  groups_mapped: ({ author, user }) => `${author} changed the groups of ${user}`,
  password_changed: ({ author }) => `${author} changed their own password`,
  password_reset: ({ author, user }) => `${author} reset the password of ${user}`,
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
    is_own ? `${author} revoked an access token` : `${author} revoked the access token of ${user}`,
  room_made_private: ({ author, room }) => `${author} made ${nameOf(room)} private`,
  room_archived: ({ author, room }) => `${author} archived ${nameOf(room)}`,
  room_restored: ({ author, room }) => `${author} restored ${nameOf(room)}`,
  member_removed: ({ author, user, room }) => `${author} removed ${user}${place("from", room)}`,
  picture_removed: ({ author, user }) => `${author} removed the photo of ${user}`,
  emoji_deleted: ({ author, user, emoji, is_own }) =>
    `${author} deleted the emoji :${emoji}:${is_own || user === "" ? "" : `, added by ${user}`}`,
  link_previews_enabled: ({ author }) => `${author} turned link previews on`,
  link_previews_disabled: ({ author }) => `${author} turned link previews off`,
  message_removed: ({ author, user, room }) =>
    `${author} removed a message of ${user}${place("in", room)}`,
  test_mail_sent: ({ author }) => `${author} sent a test email`,
  import_started: ({ author, detail }) => `${author} started an import${detail ? ` from ${detail}` : ""}`,
  export_started: ({ author }) => `${author} started an export`,
  exported_public: ({ author }) => `${author} exported the public rooms`,
  exported_all: ({ author }) => `${author} exported all rooms, including private rooms and direct messages`,
  exported_own: ({ author }) => `${author} downloaded their own data`,
  retention_changed: retentionChange,
  account_erased: ({ author, user, is_own }) =>
    is_own ? `${author} erased their own account` : `${author} erased the account of ${user}`,
  other: ({ author }) => `${author} made a change that this page doesn't know. Reload it.`,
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
  password_reset: "Reset passwords",
  password_link_created: "Links for a new password",
  password_link_used: "Passwords set with a link",
  second_factor_added: "New second factors",
  second_factor_removed: "Second factors removed by their user",
  second_factor_cleared: "Second factors removed by others",
  recovery_codes_replaced: "New recovery codes",
  address_changed: "Changed email addresses",
  sign_in_policy_changed: "Rules for signing in",
  provider_saved: "Saved providers",
  provider_deleted: "Deleted providers",
  provider_linked: "Accounts linked to a provider",
  provider_unlinked: "Accounts unlinked from a provider",
  access_revoked: "Access revoked by a provider",
  name_synced: "Names changed by a provider",
  sync_held: "Held syncs",
  sync_approved: "Approved syncs",
  groups_mapped: "Groups changed by a provider",
  member_removed: "People removed from rooms",
  message_removed: "Removed messages",
  picture_removed: "Removed photos",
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
  bot_configured: "Settings of bots",
  token_created: "New access tokens",
  token_revoked: "Revoked access tokens",
  import_started: "Imports",
  export_started: "Started exports",
  exported_public: "Exports of public rooms",
  exported_all: "Exports of all rooms",
  exported_own: "Downloads of own data",
  retention_changed: "Rules of retention",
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
    ownRoleWarning: "Only another admin can give it back to you.",
    ownRoleAction: "Change",
  },
  access: {
    open: "Sign-in",
    title: (name: string) => `How ${name} signs in`,
    password: "Password",
    email: "Email address",
    secondFactor: "Second factor",
    isSet: "Set up",
    none: "None",
    linked: "Linked",
    remove: "Remove",
    removeFactor: (name: string) => `Remove the second factor of ${name}`,
    removeWarning:
      "Their authenticator app, passkeys and recovery codes stop working, and they're signed out everywhere. First make sure that it's really them who asks.",
    removed: "Second factor removed",
    rejected:
      "The identity provider has rejected this person. They have no access until they sign in through it again, or you unlink it.",
    unlink: "Unlink",
    unlinkOne: (name: string, provider: string) => `Unlink ${name} from ${provider}`,
    unlinkWarning:
      "The provider no longer leads to this account, and signing in there may create another one. If they have no other way in, make them a link for a new password.",
    unlinked: "Provider unlinked",
    newPassword: "New password",
    linkLead: "With a link, they choose a new password themselves. Their second factor stays.",
    stop: "Also stop the old password now",
    stopHint:
      "For a password that someone else may know. This signs them out everywhere, ends their access tokens and removes their email address.",
    makeLink: "Make a link",
    link: (name: string) => `Link for ${name}`,
    linkHint: "Copy it now, and give it only to them. It works once, for 3 days, and replaces an earlier one.",
    deactivated: "Reactivate the account first.",
    passwordsOff: "Passwords are off, so this person signs in through a provider.",
  },
  bots: {
    none: "No bots yet.",
    remove: "Deactivate",
    removeOne: (name: string) => `Deactivate the bot ${name}`,
    removeWarning: "Its token stops working for good. Its messages stay.",
    own: "Your access tokens",
  },
  storage: {
    used: "All files",
    usedOf: (used: string, limit: string | undefined) =>
      limit === undefined ? used : `${used} of ${limit}`,
    perPerson: "Limit per person",
    perFile: "Limit per file",
    noLimit: "none",
    noFiles: "Files can't be sent here",
    largest: "Who uses most",
    none: "No files yet.",
    onlyFirst: (count: number) => `Only the ${count} people with the most are listed.`,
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
      offHint: "An owner can set rules in the section Retention.",
      succeeded: (date: string) => `Last run: ${date}`,
    },
    states: { off: "Not set up", idle: "Nothing sent yet", working: "Working", failing: "Failing" },
    offHint: "The person who runs this chat can set it up in the gateway's settings.",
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
    provider: (name: string) => `The provider ${name}`,
    actions,
    everything: "All changes",
    kind: "Changes",
    choose: "By anyone",
    person: (name: string) => `Remove the filter: ${name}`,
    download: "Download as CSV",
    none: "Nothing found.",
    end: "These are all entries. They are kept for a year.",
    manifest: (hash: string) => `SHA-256 of the manifest: ${hash}`,
    zone: (zone: string) => `Times: ${zone}`,
  },
  settings: {
    onlyOwners: "Only owners can change the name and who can join.",
    noName: "No name yet",
    notLoaded: "Can't load the default rooms and the address for calls. The servers may be being upgraded.",
    upgrading: "The servers are busy or being upgraded. Try again later.",
  },
  defaultRooms: {
    title: "Default rooms",
    hint: "New members join these public rooms. Guests and existing accounts aren't added.",
    choose: "Add a room",
    add: "Add",
    remove: (name: string) => `Remove #${name} from the default rooms`,
    tooMany: (max: number) => `You can add up to ${max} rooms. Remove one first.`,
    refused: "Only public rooms that aren't archived can be default rooms. Open this section again.",
  },
  calls: {
    address: "Address for calls",
    hint: "For Jitsi Meet, enter its address, such as https://meet.jit.si. Each room then has a camera that posts a link with a random name, at the end or in place of {room}. Leave it empty to turn calls off.",
    refused:
      "Enter an address such as https://meet.example.org, of up to 512 characters, without spaces or a password. Its only placeholder is {room}.",
  },
};

export type AdministrationWords = typeof en;
