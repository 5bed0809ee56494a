// The form that adds or changes a provider of OpenID Connect or a directory. Admins only read it.

import { useSignal } from "@preact/signals";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import type { ProviderEntry, ProviderKind, ProviderToSave } from "../../../generated/api.ts";
import { saveProvider, testProvider } from "./http.ts";
import { words } from "../../../core/i18n/language.ts";
import { providerWords } from "./texts/words.ts";
import { type Draft, draftOf, firstMistake, kindOf, settingsOf } from "./draft.ts";
import { FIRST_PRESET, presetDraft, presetsOf, withPreset } from "./presets.ts";
import { newCid } from "../../../core/store/session.ts";
import { RequestFailed } from "../../../core/protocol/history.ts";
import { RequestCancelled } from "../../../core/sync/requests.ts";
import { announce } from "../../../ui/announcer.tsx";
import { SubmitButton } from "../../../ui/buttons.tsx";
import { CheckField, ChoiceField } from "../../../ui/labelled-controls.tsx";
import { tell } from "../../../ui/toast.tsx";
import { Failure } from "../../../ui/failure.tsx";
import { useUnsavedWhile } from "../../../ui/unsaved.ts";
import { useRequest } from "../../../ui/use-request.ts";
import { Admission, RolesAndGroups } from "./admission.tsx";
import { Connection, FurtherSettings, RedirectAddress } from "./connection.tsx";
import { DraftCheck, DraftText, type Editor, type Refusal } from "./draft-fields.tsx";
import { ProviderTest } from "./provider-test.tsx";
import type { SettingsProps } from "./use-sign-in-settings.ts";

const NAME_CHARS_MAX = 64;

interface ProviderFormProps extends SettingsProps {
  /** A stored provider, or the kind of a new one. */
  opened: ProviderEntry | ProviderKind;
  close(): void;
}

export function ProviderForm({ opened, settings, isOwner, reload, close }: ProviderFormProps) {
  const { form: text, presets, list } = providerWords.value;
  const stored = typeof opened === "string" ? undefined : opened;
  const kind = typeof opened === "string" ? opened : kindOf(opened.provider);
  const preset = useSignal(FIRST_PRESET[kind]);
  const [first] = useState(() => (stored ? draftOf(stored.provider) : presetDraft(preset.value)));
  const draft = useSignal(first);
  const refusal = useSignal<Refusal | undefined>(undefined);
  /** Undefined until the gateway asks whether the linked accounts still belong to the same people. */
  const samePeople = useSignal<boolean | undefined>(undefined);
  const form = useRef<HTMLFormElement>(null);
  const { busy, failure, send, refuse } = useRequest({ not_found: text.gone });
  useUnsavedWhile(JSON.stringify(draft.value) !== JSON.stringify(first));
  useLayoutEffect(() => form.current?.querySelector("h4")?.focus(), []);

  const change = (changes: Partial<Draft>) => {
    refusal.value = undefined;
    failure.value = undefined;
    draft.value = { ...draft.value, ...changes };
  };
  const controlOf = (field: string) => form.current?.querySelector<HTMLElement>(`[name="${field}"]`);
  const show = (field: keyof Draft) => {
    controlOf(field)?.closest("details")?.setAttribute("open", "");
    controlOf(field)?.focus();
  };
  const refuseAt = (field: keyof Draft, reason: string) => {
    refusal.value = { field, reason };
    show(field);
    announce(reason);
  };
  /** Shows why the gateway has refused the settings, at the field that it names. */
  const explain = ({ reason, param: field, message }: RequestFailed) => {
    if (reason === "identity_source_changed") {
      samePeople.value = false;
      refuse(text.samePeopleNeeded);
    } else if (reason === "public_provider_unrestricted") refuseAt("allowed_domains", text.world);
    else if (field === "secret")
      refuseAt(
        field,
        stored?.has_secret && !draft.value.removes_secret ? text.secretAgain : text.secretNeeded,
      );
    else if (field !== undefined && controlOf(field))
      refuseAt(field as keyof Draft, text.refused(message.replace(`${field}: `, "")));
    else refuse(text.refused(message));
  };
  /** Rejects with `RequestCancelled` once the form itself shows what is wrong with the settings. */
  const withSettings = async <Answer,>(request: (provider: ProviderToSave) => Promise<Answer>) => {
    refusal.value = undefined;
    const mistake = firstMistake(draft.value);
    try {
      if (mistake === undefined) return await request(settingsOf(draft.value));
      refuseAt(mistake[0], text.mistakes[mistake[1]]);
    } catch (error) {
      if (!(error instanceof RequestFailed && error.code === "bad_request")) throw error;
      explain(error);
    }
    throw new RequestCancelled();
  };

  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const others = settings.providers.filter(({ id, provider }) => id !== stored?.id && provider.enabled);
    if (!draft.value.enabled && !settings.policy.passwords && others.length === 0)
      return refuse(list.lastWayIn);
    const save = async (provider: ProviderToSave) => {
      await saveProvider(stored?.id, { cid: newCid(), provider, same_people: samePeople.value ?? false });
      await reload();
    };
    void send(
      () => withSettings(save),
      () => {
        close();
        tell(text.saved);
      },
    );
  };
  const test = (person: string) =>
    withSettings((provider) =>
      testProvider({ provider, ...(stored && { id: stored.id }), ...(person !== "" && { person }) }),
    );

  const editor: Editor = { draft: draft.value, preset: preset.value, refusal: refusal.value, change };
  return (
    <form ref={form} data-testid="provider-form" noValidate onSubmit={submit}>
      <h4 tabIndex={-1}>{stored === undefined ? list.add[kind] : <bdi>{stored.provider.name}</bdi>}</h4>
      {stored === undefined && (
        <ChoiceField
          label={text.preset}
          testid="provider-preset"
          hint={presets[preset.value].hint}
          options={presetsOf(kind).map((name) => [name, presets[name].label])}
          value={preset.value}
          change={(chosen) => {
            change(withPreset(draft.value, preset.value, chosen));
            preset.value = chosen;
          }}
        />
      )}
      {kind === "openid" && <RedirectAddress address={settings.redirect_url} />}
      <fieldset disabled={!isOwner}>
        <DraftText editor={editor} name="name" maxLength={NAME_CHARS_MAX} />
        <Connection editor={editor} stored={stored} />
        <DraftCheck editor={editor} name="enabled" />
        <Admission editor={editor} />
        <RolesAndGroups editor={editor} />
        <FurtherSettings editor={editor} />
      </fieldset>
      {isOwner && (
        <ProviderTest editor={editor} redirectAddress={settings.redirect_url} test={test} show={show} />
      )}
      <Failure of={failure} />
      {samePeople.value !== undefined && (
        <CheckField
          {...text.samePeople}
          testid="provider-same-people"
          isChecked={samePeople.value}
          change={(isChecked) => {
            samePeople.value = isChecked;
          }}
        />
      )}
      <div class="dialog-actions">
        {isOwner && (
          <SubmitButton testid="provider-save" isBusy={busy.value} class="button-primary">
            {text.save}
          </SubmitButton>
        )}
        <button type="button" class="button" data-testid="provider-cancel" onClick={close}>
          {isOwner ? words.value.cancel : text.back}
        </button>
      </div>
    </form>
  );
}
