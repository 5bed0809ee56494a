// Offers the owner to close sign-up once colleagues have joined: a new team is open to every visitor.

import type { SignUpMode } from "../../generated/api.ts";
import { changeSettings } from "../../core/http/accounts.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import { newCid, settings } from "../../core/store/session.ts";
import { Failure } from "../../ui/failure.tsx";
import { useSignInMethods } from "../sign-in/use-sign-in-methods.ts";
import { useRequest } from "../../ui/use-request.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";

export function CloseSignUp({ hide }: { hide(): void }) {
  const { userCache } = useWorkspace();
  const people = userCache.people.value.filter(({ active, role }) => active && role !== "bot");
  // A team of more than one page is past its first steps, and its size is not known here.
  if (people.length < 2 || userCache.isPartial.value || settings.value?.sign_up !== "open") return null;
  return <Offer count={people.length} hide={hide} />;
}

function Offer({ count, hide }: { count: number; hide(): void }) {
  const text = teamWords.value.closing;
  const methods = useSignInMethods();
  const { busy, failure, send } = useRequest();
  // Without passwords no one signs up.
  if (methods?.passwords === false) return null;
  const choose = (mode: SignUpMode, done: string) =>
    void send(
      () => changeSettings({ cid: newCid(), sign_up: mode }),
      () => {
        settings.value = { has_accounts: true, ...settings.value, sign_up: mode };
        tell(done);
      },
    );
  return (
    <section class="welcome" data-testid="welcome-closing" aria-label={text.title}>
      <header>
        <h2>{text.title}</h2>
        <IconButton label={text.hide} testid="welcome-closing-hide" onClick={hide}>
          <CloseIcon />
        </IconButton>
      </header>
      <p>{text.lead(count)}</p>
      <div class="welcome-choices">
        <button
          type="button"
          class="button button-primary"
          data-testid="welcome-close-sign-up"
          aria-disabled={busy.value}
          onClick={() => choose("closed", text.closed)}
        >
          {text.close}
        </button>
        <button
          type="button"
          class="button"
          data-testid="welcome-only-invited"
          aria-disabled={busy.value}
          onClick={() => choose("invitation", allWords.value.people.signUps.linkRequired)}
        >
          {text.onlyInvited}
        </button>
      </div>
      <Failure of={failure} />
    </section>
  );
}
