// English texts of "Later", and of quoting and forwarding. This table defines the keys of all languages.

import { counter } from "../../../core/i18n/counter.ts";

const many = counter("en");

export const en = {
  quote: "Quote",
  forward: {
    open: "Forward…",
    title: "Forward message",
    find: "Find a room or person",
    noResults: "No results",
    to: "To",
    change: "Change",
    comment: "Add a comment (optional)",
    hiddenFromOne: (name: string) => `${name} can't see the original.`,
    hiddenFromMany: (count: number) =>
      `${many(count, { one: "person", other: "people" })} there can't see the original.`,
    unchecked: "Only members of the original room can see the message.",
    unlessJoined: (room: string) => `They can see it after joining ${room}.`,
    include: "Include the text as a quote",
    includeHint:
      "Everyone there can read the quote, even after the original is deleted. Files are not copied.",
    send: "Forward",
    done: (where: string) => `Forwarded to ${where}`,
  },
  save: "Save for later",
  unsave: "Remove from Later",
  saved: "Saved for later",
  unsaved: "Removed from Later",
  remind: "Remind me",
  remindAgain: "Remind me again",
  otherTime: "Other time…",
  back: "Back",
  setReminder: "Set reminder",
  reminderSet: (when: string) => `Reminder set for ${when}`,
  reminderText: (author: string, room: string | undefined) =>
    room === undefined ? `Message from ${author}` : `Message from ${author} in ${room}`,
  waitingReminders: (count: number) =>
    `${many(count, { one: "reminder is", other: "reminders are" })} pending.`,
  unavailable: "This message is not available. It was deleted, or you are no longer in its room.",
  notLoaded: "This message can't be loaded right now.",
  open: "Open Later",
  show: "Show",

  sendLater: "Send later",
  schedule: "Schedule",
  writeFirst: "Write your message first, then choose when to send it.",
  isCommand:
    "Commands can't be scheduled. If you schedule this as a message, everyone here will see the text.",
  asMessage: "Schedule as message",
  uploading: "Waiting for your files to upload…",
  uploadFailed: "A file wasn't uploaded. Try it again or remove it.",
  scheduling: "Scheduling…",
  scheduled: (when: string) => `Scheduled for ${when}.`,
  undo: "Undo",
  undone: "No longer scheduled",
  scheduledHere: (count: number, when: string) =>
    count === 1
      ? `A message is scheduled for ${when}.`
      : `${count} messages are scheduled here, the first for ${when}.`,
  failedHere: (count: number) =>
    `${many(count, { one: "scheduled message was", other: "scheduled messages were" })} not sent.`,

  sections: { failed: "Not sent", scheduled: "Scheduled", reminders: "Reminders", saved: "Saved" },
  empty:
    "Nothing for later. Use a message's menu to save it or set a reminder. To schedule a message, use the clock next to the send button.",
  more: (count: number) => `Show more (${count})`,
  to: (room: string) => `To ${room}`,
  inThread: (room: string) => `To a thread in ${room}`,
  lostRoom: "To a room that you are no longer in",
  done: "Done",
  changeTime: "Change time",
  timeChanged: (when: string) => `Moved to ${when}`,
  edit: "Edit",
  editTitle: "Edit scheduled message",
  text: "Message",
  removeFiles: (names: string) => `Remove the files: ${names}`,
  noText: "Enter some text, or delete the message instead.",
  edited: "Changes saved",
  sendNow: "Send now",
  sent: "Message sent",
  delete: "Delete",
  deleteTitle: "Delete scheduled message?",
  deleteWarning: "It won't be sent, and its text and files will be deleted.",
  deleted: "Scheduled message deleted",
  reminderDone: "Reminder removed",

  failures: {
    not_member: "You are no longer in the room.",
    room_archived: "The room is archived.",
    thread_deleted: "The first message of the thread was deleted.",
    file_missing: "One of the files is gone.",
    token_ended: "The access token that scheduled it has expired or was revoked.",
    deactivated: "Your account was deactivated.",
    refused: "The server rejected it.",
  },
  problems: {
    upgrade: "The servers are in the middle of an upgrade. Try again when it's finished.",
    tooFar: "Choose a time within the next 366 days.",
    past: "That time has already passed.",
    threadDeleted: "The first message of the thread was deleted.",
    fileMissing: "One of the files is gone. Remove the files from the message.",
    notScheduled: "This message was already sent or deleted.",
    notWaiting: "This reminder was already sent or removed.",
  },
  limits: {
    saved: "You can save up to 500 messages. Mark some as done under Later first.",
    reminders: "You can have up to 100 pending reminders. Mark some as done under Later first.",
    scheduled: "You can schedule up to 100 messages. Send or delete some under Later first.",
  },
};

export type LaterWords = typeof en;
