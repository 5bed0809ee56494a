// The buttons of the first screen that need no name: OpenID providers, and a passkey.

import type { ProviderName } from "../../generated/api.ts";
import { signInWords } from "./texts/words.ts";
import { goToProvider } from "./provider-trip.ts";
import { signInWithPasskey } from "./state.ts";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { askPasskey, hasPasskeys } from "./passkey.ts";

export function ProviderButtons({ providers, isOnlyWay }: { providers: ProviderName[]; isOnlyWay: boolean }) {
  const text = signInWords.value.first;
  const { busy, failure, send } = useRequest({ bad_request: text.noAddress });
  if (providers.length === 0) return null;
  return (
    <div class="sign-in-ways" data-testid="sign-in-providers">
      {providers.map(({ id, name }) => (
        <button
          key={id}
          type="button"
          class={`button button-wide ${isOnlyWay ? "button-primary" : ""}`}
          data-testid="sign-in-provider"
          aria-disabled={busy.value}
          onClick={() => void send(() => goToProvider(id, "sign_in"))}
        >
          {text.provider(name)}
        </button>
      ))}
      <Failure of={failure} />
    </div>
  );
}

export function PasskeyButton() {
  const text = signInWords.value.first;
  const { busy, failure, send } = useRequest({
    wrong_credentials: text.unknownPasskey,
    bad_request: text.noAddress,
  });
  if (!hasPasskeys()) return null;
  return (
    <div class="sign-in-ways">
      <button
        type="button"
        class="button button-wide"
        data-testid="sign-in-passkey"
        aria-disabled={busy.value}
        onClick={() => void send(() => askPasskey("sign_in").then(signInWithPasskey))}
      >
        {text.passkey}
      </button>
      <Failure of={failure} />
    </div>
  );
}
