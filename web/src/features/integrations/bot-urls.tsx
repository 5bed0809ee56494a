// The form for a bot's request URLs and OAuth redirect URLs. It also shows the bot's secrets.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { BotEntry, BotSecrets, BotUrls } from "../../generated/api.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { Field } from "../../ui/field.tsx";
import { CheckField, TextAreaField } from "../../ui/labelled-controls.tsx";
import { tell } from "../../ui/toast.tsx";
import { useUnsavedWhile } from "../../ui/unsaved.ts";
import { useRequest } from "../../ui/use-request.ts";
import { removeBotUrls, setBotUrls, verifyBotUrl } from "./bots-http.ts";
import {
  type PURPOSES,
  requestUrls,
  toFields,
  toUrls,
  type UrlFields,
  withSeparate,
} from "./request-urls.ts";
import { SlackVariables } from "./slack-variables.tsx";
import { botWords } from "./texts/words.ts";

const URL_INPUT = { inputMode: "url", autocapitalize: "off", spellcheck: false } as const;

interface BotUrlsProps {
  bot: BotEntry;
  reload(): void;
  close(): void;
}

export function BotUrlsForm({ bot, reload, close }: BotUrlsProps): VNode {
  const text = botWords.value.urls;
  const fields = useSignal(toFields(bot.urls));
  const stored = useSignal(toUrls(fields.value));
  const secrets = useSignal<BotSecrets | undefined>(undefined);
  const verification = useSignal<string | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest({
    bad_request: text.rejected,
    forbidden: text.needsOwner,
    not_found: botWords.value.gone,
  });
  const urls = toUrls(fields.value);
  const isChanged = JSON.stringify(urls) !== JSON.stringify(stored.value);
  useUnsavedWhile(isChanged);

  const save = (next: BotUrls, newSecrets: boolean): void => {
    verification.value = undefined;
    void send(
      () => setBotUrls(bot.id, next, newSecrets),
      (response) => {
        stored.value = next;
        secrets.value = response;
        tell(allWords.value.people.account.saved);
        reload();
      },
    );
  };
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (hasAny(urls)) save(urls, false);
    else refuse(text.missing);
  };
  const verify = (): void => {
    verification.value = undefined;
    void send(
      () => verifyBotUrl(bot.id),
      ({ error }) => {
        if (error) refuse(text.notVerified(error));
        else verification.value = text.verified;
      },
    );
  };
  return (
    <form class="bot-settings" aria-label={text.of(bot.name)} noValidate onSubmit={submit}>
      <UrlInputs
        bot={bot}
        fields={fields.value}
        change={(changed) => {
          fields.value = { ...fields.value, ...changed };
        }}
      />
      {secrets.value && <SlackVariables secrets={secrets.value} urls={stored.value} />}
      {hasAny(stored.value) && (
        <div class="bot-buttons bot-url-actions">
          {stored.value.events && !isChanged && (
            <button
              type="button"
              class="button button-small"
              data-testid="bot-urls-verify"
              aria-disabled={busy.value}
              onClick={verify}
            >
              {text.verify}
            </button>
          )}
          <ConfirmButton
            action={text.rotate}
            testid="bot-urls-rotate"
            title={text.rotate}
            warning={text.rotateWarning}
            run={() => save(stored.value, true)}
          />
          <ConfirmButton
            action={text.remove}
            testid="bot-urls-remove"
            title={text.remove}
            warning={text.removeWarning}
            run={() => void send(() => removeBotUrls(bot.id), close)}
          />
        </div>
      )}
      <p class="hint" role="status" data-testid="bot-urls-verified">
        {verification.value}
      </p>
      <Failure of={failure} />
      <div class="dialog-actions">
        <button type="button" class="button" data-testid="bot-urls-close" onClick={close}>
          {isChanged ? allWords.value.cancel : botWords.value.close}
        </button>
        <SubmitButton class="button-primary" testid="bot-urls-save" isBusy={busy.value}>
          {text.save}
        </SubmitButton>
      </div>
    </form>
  );
}

function hasAny(urls: BotUrls): boolean {
  return requestUrls(urls).length > 0 || Boolean(urls.redirects?.length);
}

interface UrlInputsProps {
  bot: BotEntry;
  fields: UrlFields;
  change(changed: Partial<UrlFields>): void;
}

function UrlInputs({ bot, fields, change }: UrlInputsProps): VNode {
  const text = botWords.value.urls;
  // A removed command may still have a URL, which keeps the bot in HTTP mode.
  const names = [
    ...(bot.commands ?? []).map(({ name }) => name),
    ...Object.keys(bot.urls?.command_urls ?? {}),
  ];
  const input = (name: (typeof PURPOSES)[number] | "server", label: string, hint?: string): VNode => (
    <Field
      key={name}
      {...URL_INPUT}
      label={label}
      hint={hint}
      testid={`bot-url-${name}`}
      value={fields[name]}
      onInput={({ currentTarget }) => change({ [name]: currentTarget.value })}
    />
  );
  return (
    <>
      {fields.isSeparate ? input("events", text.purposes.events) : input("events", text.title, text.hint)}
      {fields.isSeparate && (
        <>
          {input("interactions", text.purposes.interactions)}
          {input("options", text.purposes.options, text.optionsHint)}
          {input("commands", text.purposes.commands, text.commandsHint)}
          {[...new Set(names)].map((name) => (
            <Field
              key={name}
              {...URL_INPUT}
              label={text.command(`/${name}`)}
              testid="bot-url-command"
              value={Object.hasOwn(fields.commandUrls, name) ? fields.commandUrls[name] : ""}
              onInput={({ currentTarget }) =>
                change({ commandUrls: { ...fields.commandUrls, [name]: currentTarget.value } })
              }
            />
          ))}
        </>
      )}
      <CheckField
        label={text.separate}
        testid="bot-urls-separate"
        isChecked={fields.isSeparate}
        change={(isSeparate) => change(withSeparate(fields, isSeparate))}
      />
      <details open={Boolean(bot.urls?.redirects?.length)}>
        <summary data-testid="bot-urls-more">{text.more}</summary>
        <TextAreaField
          label={text.redirects}
          hint={text.redirectsHint}
          testid="bot-url-redirects"
          value={fields.redirects}
          onInput={({ currentTarget }) => change({ redirects: currentTarget.value })}
        />
        {input("server", text.server, text.serverHint)}
      </details>
    </>
  );
}
