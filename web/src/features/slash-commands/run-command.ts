// Runs the chat's own slash commands, except those that only send a message. Loaded on demand.

import { listOf } from "../../core/i18n/language.ts";
import { confirmGuests } from "../guests/confirm-guests.ts";
import { peopleIn, statusIn } from "./command-arguments.ts";
import type { Command } from "./commands.ts";
import { replaceEmojiNames } from "../emoji/emoji.ts";
import { commandWords, usageOf } from "../../core/i18n/commands/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { settingsWords } from "../../core/i18n/settings/words.ts";
import { findNames } from "../../core/store/find-names.ts";
import { groups } from "../../core/store/names.ts";
import { membersWith } from "../../core/store/room-members.ts";
import { openPollDialog } from "../polls/open-dialog.ts";
import { chooseAway, isAway } from "../status/away.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";
import { changeStatus } from "../status/change-status.ts";
import { tell } from "../../ui/toast.tsx";
import { explained, perform, Refused, type Run, sendAsMessage } from "./command-run.ts";
import { messagePerson } from "./run-msg.ts";
import { remind } from "./run-remind.ts";

export function runCommand(run: Run, command: Command): Promise<void> {
  return perform(run, () => RUN[command.name](run, command));
}

const RUN: Record<Command["name"], (run: Run, command: Command) => Promise<void> | void> = {
  away: setAway,
  back: setAway,
  dm: message,
  help: help,
  invite: invite,
  me: incomplete,
  msg: message,
  poll: ({ room, thread }, { text }) => openPollDialog({ room: room.id, thread, question: text }),
  remind: remind,
  shrug: incomplete,
  status: setStatus,
  topic: setTopic,
};

function incomplete(_: Run, { name }: Command): never {
  throw new Refused(commandWords.value.incomplete(usageOf(name)));
}

/** `/help me with the build` may have been meant as a message. */
function requireNoText(run: Run, { name, text }: Command): void {
  if (text !== "") throw new Refused(commandWords.value.noText(name), { choices: [sendAsMessage(run)] });
}

function help(run: Run, command: Command): void {
  requireNoText(run, command);
  openDialog("help");
}

/** A second `/away` ends it, as in other chats. */
function setAway(run: Run, command: Command): void {
  requireNoText(run, command);
  const isWanted = command.name === "away" && !isAway(run.workspace);
  chooseAway(run.workspace, isWanted);
  tell(settingsWords.value.away[isWanted ? "begun" : "ended"]);
}

function message(run: Run, command: Command): Promise<void> {
  return /^@?$/.test(command.text) ? incomplete(run, command) : messagePerson(run, command.text);
}

async function setTopic(run: Run, command: Command): Promise<void> {
  const { workspace, room, place, draft } = run;
  const text = commandWords.value;
  if (room.kind === "direct") throw new Refused(text.noTopic);
  if (place !== `${room.id}`) throw new Refused(text.topicInThread);
  if (command.text === "") return incomplete(run, command);
  const done = workspace.engine.setTopic(room.id, command.text);
  // The engine stores the request, which may wait for a connection.
  draft.sent();
  await explained(done, { bad_request: allWords.value.errors.too_large });
}

async function invite(run: Run, command: Command): Promise<void> {
  const { workspace, room, draft } = run;
  const { engine } = workspace;
  const text = commandWords.value;
  if (room.kind === "direct") throw new Refused(allWords.value.people.room.directHint);
  const active = () => workspace.people.value.filter((person) => person.active);
  // A group takes part under its negated id.
  const teams = groups.value ?? [];
  const named = () => peopleIn(command.text, [...active(), ...teams.map(({ id, name }) => ({ id: -id, name }))]);
  // Someone may have signed up since the list was loaded.
  if ("unknown" in named()) await workspace.loadPeople();
  await findNames(workspace.userCache, command.text.split(/[@＠]/.test(command.text) ? /[@＠]/ : /[,;、，；]/));
  const everyone = active();
  const found = named();
  if ("unknown" in found) throw new Refused(text.unknownPerson(found.unknown.replace(/^[@＠]/, "")));
  if (found.people.length === 0) return incomplete(run, command);
  const people = found.people.filter((id) => id > 0);
  const members = await membersWith(workspace, room, people).catch(() => new Set());
  const nameOf = (id: number) => everyone.find((person) => person.id === id)?.name ?? "";
  const is_member = (id: number) => members.has(id);
  const inGroups = teams.filter(({ id }) => found.people.includes(-id)).flatMap((group) => group.members);
  const wanted = [...new Set([...people, ...inGroups])].filter((id) => !is_member(id));
  const done = (await confirmGuests(workspace, room, wanted))
    .filter((id) => workspace.userCache.get(id)?.active !== false)
    .map(async (id) => {
      await engine.addMember(room.id, id);
      if (people.includes(id)) tell(allWords.value.people.room.added(nameOf(id)));
    });
  draft.sent();
  const known = people.filter(is_member).map(nameOf);
  if (known.length > 0) tell(text.isMember({ names: listOf(known), count: known.length }));
  // All are answered before the text returns: a repeated request for a member changes nothing.
  const refused = (await Promise.allSettled(done)).find((one) => one.status === "rejected");
  if (refused !== undefined) throw refused.reason;
}

async function setStatus({ workspace }: Run, command: Command): Promise<void> {
  const status = { ...statusIn(replaceEmojiNames(command.text)), until_ms: 0 };
  await explained(changeStatus(workspace, status), { bad_request: allWords.value.errors.too_large });
}
