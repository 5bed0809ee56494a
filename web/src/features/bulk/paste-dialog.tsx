// Adds a pasted list of people to a room or a group, after a preview of who was found.

import type { VNode } from "preact";
import { useMemo, useState } from "preact/hooks";

import * as api from "../../core/http/api.ts";
import { language, listOf, words } from "../../core/i18n/language.ts";
import type { UserId } from "../../generated/api.ts";
import { ChoiceField, TextAreaField } from "../../ui/labelled-controls.tsx";
import { Failed, Loading } from "../../ui/pages.tsx";
import { useLoaded } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { GuestQuestion, isGuest, labelled } from "./guests.tsx";
import { type Account, allAccounts, allItems } from "./http.ts";
import { Directory } from "./pasted-people.ts";
import { TaskDialog } from "./task-dialog.tsx";
import type { Task } from "./tasks.ts";
import { bulkWords } from "./texts/words.ts";

interface PasteDialogProps {
  /** Such as `#design` or `@design`. */
  target: string;
  /** Says what the guests among these people will be able to read. */
  guestWarning(people: readonly Account[]): VNode;
  /** What the user has already pasted elsewhere. */
  initial?: string;
  loadMembers(): Promise<readonly UserId[]>;
  add(people: readonly Account[]): Task[];
  close(): void;
}

export function PasteDialog(props: PasteDialogProps): VNode {
  const { target, guestWarning, initial = "", loadMembers, add, close } = props;
  const { may_administer: isAdmin, engine } = useWorkspace();
  const { paste: text, added } = bulkWords.value;
  const [pasted, setPasted] = useState(initial);
  /** The user's answers for the unclear entries, by their text. */
  const [choices, setChoices] = useState<ReadonlyMap<string, UserId>>(new Map());
  const [isAsking, setAsking] = useState(false);
  const { found, failure, reload } = useLoaded(async () => {
    const [people, members] = await Promise.all([
      isAdmin ? allAccounts({}) : allItems((offset) => api.people(engine.seen_slot, { offset })),
      loadMembers(),
    ]);
    return { directory: new Directory<Account>(people), members: new Set(members) };
  });
  const team = found.value;
  const entries = useMemo(() => team?.directory.find(pasted) ?? [], [team, pasted]);

  const unclear = entries.filter(({ candidates }) => candidates.length > 0);
  const unknown = entries.filter(({ person, candidates }) => person === undefined && candidates.length === 0);
  const meant = new Set(
    entries.flatMap(
      (one) => one.person ?? one.candidates.find(({ id }) => id === choices.get(one.text)) ?? [],
    ),
  );
  const outside = [...meant].filter(({ id }) => !team?.members.has(id));
  const people = outside.filter(({ active }) => active);
  const preview = {
    found: people.map(labelled),
    members: [...meant].filter(({ id }) => team?.members.has(id)).map(labelled),
    deactivated: outside.filter(({ active }) => !active).map(labelled),
    unknown: unknown.map((entry) => entry.text),
  };
  const heading = (kind: keyof typeof text.kinds, count: number): VNode => (
    <h3>{`${text.kinds[kind]} (${count.toLocaleString(language.value)})`}</h3>
  );

  return (
    <TaskDialog title={text.title(target)} hasChanges={pasted.trim() !== ""} close={close}>
      {(start) => {
        const run = (): void => start(add(people), added({ count: people.length, target }));
        return (
          <>
            <TextAreaField
              label={isAdmin ? text.label : text.labelNames}
              hint={text.hint}
              testid="paste-people"
              rows={5}
              dir="auto"
              data-autofocus
              value={pasted}
              onInput={({ currentTarget }) => setPasted(currentTarget.value)}
            />
            {team === undefined && (failure.value === undefined ? <Loading /> : <Failed retry={reload} />)}
            {/* Problems come first, because the other lists can be long. */}
            {unclear.length > 0 && (
              <section class="paste-preview">
                {heading("unclear", unclear.length)}
                {unclear.map((entry) => (
                  <ChoiceField
                    key={entry.text}
                    label={text.who(entry.text)}
                    testid="paste-unclear"
                    options={[
                      [0, text.nobody],
                      ...entry.candidates.map((one) => [one.id, labelled(one)] as const),
                    ]}
                    value={choices.get(entry.text) ?? 0}
                    change={(id) => setChoices(new Map(choices).set(entry.text, id))}
                  />
                ))}
              </section>
            )}
            {(["unknown", "deactivated", "found", "members"] as const).map(
              (kind) =>
                preview[kind].length > 0 && (
                  <section key={kind} class="paste-preview" data-testid={`paste-${kind}`}>
                    {heading(kind, preview[kind].length)}
                    <p class={kind === "unknown" ? "hint hint-error" : "hint"}>{listOf(preview[kind])}</p>
                  </section>
                ),
            )}
            <div class="dialog-actions paste-actions">
              <button type="button" class="button" onClick={close}>
                {words.value.cancel}
              </button>
              <button
                type="button"
                class="button button-primary"
                data-testid="paste-add"
                disabled={people.length === 0}
                onClick={() => (people.some(isGuest) ? setAsking(true) : run())}
              >
                {text.add(people.length)}
              </button>
            </div>
            {isAsking && (
              <GuestQuestion target={target} count={people.length} add={run} cancel={() => setAsking(false)}>
                {guestWarning(people)}
              </GuestQuestion>
            )}
          </>
        );
      }}
    </TaskDialog>
  );
}
