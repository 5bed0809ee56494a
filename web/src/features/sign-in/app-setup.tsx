// Hands a key to an authenticator app, and turns it on with its first code.

import { useEffect, useRef } from "preact/hooks";

import type { TotpOffer } from "../../generated/api.ts";
import { addTotp } from "./http.ts";
import { signInWords } from "./texts/words.ts";
import { newCid } from "../../core/store/session.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { useRequest } from "../../ui/use-request.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { copy } from "../../ui/clipboard.ts";
import { entered, Field } from "../../ui/field.tsx";

/** Scanners need this many empty modules around a code. */
const QUIET_ZONE = 4;

/** `added` gets the recovery codes, if this is the account's first second factor. */
export function AppSetup({ offer, added }: { offer: TotpOffer; added(codes: string[]): void }) {
  const { app: text, proof, recovery } = signInWords.value;
  const { busy, failure, send, refuse } = useRequest({
    wrong_credentials: text.wrong,
    bad_request: text.expired,
  });
  // Not the field: the keyboard of a phone would cover the key.
  const lead = useRef<HTMLParagraphElement>(null);
  useEffect(() => lead.current?.focus(), []);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const code = entered(event, "code").replace(/\s/g, "");
    if (!/^\d{6}$/.test(code)) refuse(proof.missing.app);
    else void send(() => addTotp({ cid: newCid(), secret: makeSecret(), state: offer.state, code }), added);
  };
  const side = offer.qr_size + 2 * QUIET_ZONE;
  return (
    <form class="app-setup" noValidate onSubmit={submit}>
      <p ref={lead} tabIndex={-1}>
        {text.scan}
      </p>
      <svg
        class="qr-code"
        data-testid="app-qr"
        role="img"
        aria-label={text.qr}
        viewBox={`${-QUIET_ZONE} ${-QUIET_ZONE} ${side} ${side}`}
      >
        <path d={offer.qr_path} />
      </svg>
      <div class="app-key">
        <span class="hidden-visually">{text.key}</span>
        <code data-testid="app-key">{offer.key.replace(/(.{4})(?=.)/g, "$1 ")}</code>
        <button
          type="button"
          class="button button-small"
          data-testid="app-key-copy"
          onClick={() => void copy(offer.key)}
        >
          {recovery.copy}
        </button>
      </div>
      <a class="app-link" data-testid="app-link" href={offer.url}>
        {text.open}
      </a>
      <Field
        label={text.code}
        testid="app-code"
        name="code"
        autocomplete="one-time-code"
        inputMode="numeric"
        failure={failure.value}
      />
      <SubmitButton class="button-primary button-wide" testid="app-submit" isBusy={busy.value}>
        {text.submit}
      </SubmitButton>
    </form>
  );
}
