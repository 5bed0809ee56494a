// Takes the place of the sign-up form when the invitation link does not work, and says why.

import { useEffect, useRef } from "preact/hooks";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import { settings } from "../../core/store/session.ts";
import "../../ui/styles/team.css";
import type { DeadReason } from "./use-invitation.ts";

interface DeadLinkProps {
  reason: DeadReason;
  signIn(): void;
  signUpWithoutLink(): void;
}

export function DeadLink({ reason, signIn, signUpWithoutLink }: DeadLinkProps) {
  const text = teamWords.value.visitor;
  const heading = useRef<HTMLHeadingElement>(null);
  // The field that had the focus is hidden. A button would take the keys that were meant for that field.
  useEffect(() => heading.current?.focus(), []);
  return (
    <>
      <h1 ref={heading} tabIndex={-1}>
        {text.deadTitle}
      </h1>
      <p class="lead" role="alert" data-testid="invitation-dead" data-reason={reason}>
        {text.dead[reason]}
      </p>
      <button type="button" class="button button-wide" data-testid="dead-sign-in" onClick={signIn}>
        {allWords.value.people.signIn.to}
      </button>
      {settings.value?.sign_up === "open" && (
        <button type="button" class="button-link" data-testid="dead-sign-up" onClick={signUpWithoutLink}>
          {text.withoutLink}
        </button>
      )}
    </>
  );
}
