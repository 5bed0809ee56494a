// The form for a new invitation link: for whom, until when, and for how many people.

import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";

import { allWords } from "../../../i18n/on-demand/words.ts";
import { teamWords } from "../../../i18n/team/words.ts";
import { DEFAULT_TERMS, type Terms } from "../../../store/invitation-terms.ts";
import { createInvitation, type OwnInvitation } from "../../../store/own-invitation.ts";
import { announce } from "../../elements/announcer.tsx";
import { SubmitButton } from "../../elements/buttons.tsx";
import { entered, Field, SelectField } from "../../elements/field.tsx";
import { tell } from "../../elements/toast.tsx";
import "../../styles/on-demand/team.css";
import { useWorkspace } from "../../use-workspace.ts";
import { Failure } from "../failure.tsx";
import { RoomField } from "../programs/room-field.tsx";
import { useRequest } from "../use-request.ts";

const USES_MAX = 1000;
const DAYS = [1, 7, 30];

export function NewLink({ created }: { created(link: OwnInvitation): void }) {
  const workspace = useWorkspace();
  const { signUps } = allWords.value.people;
  const text = teamWords.value.invitations;
  const uses = useRef<HTMLInputElement>(null);
  const usesFailure = useSignal<string | undefined>(undefined);
  // Terms that the user has chosen are never replaced by others that an older server accepts.
  const { busy, failure, send, refuse } = useRequest({
    bad_request: text.upgrading,
    overloaded: text.upgrading,
  });

  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const number = (name: string) => Number(entered(event, name)) || undefined;
    const role = entered(event, "role") === "guest" ? "guest" : "member";
    const terms: Terms = { role, room: number("room"), uses: number("uses"), days: number("days") };
    failure.value = undefined;
    // A field with letters in it has an empty value, which would stand for any number.
    usesFailure.value = uses.current?.validity.valid ? undefined : text.usesRefused(USES_MAX);
    if (usesFailure.value !== undefined) return announce(usesFailure.value);
    if (role === "guest" && terms.room === undefined) return refuse(text.roomRequired);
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
      <div>
        <SelectField
          label={text.role}
          testid="invitation-role"
          name="role"
          options={Object.entries(text.roles)}
        />
      </div>
      <div>
        <RoomField testid="invitation-room" none={text.noRoom} />
      </div>
      <div>
        <SelectField
          label={text.expires}
          testid="invitation-days"
          name="days"
          options={[...DAYS.map((days) => [days, text.after(days)] as const), ["", text.never]]}
          selected={DEFAULT_TERMS.days}
        />
      </div>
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
