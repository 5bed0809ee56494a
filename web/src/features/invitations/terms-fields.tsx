// The terms that every invitation has: the role and the room of those who join, and its end.

import { teamWords } from "../../core/i18n/team/words.ts";
import { DEFAULT_TERMS, type Terms } from "./invitation-terms.ts";
import { entered, SelectField } from "../../ui/field.tsx";
import { RoomField } from "../../ui/room-field.tsx";

const DAYS = [1, 7, 30];

/** `testid`: the beginning of those of the fields. */
export function TermsFields({ testid }: { testid: string }) {
  const text = teamWords.value.invitations;
  return (
    <>
      <div>
        <SelectField
          label={text.role}
          testid={`${testid}-role`}
          name="role"
          options={Object.entries(text.roles)}
        />
      </div>
      <div>
        <RoomField testid={`${testid}-room`} none={text.noRoom} />
      </div>
      <div>
        <SelectField
          label={text.expires}
          testid={`${testid}-days`}
          name="days"
          options={[...DAYS.map((days) => [days, text.after(days)] as const), ["", text.never]]}
          selected={DEFAULT_TERMS.days}
        />
      </div>
    </>
  );
}

export function enteredTerms(event: SubmitEvent): Terms {
  const number = (name: string) => Number(entered(event, name)) || undefined;
  const role = entered(event, "role") === "guest" ? "guest" : "member";
  return { role, room: number("room"), uses: number("uses"), days: number("days") };
}
