// Takes the place of the chat until the user has the second factor that the team requires.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { Me, TotpOffer } from "../../generated/api.ts";
import { me, signOut } from "../../core/http/api.ts";
import { poll } from "../../core/http/poll.ts";
import { offerTotp } from "./http.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { signInWords } from "./texts/words.ts";
import { clearCachedUser } from "../../core/store/offline-cache.ts";
import { loadSession, team } from "../../core/store/session.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { AppSetup } from "./app-setup.tsx";
import { Heading } from "./heading.tsx";
import { createPasskey, hasPasskeys } from "./passkey.ts";
import { RecoveryCodes } from "./recovery-codes.tsx";

const CHECK_INTERVAL_MS = 3_000;

export function RequiredFactor({ user }: { user: Me }) {
  const { required: text, passkeys, recovery } = signInWords.value;
  const offer = useSignal<TotpOffer | undefined>(undefined);
  const codes = useSignal<string[] | undefined>(undefined);
  const { busy, failure, send } = useRequest({
    bad_request: passkeys.refused,
    wrong_credentials: passkeys.refused,
  });
  const showOffer = (next?: TotpOffer) => {
    offer.value = next;
  };
  const added = (created: string[]) => {
    if (created.length > 0) codes.value = created;
    else void loadSession();
  };
  // An owner may lift the requirement, or the user may meet it on another device. During a setup the screen stays,
  // because it must still show the recovery codes.
  const isWaiting = offer.value === undefined && codes.value === undefined && !busy.value;
  useEffect(() => {
    if (!isWaiting) return;
    return poll(CHECK_INTERVAL_MS, async () => {
      const current = await me().catch(noticeEnd);
      const isSettingUp = busy.peek() || offer.peek() !== undefined || codes.peek() !== undefined;
      if (!current.second_factor_missing && !isSettingUp) void loadSession();
    });
  }, [isWaiting]);

  if (codes.value !== undefined)
    return (
      <>
        <Heading>{recovery.title}</Heading>
        <RecoveryCodes
          name={user.name}
          codes={codes.value}
          action={text.done}
          done={() => void loadSession()}
        />
      </>
    );
  return (
    <div data-testid="required-factor">
      <Heading>{text.title}</Heading>
      <p class="lead">{text.lead({ team: team.value, name: user.name })}</p>
      {offer.value === undefined ? (
        <div class="sign-in-ways">
          <button
            type="button"
            class="button button-wide"
            data-testid="app-set-up"
            aria-disabled={busy.value}
            onClick={() => void send(() => offerTotp().catch(noticeEnd), showOffer)}
          >
            {text.app}
          </button>
          {hasPasskeys() && (
            <button
              type="button"
              class="button button-wide"
              data-testid="passkey-add"
              aria-disabled={busy.value}
              onClick={() => void send(() => createPasskey(passkeys.unnamed).catch(noticeEnd), added)}
            >
              {text.passkey}
            </button>
          )}
        </div>
      ) : (
        <>
          <AppSetup offer={offer.value} added={added} />
          <button type="button" class="button-link" data-testid="required-other" onClick={() => showOffer()}>
            {text.other}
          </button>
        </>
      )}
      <Failure of={failure} />
      <button
        type="button"
        class="button-link"
        data-testid="required-sign-out"
        onClick={() => void send(leave)}
      >
        {allWords.value.signOut.open}
      </button>
    </div>
  );
}

/** Keeps drafts and unsent messages, which the user cannot see from here. */
async function leave(): Promise<void> {
  await signOut().catch(noticeEnd);
  clearCachedUser();
  await loadSession();
}

/** This screen has no socket that would report the end of the session. */
function noticeEnd(error: unknown): never {
  if (error instanceof RequestFailed && error.code === "unauthenticated") void loadSession(true);
  throw error;
}
