// The form for a new invitation link: for whom, until when, and for how many people.

import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import { createInvitation, type OwnInvitation } from "./own-invitation.ts";
import { announce } from "../../ui/announcer.tsx";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { tell } from "../../ui/toast.tsx";
import "../../ui/styles/team.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { enteredTerms, TermsFields } from "./terms-fields.tsx";

const USES_MAX = 1000;

export function NewLink({ created }: { created(link: OwnInvitation): void }) {
  const workspace = useWorkspace();
  const { signUps } = allWords.value.people;
  const text = teamWords.value.invitations;
  const uses = useRef<HTMLInputElement>(null);
  const usesFailure = useSignal<string | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest();

  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const terms = enteredTerms(event);
    failure.value = undefined;
    // A field with letters in it has an empty value, which would stand for any number.
    usesFailure.value = uses.current?.validity.valid ? undefined : text.usesRefused(USES_MAX);
    if (usesFailure.value !== undefined) return announce(usesFailure.value);
    if (terms.role === "guest" && terms.room === undefined) return refuse(text.roomRequired);
    void send(
      () => createInvitation(workspace.user.id, terms),
      (link) => {
        created(link);
        tell(signUps.created);
      },
    );
  };

  return (
    <form class="dialog-part new-link" noValidate onSubmit={submit}>
      <TermsFields testid="invitation" />
      <div>
        <Field
          label={signUps.uses}
          testid="invitation-uses"
          name="uses"
          field={uses}
          type="number"
          inputMode="numeric"
          min={1}
          max={USES_MAX}
          placeholder={text.anyNumber}
          failure={usesFailure.value}
        />
      </div>
      <footer>
        <Failure of={failure} />
        <SubmitButton testid="invitation-create" isBusy={busy.value}>
          {signUps.create}
        </SubmitButton>
      </footer>
    </form>
  );
}
