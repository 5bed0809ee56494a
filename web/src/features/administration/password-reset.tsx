// Resets another user's password. A reset link opens the account, so admins can only have it emailed.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";

import { resetPassword } from "../../core/http/accounts.ts";
import { mailPasswordLink, makePasswordLink } from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { newCid } from "../../core/store/session.ts";
import type { PersonEntry, PersonSignIn } from "../../generated/api.ts";
import { Failure } from "../../ui/failure.tsx";
import { CheckField } from "../../ui/labelled-controls.tsx";
import { Secret } from "../../ui/secret.tsx";
import { tell } from "../../ui/toast.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { useSignInMethods } from "../sign-in/use-sign-in-methods.ts";

interface PasswordResetProps {
  person: PersonEntry;
  ways: PersonSignIn;
  changed(): void;
}

export function PasswordReset({ person, ways, changed }: PasswordResetProps): VNode {
  const text = administration.value.access;
  const isOwner = useWorkspace().me.value.role === "owner";
  const methods = useSignInMethods();
  const stopsPassword = useSignal(false);
  const link = useSignal<string | undefined>(undefined);
  const { busy, failure, send } = useRequest({ passwords_off: text.passwordsOff });
  const mail = async (): Promise<void> => {
    await mailPasswordLink(person.id);
    // The emailed link has replaced this one.
    link.value = undefined;
    tell(text.mailed(ways.email ?? ""));
  };
  const make = async (): Promise<void> => {
    link.value = undefined;
    if (stopsPassword.value) {
      // A new password ends all links, so it comes first. No one ever sees it.
      await resetPassword(person.id, { cid: newCid(), password: makeSecret() });
      changed();
    }
    const secret = makeSecret();
    await makePasswordLink(person.id, { cid: newCid(), secret });
    link.value = `${location.origin}${location.pathname}#/password/${secret}`;
  };
  const button = (testid: string, label: string, run: () => Promise<void>): VNode => (
    <button
      type="button"
      class="button dialog-button"
      data-testid={testid}
      aria-disabled={busy.value}
      onClick={() => void send(run)}
    >
      {label}
    </button>
  );

  const canMail = methods?.mail === true && ways.email !== undefined;
  let obstacle: string | undefined;
  if (!person.active) obstacle = text.deactivated;
  else if (methods?.passwords === false && person.role !== "owner") obstacle = text.passwordsOff;
  else if (methods !== undefined && !canMail && !isOwner)
    obstacle = methods.mail ? text.noAddress : text.noMail;
  return (
    <section class="person-link" data-testid="person-reset">
      <h3>{text.newPassword}</h3>
      <p class="hint">{obstacle ?? text.linkLead}</p>
      {obstacle === undefined && canMail && button("person-mail-link", text.mailLink, mail)}
      {obstacle === undefined && isOwner && (
        <>
          {canMail && <p class="hint">{text.orMakeLink}</p>}
          {ways.has_password && (
            <CheckField
              label={text.stop}
              testid="person-stop-password"
              hint={text.stopHint}
              isChecked={stopsPassword.value}
              change={(isChecked) => {
                stopsPassword.value = isChecked;
              }}
            />
          )}
          {button("person-make-link", text.makeLink, make)}
        </>
      )}
      <Failure of={failure} />
      {link.value !== undefined && (
        <Secret testid="person-link" label={text.link(person.name)} value={link.value} hint={text.linkHint} />
      )}
    </section>
  );
}
