// The form that imports a Slack app manifest, for an existing bot or a new one. It shows a preview first.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";

import { bots } from "../../core/http/administration.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { newCid } from "../../core/store/session.ts";
import type { BotEntry, ManifestReport, UserId } from "../../generated/api.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { ChooseFile } from "../../ui/choose-file.tsx";
import { Failure } from "../../ui/failure.tsx";
import { Field } from "../../ui/field.tsx";
import { TextAreaField } from "../../ui/labelled-controls.tsx";
import { Secret } from "../../ui/secret.tsx";
import { useUnsavedWhile } from "../../ui/unsaved.ts";
import { useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { refreshApps } from "../apps/app-list.ts";
import { known_commands } from "../slash-commands/integration-commands.ts";
import { importManifest, previewManifest } from "./bots-http.ts";
import { ManifestSummary } from "./manifest-summary.tsx";
import { SlackVariables } from "./slack-variables.tsx";
import { botWords } from "./texts/words.ts";
import { createBot } from "./tokens-http.ts";

/** The gateway's limit for the body of a request. */
const BYTES_MAX = 64 * 1024;

interface ManifestImportProps {
  /** Absent: the form creates a bot. */
  bot?: BotEntry;
  reload(): void;
  close(): void;
}

export function ManifestImport({ bot, reload, close }: ManifestImportProps): VNode {
  const workspace = useWorkspace();
  const text = botWords.value.manifest;
  const { tokens, hooks, cancel } = allWords.value;
  const source = useSignal({ manifest: "", base_url: "" });
  const report = useSignal<ManifestReport | undefined>(undefined);
  const typedName = useSignal<string | undefined>(undefined);
  /** Kept if the import fails afterwards, so that the token is not lost and a retry creates no second bot. */
  const created = useSignal<{ name: string; token: string } | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest({
    bad_request: text.rejected,
    too_large: text.tooLarge,
    forbidden: botWords.value.urls.needsOwner,
    not_found: botWords.value.gone,
  });
  const isDone = report.value?.applied === true;
  const name = typedName.value ?? report.value?.name ?? "";
  useUnsavedWhile(source.value.manifest !== "" && !isDone);
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), [report.value]);

  const edit = (changed: Partial<typeof source.value>): void => {
    source.value = { ...source.value, ...changed };
    report.value = undefined;
  };
  const preview = (): void => {
    const sent = source.value;
    void send(
      () => previewManifest(bot?.id, sent),
      (response) => {
        // The admin must not confirm a preview of a text that has changed since.
        if (source.value === sent) report.value = response;
      },
    );
  };
  const create = async (): Promise<UserId> => {
    created.value ??= {
      name: name.trim(),
      token: await createBot({ cid: newCid(), name: name.trim(), secret: makeSecret() }),
    };
    const found = (await bots()).find((one) => one.name === created.value?.name);
    if (found === undefined) throw new Error(botWords.value.gone);
    return found.id;
  };
  const apply = (): void => {
    const sent = source.value;
    void send(
      async () => importManifest(bot?.id ?? (await create()), sent),
      (response) => {
        report.value = response;
        known_commands.value = undefined;
        void refreshApps(workspace, 0);
      },
    ).then(reload);
  };
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (report.value === undefined) preview();
    else if (!isDone) apply();
  };
  const load = async (file: File): Promise<void> => {
    if (file.size > BYTES_MAX) return refuse(text.tooLarge);
    edit({ manifest: decode(new Uint8Array(await file.arrayBuffer())) });
    preview();
  };
  const action = bot === undefined && created.value === undefined ? tokens.createBot : text.apply;
  return (
    <form
      class="bot-settings"
      aria-label={bot ? text.of(bot.name) : text.create}
      noValidate
      onSubmit={submit}
    >
      {!isDone && (
        <fieldset class="manifest-source">
          <TextAreaField
            label={text.label}
            hint={text.hint}
            testid="manifest-text"
            rows={6}
            value={source.value.manifest}
            onInput={({ currentTarget }) => edit({ manifest: currentTarget.value })}
          />
          <ChooseFile testid="manifest-choose" accept=".json,.yaml,.yml" chosen={(file) => void load(file)}>
            {text.choose}
          </ChooseFile>
          <Field
            label={text.base}
            hint={text.baseHint}
            testid="manifest-base"
            placeholder="https://bot.example.org"
            inputMode="url"
            autocapitalize="off"
            spellcheck={false}
            value={source.value.base_url}
            onInput={({ currentTarget }) => edit({ base_url: currentTarget.value })}
          />
        </fieldset>
      )}
      {report.value && (
        <section class="manifest-report" data-testid="manifest-report">
          <h4 ref={heading} tabIndex={-1}>
            {isDone ? text.done : text.previewTitle}
          </h4>
          {bot && !isDone && <p class="hint">{text.replaces}</p>}
          <ManifestSummary report={report.value} />
          {bot === undefined && created.value === undefined && (
            <Field
              label={hooks.name}
              testid="manifest-name"
              value={name}
              onInput={({ currentTarget }) => {
                typedName.value = currentTarget.value;
              }}
            />
          )}
        </section>
      )}
      {created.value && (
        <Secret
          testid="manifest-token"
          label={tokens.done(created.value.name)}
          value={created.value.token}
          hint={tokens.botHint}
        />
      )}
      {isDone && (created.value || report.value?.secrets) && (
        <SlackVariables
          token={created.value?.token}
          secrets={report.value?.secrets}
          urls={report.value?.urls}
        />
      )}
      <Failure of={failure} />
      <div class="dialog-actions">
        <button type="button" class="button" data-testid="manifest-close" onClick={close}>
          {isDone ? botWords.value.close : cancel}
        </button>
        {!isDone && (
          <SubmitButton class="button-primary" testid="manifest-submit" isBusy={busy.value}>
            {report.value ? action : text.preview}
          </SubmitButton>
        )}
      </div>
    </form>
  );
}

/** Windows PowerShell saves redirected output as UTF-16, with a byte order mark. */
function decode(bytes: Uint8Array): string {
  const encoding = bytes[0] === 0xff ? "utf-16le" : bytes[0] === 0xfe ? "utf-16be" : "utf-8";
  return new TextDecoder(encoding).decode(bytes);
}
