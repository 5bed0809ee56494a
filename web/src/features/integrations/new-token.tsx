// Creates an access token, with which a program acts as the user.

import { useSignal } from "@preact/signals";

import type { TokenScope } from "../../generated/api.ts";
import { createToken } from "./tokens-http.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { newCid } from "../../core/store/session.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { entered, Field, SelectField } from "../../ui/field.tsx";
import { Secret } from "../../ui/secret.tsx";
import { useRequest } from "../../ui/use-request.ts";

const SCOPES: readonly TokenScope[] = ["write", "read", "all"];
/** 0: never. */
const DAYS = [30, 365, 0] as const;
const DAY_MS = 86_400_000;

export function NewToken({ onCreated }: { onCreated(): void }) {
  const { tokens: text, signUp } = allWords.value;
  const is_open = useSignal(false);
  const created = useSignal<{ name: string; token: string } | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest();
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const name = entered(event, "name");
    if (name === "") {
      refuse(signUp.missing);
      return;
    }
    const valid_days = Number(entered(event, "days"));
    const body = {
      cid: newCid(),
      name,
      secret: makeSecret(),
      scope: entered(event, "scope") as TokenScope,
      ...(valid_days > 0 && { until_ms: Date.now() + valid_days * DAY_MS }),
    };
    void send(
      () => createToken(body),
      (token) => {
        created.value = { name, token };
        is_open.value = false;
        onCreated();
      },
    );
  };
  const mcp = (
    <p class="hint" data-testid="mcp-address">
      {text.mcp(new URL("mcp", location.href).href)}
    </p>
  );
  if (!is_open.value)
    return (
      <>
        {created.value !== undefined && (
          <Secret
            testid="token"
            label={text.done(created.value.name)}
            value={created.value.token}
            hint={text.hint}
          />
        )}
        {created.value !== undefined && mcp}
        <button
          type="button"
          class="button button-small"
          data-testid="new-token"
          onClick={() => {
            is_open.value = true;
          }}
        >
          {text.open}
        </button>
      </>
    );
  const scopes = SCOPES.map((one) => [one, text.scopes[one]] as const);
  const days = DAYS.map((one) => [one, text.after(one)] as const);
  return (
    <form noValidate onSubmit={submit}>
      <p class="hint">{text.lead}</p>
      {mcp}
      <Field
        label={text.purpose}
        testid="token-name"
        name="name"
        maxLength={50}
        failure={failure.value}
      />
      <SelectField label={text.scope} testid="token-scope" name="scope" options={scopes} />
      <SelectField label={text.ends} testid="token-days" name="days" options={days} />
      <div class="dialog-actions">
        <SubmitButton class="button-primary" testid="token-create" isBusy={busy.value}>
          {text.create}
        </SubmitButton>
      </div>
    </form>
  );
}
