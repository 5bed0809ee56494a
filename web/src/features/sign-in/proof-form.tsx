// Asks a user to prove who they are, in one of the ways that their account has.

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";

import type { ConfirmSession, PasskeyAssertion } from "../../generated/api.ts";
import { signInWords } from "./texts/words.ts";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { AccountName } from "./account-name.tsx";
import { hasPasskeys } from "./passkey.ts";

export type Proof = Omit<ConfirmSession, "cid">;

const TYPED = ["password", "app", "recovery"] as const;
type Typed = (typeof TYPED)[number];

const ATTRIBUTES = {
  password: { type: "password", name: "password", autocomplete: "current-password" },
  app: { name: "code", autocomplete: "one-time-code", inputMode: "numeric" },
  recovery: { name: "recovery", autocapitalize: "none", spellcheck: false },
} as const;

interface ProofFormProps {
  /** Of the account. */
  name: string;
  has: Record<Typed | "passkey", boolean>;
  askPasskey(): Promise<PasskeyAssertion>;
  action: string;
  prove(proof: Proof): Promise<void>;
  /** Buttons for further ways. */
  children?: ComponentChildren;
}

export function ProofForm({ name, has, askPasskey, action, prove, children }: ProofFormProps) {
  const text = signInWords.value.proof;
  const ways = TYPED.filter((one) => has[one]);
  const offersPasskey = has.passkey && hasPasskeys();
  // Recovery codes are few, so their field comes first only if there is no other way.
  const way = useSignal(ways.find((one) => one !== "recovery" || !offersPasskey));
  const passkey = useRequest({ wrong_credentials: text.wrongPasskey, bad_request: text.wrongPasskey });
  const passkeyButton = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (way.value === undefined) passkeyButton.current?.focus();
  }, []);
  return (
    <div class="proof">
      {way.value !== undefined && (
        <TypedProof key={way.value} way={way.value} name={name} action={action} prove={prove} />
      )}
      {offersPasskey && (
        <div class="sign-in-ways">
          <button
            ref={passkeyButton}
            type="button"
            class={`button button-wide ${way.value === undefined ? "button-primary" : ""}`}
            data-testid="proof-passkey"
            aria-disabled={passkey.busy.value}
            onClick={() => void passkey.send(async () => prove({ passkey: await askPasskey() }))}
          >
            {text.passkey}
          </button>
          <Failure of={passkey.failure} />
        </div>
      )}
      {children}
      {ways
        .filter((one) => one !== way.value)
        .map((one) => (
          <button
            key={one}
            type="button"
            class="button-link"
            data-testid={`proof-by-${one}`}
            onClick={() => {
              way.value = one;
            }}
          >
            {text.switches[one]}
          </button>
        ))}
    </div>
  );
}

function TypedProof({
  way,
  name,
  action,
  prove,
}: { way: Typed } & Pick<ProofFormProps, "name" | "action" | "prove">) {
  const text = signInWords.value.proof;
  const { busy, failure, send, refuse } = useRequest({ wrong_credentials: text.wrong[way] });
  const field = useRef<HTMLInputElement>(null);
  // After a refusal, the next attempt replaces what was typed.
  useEffect(() => {
    if (busy.value) return;
    field.current?.focus();
    field.current?.select();
  }, [busy.value]);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const typed = field.current?.value ?? "";
    // Apps show their codes in groups.
    const value = way === "password" ? typed : typed.replace(/\s/g, "");
    if (way === "app" ? !/^\d{6}$/.test(value) : value === "") refuse(text.missing[way]);
    else void send(() => prove(way === "password" ? { password: value } : { code: value }));
  };
  return (
    <form noValidate onSubmit={submit}>
      <AccountName name={name} />
      <Field
        label={text.labels[way]}
        testid={way === "password" ? "proof-password" : "proof-code"}
        field={field}
        hint={way === "recovery" ? text.recoveryHint : undefined}
        failure={failure.value}
        {...ATTRIBUTES[way]}
      />
      <SubmitButton class="button-primary button-wide" testid="proof-submit" isBusy={busy.value}>
        {action}
      </SubmitButton>
    </form>
  );
}
