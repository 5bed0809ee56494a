// English texts of import, export, retention and erasure. This table defines the keys of all languages.

import type { AccessChange, ImportFinding } from "../../generated/api.ts";
import { counter } from "../counter.ts";

const many = counter("en");
const messages = (count: number): string => many(count, { one: "message", other: "messages" });
const people = (count: number): string => many(count, { one: "person", other: "people" });
const days = (count: number): string => many(count, { one: "day", other: "days" });

const reasons: Record<ImportFinding["reason"], string> = {
  event: "Skipped: a notice such as a join, not a message",
  not_a_message: "Skipped: not a message",
  unknown_room: "Skipped: the export doesn't list its room",
  malformed: "Skipped: it can't be read",
  limit: "Skipped: it's past a limit of this chat",
  picture_unusable: "Skipped: the picture can't be used",
  file_not_included: "The export doesn't include the file",
  file_deleted: "The file was deleted before the export",
  file_withheld: "The previous chat withheld the file",
  file_too_large: "The file is too large",
  fetch_failed: "The file couldn't be fetched",
  missing: "Missing in this chat",
  differs: "Different in this chat",
  shortened: "The topic was shortened",
  access: "Access change",
  deleted_here: "Deleted or expired in this chat",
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
    lead: "Bring in people, rooms and history from Slack or Mattermost. History notifies no one and counts as read. You can repeat an import: it adds only what is new.",
    onlyOwners: "Only owners can import.",
    format: "Exported from",
    file: "Export",
    fileHint: { slack: "The ZIP file that Slack made.", mattermost: "A bulk export: a ZIP or JSONL file." },
    choose: "Choose the export",
    noFile: "Choose the export first.",
    mapping: "Who is who (optional)",
    mappingHint:
      "A CSV file with two columns: a person in the export, and their account here. Without it, people are matched by their confirmed email address.",
    chooseMapping: "Choose a CSV file",
    remove: (name: string): string => `Remove ${name}`,
    source: "Name of the server (optional)",
    sourceHint:
      "Only if you import from several Mattermost servers. Use the same name each time for the same server.",
    publicTeams: "Teams to make public (optional)",
    publicTeamsHint:
      "Public channels of a closed team or workspace become private rooms. To open them to all members instead, list the teams, separated by commas.",
    latest: "This is the newest export",
    latestHint: "Applies its roles and memberships even if it seems older than an earlier import.",
    keepRoles: "Keep admin roles",
    keepRolesHint: "Admins in the export become admins here, and creators can manage their rooms.",
    fetchFiles: "Fetch linked files",
    fetchFilesHint: "This chat's server downloads the files and photos that the export only links to.",
    modes: { dry_run: "Try it", import: "Import", check: "Check" },
    modesHint:
      "Try it shows what an import would do. Check compares the export with this chat. Neither changes anything.",
    question: (file: string): string => `Import ${file}?`,
    warning:
      "This creates accounts and rooms, adds the history, and removes access that has ended in the previous chat. An import can't be undone.",
    running: { dry_run: "Trying the import", import: "Importing", check: "Checking" },
    steps: {
      uploading: "Uploading",
      reading: "Reading the export",
      people: "People",
      rooms: "Rooms",
      history: "History",
      checking: "Comparing",
    },
    left: (duration: string): string => `about ${duration} left`,
    keepOpen: "You can close this window, but keep the page open.",
    stop: "Stop",
    stopped: "Stopped. If you start again with the same file, nothing is added twice.",
    errors: {
      bad_request: "This file can't be imported.",
      too_large:
        "This file is too large for the page. The person who runs this chat can import it with a command.",
      overloaded: "Another import is running, or the servers are busy. Try again later.",
      internal: "The connection was lost. Start again with the same file: nothing is added twice.",
    },
  },
  report: {
    titles: {
      dry_run: "What an import would do",
      import: "Result of the import",
      check: "Result of the check",
    },
    ended: {
      dry_run: "The trial is finished",
      import: "The import is finished",
      check: "The check is finished",
    },
    complete: "Everything that can be imported is here.",
    incomplete: (count: number): string =>
      `${many(count, { one: "entry is", other: "entries are" })} missing or different.`,
    contents: "Contents",
    inExport: "In the export",
    added: { dry_run: "Would be added", import: "Added", check: "Not here yet" },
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
    renamed: "Names that are taken",
    kinds: { person: "Person", room: "Room" },
    becomes: "becomes",
    matched: "People who already have an account",
    is: "is",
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
      `Only the first ${count.toLocaleString("en")} are listed. The command chatterbox import lists all.`,
  },
  unclaimed: {
    title: "Unclaimed accounts",
    none: "No imported person is waiting for their account.",
    lead: (count: number): string =>
      `${many(count, { one: "imported person has", other: "imported people have" })} no password yet. With a personal link, they choose one. It works once, for 3 days.`,
    noAddress: "no email address",
    mail: (count: number): string => `Email ${people(count)}`,
    mailWarning: "Each of them gets a new link. Their earlier links stop working.",
    downloadAll: "Download all links",
    downloadRest: (count: number): string =>
      `Download ${many(count, { one: "link", other: "links" })} without an address`,
    downloadWarning:
      "Whoever has a link can take over that account, so give each link only to its person. Their earlier links stop working.",
    progress: "Making links",
    mailed: (count: number, total: number): string =>
      `Emailed ${count.toLocaleString("en")} of ${people(total)}.`,
    downloaded: (count: number, total: number): string =>
      `The file has links for ${count.toLocaleString("en")} of ${people(total)}.`,
    passwordsOff:
      "Passwords are off, so these people sign in through a provider that knows their email address.",
  },
  exporting: {
    lead: "Download the chat as it is now: people, public rooms, messages and files, in one ZIP file in the bulk format of Mattermost. The audit log records each export.",
    withPrivate: "Include private rooms and direct messages",
    privateHint: "The file then holds everyone's private conversations, also those that you aren't part of.",
    onlyOwners: "Only owners can export private rooms and direct messages.",
    start: "Download the export",
    started: "The download has started",
  },
  retention: {
    lead: "Messages that are older than their rule allows are deleted for good, with their files. A room's own rule comes before the team's.",
    onlyOwners: "Only owners can change these rules.",
    team: "Whole team",
    forEver: "Keep for ever",
    asTeam: "Same as the team",
    after: (count: number): string => `Delete after ${days(count)}`,
    afterDays: "Delete after a number of days",
    hold: "On hold: delete nothing",
    waiting: (count: number): string => `${messages(count)} about to be deleted`,
    change: "Change",
    room: "A rule for one room",
    add: "Add",
    title: (subject: string): string => `Retention: ${subject}`,
    rule: "Messages",
    days: "Days",
    daysWrong: (max: number): string => `Enter a whole number from 1 to ${max}.`,
    preview: "Preview",
    nothing: "No message is old enough to be deleted now.",
    due: (count: number): string => `${messages(count)} will be deleted for good within minutes.`,
    dueAtLeast: (count: number): string =>
      `At least ${messages(count)} will be deleted for good. There are too many in this chat to count them all.`,
    elsewhere: "Rooms that you can't see",
    otherRooms: (count: number): string => many(count, { one: "other room", other: "other rooms" }),
    save: "Save",
    saveAndDelete: "Save and delete",
    saved: "Rule saved",
  },
  own: {
    download: "Download my data",
    downloadLead: "Your profile, your messages and your files, in one ZIP file.",
    erase: "Erase my account",
    eraseLead: "Removes your name and your personal data for good. You choose what happens to your messages.",
    onlyOwner: "You're the only owner. Make someone else an owner first.",
  },
  erasure: {
    open: "Erase",
    mark: "erased",
    title: (name: string): string => `Erase the account of ${name}`,
    warning:
      "This can't be undone. The account can never sign in again, and is shown as a former member. Its profile, photo, email addresses, reminders, and saved and scheduled messages are deleted.",
    messages: "Messages and files of this account",
    keep: "Keep them, without the name",
    remove: "Delete them, except in rooms on hold",
    choose: "Choose what happens to the messages.",
    action: "Erase for good",
    done: "Account erased",
  },
};

export type MovingWords = typeof en;
