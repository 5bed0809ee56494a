// Takes the place of the forms on a server that has no owner, unless the visitor has a valid setup link.

import type { VNode } from "preact";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import { Heading } from "./heading.tsx";

export function NotSetUp({ hasDeadLink, signIn }: { hasDeadLink: boolean; signIn: () => void }): VNode {
  const text = teamWords.value.setup;
  return (
    <div class="not-set-up" data-testid="not-set-up">
      <Heading>{text.title}</Heading>
      {hasDeadLink && (
        <p class="warning" role="alert">
          {text.deadLink}
        </p>
      )}
      <p>{text.command}</p>
      <code>chatterbox setup-link</code>
      <p class="hint">{text.others}</p>
      {/* Imported users can claim their accounts before there is an owner. */}
      <button type="button" class="button-link" data-testid="not-set-up-sign-in" onClick={signIn}>
        {allWords.value.people.signIn.to}
      </button>
    </div>
  );
}
