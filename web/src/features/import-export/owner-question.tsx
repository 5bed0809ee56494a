// Asks which person of the export the owner is, so that the import does not give them a second account.

import { useSignal } from "@preact/signals";
import type { Ref, VNode } from "preact";
import { useId } from "preact/hooks";

import { administration } from "../../core/i18n/administration/words.ts";
import { bestMatches } from "../../core/text/rank.ts";
import type { OwnerCandidate } from "../../generated/api.ts";
import { FindField, HiddenCount } from "../../ui/find.tsx";
import { importRun, ownerAnswer } from "./import-run.ts";
import { importExportWords } from "./texts/words.ts";

const SHOWN_MAX = 5;

/** What tells a person from their namesakes. */
export function detailsOf(candidate: OwnerCandidate): string {
  return [candidate.full_name, candidate.email].filter(Boolean).join(" · ") || candidate.id;
}

interface OwnerQuestionProps {
  candidates: readonly OwnerCandidate[];
  element: Ref<HTMLFieldSetElement>;
  answered(): void;
}

export function OwnerQuestion({ candidates, element, answered }: OwnerQuestionProps): VNode {
  const text = importExportWords.value.importing.owner;
  const group = useId();
  const typed = useSignal("");
  const nameOf = (one: OwnerCandidate): string => `${one.name} ${detailsOf(one)}`;
  const found = bestMatches(typed.value.trim(), candidates, nameOf, Number.POSITIVE_INFINITY);
  const shown = found.slice(0, SHOWN_MAX);
  // The answer stays in view, whatever the search finds.
  const chosen = candidates.find(({ id }) => id === ownerAnswer.value);
  if (chosen !== undefined && !shown.includes(chosen)) shown.unshift(chosen);
  const option = (id: string, name: string, details?: string): VNode => (
    <label key={id}>
      <input
        type="radio"
        name={group}
        checked={ownerAnswer.value === id}
        onChange={() => {
          ownerAnswer.value = id;
          answered();
        }}
      />
      <span>
        <bdi>{name}</bdi> {details !== undefined && <bdi class="hint">{details}</bdi>}
      </span>
    </label>
  );
  return (
    <fieldset ref={element} class="choices data-result import-owner" tabIndex={-1} data-testid="import-owner">
      <legend>{text.question}</legend>
      {importRun.value?.state.kind === "unanswered" && <p class="warning">{text.notImported}</p>}
      <p class="hint">{text.hint}</p>
      {candidates.length > SHOWN_MAX && (
        <FindField
          typed={typed}
          label={administration.value.people.find}
          testid="import-owner-find"
          keeps_focus
        />
      )}
      {found.length === 0 && <p class="hint">{administration.value.people.none}</p>}
      {shown.map((one) => option(one.id, one.name, detailsOf(one)))}
      <HiddenCount count={found.filter((one) => !shown.includes(one)).length} />
      {option("", text.none)}
    </fieldset>
  );
}
