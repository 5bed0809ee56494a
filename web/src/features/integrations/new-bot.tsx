// Creates the account of a program that reads and writes like a member.

import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";

import { createBot } from "./tokens-http.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { newCid } from "../../core/store/session.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { BotToken } from "./bot-token.tsx";

export function NewBot({ onCreated }: { onCreated(): void }) {
  const { tokens: text, signUp } = allWords.value;
  const field = useRef<HTMLInputElement>(null);
  const created = useSignal<{ name: string; token: string } | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest({ bad_request: signUp.refused });
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const name = (field.current?.value ?? "").trim();
    if (name === "") {
      refuse(signUp.missing);
      return;
    }
    void send(
      () => createBot({ cid: newCid(), name, secret: makeSecret() }),
      (token) => {
        if (field.current !== null) field.current.value = "";
        created.value = { name, token };
        onCreated();
      },
    );
  };
  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <p class="hint">{text.botsLead}</p>
      <Field label={allWords.value.hooks.name} testid="bot-name" field={field} failure={failure.value}>
        <SubmitButton testid="bot-create" isBusy={busy.value}>
          {text.createBot}
        </SubmitButton>
      </Field>
      {created.value !== undefined && <BotToken testid="bot-token" hint={text.botHint} {...created.value} />}
    </form>
  );
}
