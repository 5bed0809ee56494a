// English texts of import, export, retention and erasure. This table defines the keys of all languages.

import type { AccessChange, ImportFinding } from "../../../generated/api.ts";
import { counter } from "../../../core/i18n/counter.ts";

const many = counter("en");
const messages = (count: number): string => many(count, { one: "message", other: "messages" });
const people = (count: number): string => many(count, { one: "person", other: "people" });
const days = (count: number): string => many(count, { one: "day", other: "days" });

const reasons: Record<ImportFinding["reason"], string> = {
  event: "Skipped: a system notice, such as someone joining",
  not_a_message: "Skipped: not a message",
  unknown_room: "Skipped: the room isn't listed in the export",
  malformed: "Skipped: malformed entry",
  limit: "Skipped: exceeds a Chatterbox limit",
  picture_unusable: "Skipped: the image can't be used",
  file_not_included: "The export doesn't include the file",
  file_deleted: "The file was deleted before the export",
  file_withheld: "The source system withheld the file",
  file_too_large: "The file is too large",
  fetch_failed: "The file couldn't be fetched",
  missing: "Missing in Chatterbox",
  differs: "Different in Chatterbox",
  shortened: "The topic was shortened",
  access: "Access change",
  deleted_here: "Deleted or expired in Chatterbox",
};

const accessKinds: Record<AccessChange["kind"], string> = {
  older_export: "This export is older than an earlier import",
  needs_review: "Needs review: more access here than in the export",
  private_room: "Private room",
  public_room: "Opened to all members",
  deactivated: "Account deactivated",
  role_lowered: "Role lowered",
  removed: "Removed from a room",
  not_added: "Not added to a room",
  new_admin: "New admin",
  matched: "History goes to an existing account",
  added: "Added to a room",
  other_readers: "All members can read public rooms",
};

