// Runs `/msg @Name text`: the text goes to the direct conversation, and the open room stays open.

import { addresseeIn } from "./command-arguments.ts";
import { withEmoji } from "../emoji/with-emoji.ts";
import type { PersonEntry } from "../../generated/api.ts";
import { commandWords } from "../../core/i18n/commands/words.ts";
import { words } from "../../core/i18n/language.ts";
import { findNames } from "../../core/store/find-names.ts";
import { showRoom } from "../../ui/navigation/route.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import { tell } from "../../ui/toast.tsx";
import { Refused, type Run } from "./command-run.ts";
import { ask } from "../../ui/field-question.ts";

/** Only this page has the text while it waits for the servers, so it soon returns to the field. */
const WAIT_MS = 5_000;

export async function messagePerson({ workspace, draft, field }: Run, typed: string): Promise<void> {
  const text = commandWords.value;
  // With an old list, the message for a new Ann Lee would go to Ann.
  if (workspace.status.value.kind === "ready") await inTime(workspace.loadPeople());
  const isSearched = await inTime(
    findNames(workspace.userCache, [typed.replace(/^[@＠]/, "")]).then(
      () => true,
      () => false,
    ),
  );
  const people = workspace.people.value;
  if (!workspace.userCache.isLoaded || !isSearched) throw new Refused(words.value.errors.internal);
  const found = addresseeIn(typed, people);
  if ("ambiguous" in found)
    throw new Refused(text.ambiguousPerson({ one: found.ambiguous[0], other: found.ambiguous[1] }));
  const person = "user" in found ? people.find(({ id }) => id === found.user) : undefined;
  if ("unknown" in found || person === undefined)
    throw new Refused(text.unknownPerson("unknown" in found ? found.unknown : ""));
  if (!person.active) throw new Refused(text.deactivated(person.name));

  const room = await conversationWith(workspace, person);
  if (room === undefined) throw new Refused(text.noConversation(person.name));
  if (found.text === "") {
    // The room does not change under a hand that has typed on.
    if (draft.text.value === "" && field.current !== null) showRoom(room);
    return;
  }
  await workspace.engine.send(room, await withEmoji(found.text)).catch(() => {
    throw new Refused(words.value.composer.notStored);
  });
  const open = { label: text.openConversation, run: () => showRoom(room) };
  if (draft.text.value === "" && field.current !== null)
    ask(draft, { text: text.written(person.name), choices: [open] });
  else tell(text.written(person.name));
}

/** Undefined if there is none yet, and the servers do not answer. */
async function conversationWith(workspace: Workspace, { id }: PersonEntry): Promise<RoomId | undefined> {
  const known = workspace.rooms.value.find((room) => workspace.partnerIn(room) === id);
  if (known !== undefined || workspace.status.value.kind !== "ready") return known?.id;
  return await inTime(workspace.untilJoined(workspace.engine.openDirect([id])));
}

function inTime<Result>(request: Promise<Result>): Promise<Result | undefined> {
  return Promise.race([
    request,
    new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), WAIT_MS)),
  ]);
}
