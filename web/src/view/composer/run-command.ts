// Runs the slash commands that send no message. Loaded on demand.
//
// The field is empty while a command runs. If it is refused, its text returns to the field, so that
// it can be corrected.

import type { Command } from "../../composer/commands.ts";
import { peopleIn, statusIn } from "../../composer/command-arguments.ts";
import type { Draft } from "../../composer/drafts.ts";
import { replaceEmojiNames } from "../../composer/emoji.ts";
import { reminderIn } from "../../composer/reminder.ts";
import type { ErrorCode } from "../../generated/api.ts";
import * as accounts from "../../http/accounts.ts";
import * as api from "../../http/api.ts";
import { addReminder } from "../../http/reminders.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import { newCid } from "../../store/session.ts";
import type { Workspace } from "../../store/workspace.ts";
import type { Cid } from "../../sync/event.ts";
import { RequestFailed } from "../../sync/history.ts";
import { RequestCancelled } from "../../sync/requests.ts";
import type { RoomSync } from "../../sync/room-sync.ts";
import { dateOf, dayOf, timeOfDay } from "../elements/dates.ts";
import { tell, toasts } from "../elements/toast.tsx";

interface Run {
  command: Command;
  workspace: Workspace;
  room: RoomSync;
  is_thread: boolean;
  has_files: boolean;
  draft: Draft;
}

/** With the reason, in the user's language. */
class Refused extends Error {}

/** Shown until the next attempt. */
let shown_refusal: string | undefined;

function refuse(reason: string): void {
  shown_refusal = reason;
  tell(reason, "failed");
}

export async function runCommand(run: Run): Promise<void> {
  const { command, draft } = run;
  const typed = draft.text.value;
  draft.reset();
  toasts.value = toasts.value.filter(({ text }) => text !== shown_refusal);
  try {
    if (run.has_files) throw new Refused(allWords.value.commands.hasFiles);
    await RUN[command.name](run);
    draft.sent();
  } catch (error) {
    draft.write([typed, draft.text.value].filter((part) => part !== "").join("\n"));
    if (error instanceof RequestCancelled) return;
    if (error instanceof RequestFailed) refuse(allWords.value.errors[error.code]);
    else refuse(error instanceof Refused ? error.message : String(error));
  }
}

const RUN: Record<Command["name"], (run: Run) => Promise<void>> = {
  invite: invite,
  me: incomplete,
  remind: remind,
  shrug: incomplete,
  status: setStatus,
  topic: setTopic,
};

async function incomplete({ command: { name } }: Run): Promise<void> {
  const { incomplete: text, uses } = allWords.value.commands;
  throw new Refused(text(`/${name} ${uses[name].arguments}`));
}

async function setTopic(run: Run): Promise<void> {
  const { command, workspace, room, is_thread, draft } = run;
  const text = allWords.value.commands;
  if (room.kind === "direct") throw new Refused(text.noTopic);
  if (is_thread) throw new Refused(text.topicInThread);
  if (command.text === "") return incomplete(run);
  const done = workspace.engine.setTopic(room.id, command.text);
  // The engine stores the request, which may wait for a connection.
  draft.sent();
  await explained(done, { bad_request: allWords.value.errors.too_large });
}

async function invite(run: Run): Promise<void> {
  const { command, workspace, room, draft } = run;
  const { engine } = workspace;
  const text = allWords.value.commands;
  if (room.kind === "direct") throw new Refused(allWords.value.people.room.directHint);
  const active = () => workspace.people.value.filter((person) => person.active);
  // Someone may have signed up since the list was loaded.
  if ("unknown" in peopleIn(command.text, active())) await workspace.loadPeople();
  const everyone = active();
  const found = peopleIn(command.text, everyone);
  if ("unknown" in found) throw new Refused(text.unknownPerson(found.unknown.replace(/^@/, "")));
  if (found.people.length === 0) return incomplete(run);
  const members = await api.members(room.id, engine.seen_slot).catch(() => []);
  const nameOf = (id: number) => everyone.find((person) => person.id === id)?.name ?? "";
  const is_member = (id: number) => members.some((member) => member.id === id);
  const done = found.people
    .filter((id) => !is_member(id))
    .map((id) => engine.addMember(room.id, id).then(() => tell(allWords.value.people.room.added(nameOf(id)))));
  draft.sent();
  const known = found.people.filter(is_member).map(nameOf);
  if (known.length > 0) tell(text.isMember(known));
  // All are answered before the text returns: a repeated request for a member changes nothing.
  const refused = (await Promise.allSettled(done)).find((one) => one.status === "rejected");
  if (refused !== undefined) throw refused.reason;
}

async function setStatus({ command, workspace }: Run): Promise<void> {
  const status = { ...statusIn(replaceEmojiNames(command.text)), until_ms: 0 };
  const request = accounts.changeMe({ cid: newCid(), status });
  await explained(request, { bad_request: allWords.value.errors.too_large });
  const text = allWords.value.commands;
  // With the status: `/status is slow` may have been meant as a message.
  tell(command.text === "" ? text.statusRemoved : text.statusSet(`${status.emoji} ${status.text}`.trim()));
  void workspace.loadProfile();
}

/** Reminders without an answer, which may exist: a retry must not add a second one. */
const unanswered = new Map<string, Cid>();

async function remind({ command }: Run): Promise<void> {
  const text = allWords.value.commands;
  const reminder = reminderIn(command.text, new Date());
  if (typeof reminder === "string") throw new Refused(text.noReminder[reminder]);
  const cid = unanswered.get(command.text) ?? newCid();
  unanswered.set(command.text, cid);
  const request = addReminder({ cid, ...reminder }).catch((error: unknown) => {
    if (error instanceof RequestFailed && !error.temporary) unanswered.delete(command.text);
    throw error;
  });
  // A server of an earlier version does not know the route.
  await explained(request, { not_found: allWords.value.errors.internal });
  unanswered.delete(command.text);
  tell(text.reminderSet(dayFor(reminder.at_ms), timeOfDay(reminder.at_ms)));
}

function dayFor(at_ms: number): string {
  const now = new Date();
  const tomorrow = new Date(now.getFullYear(), now.getMonth(), now.getDate() + 1, 12);
  if (dayOf(at_ms) === dayOf(now.getTime())) return allWords.value.commands.today;
  if (dayOf(at_ms) === dayOf(tomorrow.getTime())) return allWords.value.commands.tomorrow;
  return dateOf(at_ms, new Date(at_ms).getFullYear() !== now.getFullYear());
}

/** `texts`: replace the general message of an error. */
async function explained(request: Promise<unknown>, texts: Partial<Record<ErrorCode, string>>) {
  try {
    await request;
  } catch (error) {
    const text = error instanceof RequestFailed ? texts[error.code] : undefined;
    throw text === undefined ? error : new Refused(text);
  }
}