export const en = {
  importing: {
    lead: "Import people, rooms and message history from Slack or Mattermost. Imported messages are marked as read and don't trigger notifications. Repeating an import doesn't create duplicates.",
    onlyOwners: "Only owners can import.",
    format: "Exported from",
    file: "Export file",
    fileHint: {
      slack: "The ZIP file you downloaded from Slack.",
      mattermost: "A bulk export: a ZIP or JSONL file.",
    },
    choose: "Choose export file",
    noFile: "Choose an export file first.",
    mapping: "User mapping (optional)",
    mappingHint:
      "A CSV file with two columns: the user in the export and their Chatterbox account. By default, people are matched by their confirmed email address.",
    chooseMapping: "Choose a CSV file",
    remove: (name: string): string => `Remove ${name}`,
    source: "Source server name (optional)",
    sourceHint:
      "Only needed if you import from several Mattermost servers. Always use the same name for the same server.",
    publicTeams: "Teams to make public (optional)",
    publicTeamsHint:
      "Public channels of a closed team or workspace become private rooms. To open them to all members instead, list the teams, separated by commas.",
    latest: "This is the newest export",
    latestHint: "Applies this export's roles and memberships even if it seems older than an earlier import.",
    keepRoles: "Keep admin roles",
    keepRolesHint: "Admins in the export become admins here, and room creators can manage their rooms.",
    fetchFiles: "Fetch linked files",
    fetchFilesHint: "Downloads files and profile photos that the export links to but doesn't include.",
    modes: { dry_run: "Dry run", import: "Import", check: "Check" },
    modesHint:
      "“Dry run” previews the import. “Check” compares the export with the data in Chatterbox. Neither changes anything.",
    question: (file: string): string => `Import ${file}?`,
    warning:
      "This creates accounts and rooms and adds message history. People who lost access in the source system also lose it here. An import can't be undone.",
    running: { dry_run: "Dry run in progress", import: "Importing", check: "Checking" },
    steps: {
      uploading: "Uploading",
      reading: "Reading the export",
      people: "People",
      rooms: "Rooms",
      history: "History",
      checking: "Comparing",
    },
    left: (duration: string): string => `about ${duration} left`,
    keepOpen: "You can close this dialog, but keep the browser tab open.",
    stop: "Stop",
    stopped: "Stopped. You can start again with the same file without creating duplicates.",
    errors: {
      bad_request: "This file can't be imported.",
      too_large:
        "This file is too large to upload here. Your server operator can import it from the command line.",
      overloaded: "Another import is running, or the servers are busy. Try again later.",
      internal:
        "The connection was lost. You can start again with the same file without creating duplicates.",
    },
  },
  report: {
    titles: {
      dry_run: "Dry run results",
      import: "Import results",
      check: "Check results",
    },
    ended: {
      dry_run: "The dry run is finished",
      import: "The import is finished",
      check: "The check is finished",
    },
    complete: "Everything that can be imported is here.",
    incomplete: (count: number): string =>
      `${many(count, { one: "entry is", other: "entries are" })} missing or different.`,
    contents: "Contents",
    inExport: "In the export",
    added: { dry_run: "Would be added", import: "Added", check: "Not imported" },
    counts: {
      people: "People",
      rooms: "Rooms",
      messages: "Messages",
      replies: "Replies",
      reactions: "Reactions",
      files: "Files",
    },
    skipped: "Skipped entries",
    withoutContent: "Files without content",
    renamed: "Name conflicts",
    kinds: { person: "Person", room: "Room" },
    becomes: "becomes",
    matched: "People who already have an account",
    is: "matches",
    rooms: "By room",
    room: (count: number, skipped: number, missing: number): string =>
      [
        messages(count),
        skipped > 0 && `${skipped.toLocaleString("en")} skipped`,
        missing > 0 && `${missing.toLocaleString("en")} missing`,
      ]
        .filter(Boolean)
        .join(", "),
    access: "Access changes",
    accessKinds,
    findings: "Findings",
    reasons,
    onlyFirst: (count: number): string =>
      `Only the first ${count.toLocaleString("en")} are listed. For the full list, use the chatterbox import command.`,
  },
  unclaimed: {
    title: "Unclaimed accounts",
    none: "There are no unclaimed accounts.",
    lead: (count: number): string =>
      `${many(count, { one: "imported person has", other: "imported people have" })} no password yet. Send them a personal link to set one. Each link works once and expires after 3 days.`,
    noAddress: "no email address",
    mail: (count: number): string => `Email ${people(count)}`,
    mailWarning: "Each of them gets a new link. Their earlier links stop working.",
    downloadAll: "Download all links",
    downloadRest: (count: number): string =>
      `Download ${many(count, { one: "remaining link", other: "remaining links" })}`,
    downloadWarning:
      "Anyone with a link can take over that account, so share each link only with the person it's for. Their earlier links stop working.",
    progress: "Creating links",
    mailed: (count: number, total: number): string =>
      `Emailed ${count.toLocaleString("en")} of ${people(total)}.`,
    downloaded: (count: number, total: number): string =>
      `The file has links for ${count.toLocaleString("en")} of ${people(total)}.`,
    passwordsOff:
      "Password sign-in is off, so these people must sign in with SSO or LDAP, using the same email address.",
  },
  exporting: {
    lead: "Download people, public rooms, messages and files as a ZIP file in Mattermost's bulk export format. Each export is recorded in the audit log.",
    withPrivate: "Include private rooms and direct messages",
    privateHint:
      "The export will contain everyone's private conversations, including ones you aren't part of.",
    onlyOwners: "Only owners can export private rooms and direct messages.",
    start: "Download export",
    started: "The download has started",
  },
  retention: {
    lead: "A retention policy permanently deletes messages and their files after a set number of days. A room's policy overrides the team's policy.",
    onlyOwners: "Only owners can change retention policies.",
    team: "Whole team",
    forEver: "Keep forever",
    asTeam: "Use the team policy",
    after: (count: number): string => `Delete after ${days(count)}`,
    afterDays: "Delete after a number of days",
    hold: "Legal hold: no automatic deletion",
    waiting: (count: number): string => `${messages(count)} about to be deleted`,
    change: "Change",
    room: "Add a room policy",
    add: "Add",
    title: (subject: string): string => `Retention: ${subject}`,
    rule: "Messages",
    days: "Days",
    daysWrong: (max: number): string => `Enter a whole number from 1 to ${max}.`,
    preview: "Preview",
    nothing: "No messages are old enough to be deleted yet.",
    due: (count: number): string => `${messages(count)} will be permanently deleted within minutes.`,
    dueAtLeast: (count: number): string =>
      `At least ${messages(count)} will be permanently deleted. There are too many messages for an exact count.`,
    elsewhere: "Rooms that you can't see",
    otherRooms: (count: number): string => many(count, { one: "other room", other: "other rooms" }),
    save: "Save",
    saveAndDelete: "Save and delete",
    saved: "Retention policy saved",
  },
  own: {
    download: "Download my data",
    downloadLead: "Your profile, your messages and your files, in one ZIP file.",
    erase: "Erase my account",
    eraseLead: "Permanently removes your name and personal data. You choose what happens to your messages.",
    onlyOwner: "You're the only owner. Make someone else an owner first.",
  },
  erasure: {
    open: "Erase",
    mark: "erased",
    title: (name: string): string => `Erase ${name}'s account`,
    warning:
      "This can't be undone. The account is permanently closed and appears as a former member. Its profile, photo, email addresses, reminders, and saved and scheduled messages are deleted.",
    messages: "This account's messages and files",
    keep: "Keep them, without the author's name",
    remove: "Delete them, except in rooms on legal hold",
    choose: "Choose what happens to the messages.",
    action: "Erase permanently",
    done: "Account erased",
  },
};

export type ImportExportWords = typeof en;
