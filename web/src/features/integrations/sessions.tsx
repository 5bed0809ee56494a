// The user's devices, or the user's access tokens.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { SessionEntry } from "../../generated/api.ts";
import * as accounts from "../../core/http/accounts.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { shortDate } from "../../ui/dates.ts";
import { tell } from "../../ui/toast.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { NewToken } from "./new-token.tsx";

interface SessionsProps {
  title: string;
  only_tokens?: boolean;
}

export function Sessions({ title, only_tokens = false }: SessionsProps) {
  const text = allWords.value.people.account;
  const found = useSignal<readonly SessionEntry[]>([]);
  /** Increased to hide the token that was just created, once it is revoked. */
  const resets = useSignal(0);
  const { failure, send } = useRequest();
  const load = () =>
    send(accounts.sessions, (sessions) => {
      found.value = sessions.filter(({ scope }) => only_tokens === (scope !== undefined));
    });
  useEffect(() => void load(), []);

  const revoke = (session: SessionEntry) =>
    send(
      () => accounts.revokeSession(session.id),
      () => {
        if (found.value.every((one) => one.created_ms <= session.created_ms)) resets.value++;
        found.value = found.value.filter((one) => one.id !== session.id);
        tell(text.revoked);
      },
    );
  return (
    <section class="dialog-part">
      <h4>{title}</h4>
      <Failure of={failure} />
      <ul class="browse-list" data-testid="sessions">
        {found.value.map((session) => {
          const device = session.device === "" ? text.unknownDevice : session.device;
          const revoke_token = allWords.value.people.signUps.revoke;
          const is_token = session.scope !== undefined;
          return (
            <li key={session.id}>
              <span class="browse-name">
                {device}
                <span class="browse-members">
                  {text.since(shortDate(session.created_ms))}
                  {session.scope !== undefined &&
                    ` · ${allWords.value.tokens.scopes[session.scope]} · ${lastUse(session.used_ms)}`}
                  {session.current && ` · ${text.thisSession}`}
                </span>
              </span>
              {!session.current && (
                <button
                  type="button"
                  class="button button-small"
                  data-testid="revoke-session"
                  aria-label={is_token ? `${revoke_token}, ${device}` : text.revokeSession(device)}
                  onClick={() => void revoke(session)}
                >
                  {is_token ? revoke_token : text.revoke}
                </button>
              )}
            </li>
          );
        })}
      </ul>
      {only_tokens && <NewToken key={resets.value} onCreated={() => void load()} />}
    </section>
  );
}

/** Of an access token. `undefined`: never. */
export function lastUse(used_ms: number | undefined): string {
  const text = allWords.value.tokens;
  return used_ms === undefined ? text.neverUsed : text.lastUsed(shortDate(used_ms));
}
