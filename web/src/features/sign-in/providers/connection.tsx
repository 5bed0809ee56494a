// The parts of a provider's form that say how the chat reaches the provider or directory.

import type { ProviderEntry } from "../../../generated/api.ts";
import { allWords } from "../../../core/i18n/on-demand/words.ts";
import { providerWords } from "./texts/words.ts";
import { copy } from "../../../ui/clipboard.ts";
import { Field } from "../../../ui/field.tsx";
import { ChoiceField } from "../../../ui/labelled-controls.tsx";
import { DraftCheck, DraftLines, DraftText, type Editor } from "./draft-fields.tsx";
import { DAY, HOUR, minuteOptions } from "./minutes.ts";
import { syncMinutes } from "./use-sign-in-settings.ts";

const SYNC_INTERVALS = [5, 15, HOUR, 6 * HOUR, DAY];
const ATTRIBUTES = [
  "login_attribute",
  "id_attribute",
  "name_attribute",
  "email_attribute",
  "groups_attribute",
] as const;

interface ConnectionProps {
  editor: Editor;
  /** Undefined for a new provider. */
  stored: ProviderEntry | undefined;
}

export function RedirectAddress({ address }: { address: string | undefined }) {
  const text = providerWords.value.form;
  if (address === undefined)
    return (
      <p class="warning" data-testid="provider-no-redirect">
        {text.noRedirect}
      </p>
    );
  return (
    <UrlToCopy label={text.redirect} hint={text.redirectHint} testid="provider-redirect" address={address} />
  );
}

function UrlToCopy({ address, ...field }: Record<"address" | "label" | "hint" | "testid", string>) {
  return (
    <div class="field-row">
      <Field {...field} readOnly value={address} onFocus={({ currentTarget }) => currentTarget.select()}>
        <button
          type="button"
          class="button"
          data-testid={`${field.testid}-copy`}
          onClick={() => void copy(address)}
        >
          {allWords.value.people.signUps.copy}
        </button>
      </Field>
    </div>
  );
}

export function Connection({ editor, stored }: ConnectionProps) {
  const text = providerWords.value;
  if (editor.draft.kind === "openid")
    return (
      <>
        <DraftText editor={editor} name="issuer" />
        <DraftText editor={editor} name="client_id" />
        <SecretField editor={editor} stored={stored} />
        <SyncInterval editor={editor} stored={stored} />
        {stored?.logout_url && (
          <UrlToCopy {...text.form.logout} testid="provider-logout" address={stored.logout_url} />
        )}
      </>
    );
  return (
    <>
      <DraftText editor={editor} name="url" />
      <DraftText editor={editor} name="bind_dn" />
      <SecretField editor={editor} stored={stored} />
      <DraftText editor={editor} name="base_dn" />
      <DraftText editor={editor} name="filter" />
      <SyncInterval editor={editor} stored={stored} />
    </>
  );
}

function SyncInterval({ editor, stored }: ConnectionProps) {
  const text = providerWords.value;
  const name = editor.draft.kind === "openid" ? "recheck_minutes" : "compare_minutes";
  return (
    <ChoiceField
      {...text.fields[name]}
      testid={`provider-${name}`}
      options={minuteOptions(SYNC_INTERVALS, stored ? syncMinutes(stored) : 0, text.form.every)}
      value={editor.draft[name]}
      change={(minutes) => editor.change({ [name]: minutes })}
    />
  );
}

function SecretField({ editor, stored }: ConnectionProps) {
  const text = providerWords.value.form;
  const label = text.secret[editor.draft.kind];
  const texts = stored?.has_secret ? { label, hint: text.secretStored } : { label };
  return (
    <>
      <DraftText editor={editor} name="secret" texts={texts} />
      {stored?.has_secret && editor.draft.secret === "" && (
        <DraftCheck editor={editor} name="removes_secret" />
      )}
    </>
  );
}

/** What the presets fill in, and what few teams need. */
export function FurtherSettings({ editor }: { editor: Editor }) {
  const text = providerWords.value.form;
  const isOpenId = editor.draft.kind === "openid";
  return (
    <>
      <details>
        <summary data-testid="provider-further">{text.further[editor.draft.kind]}</summary>
        {isOpenId && <DraftText editor={editor} name="scopes" />}
        {isOpenId && <DraftText editor={editor} name="groups_claim" />}
        {isOpenId && <DraftCheck editor={editor} name="checks_second_factor" />}
        {!isOpenId && ATTRIBUTES.map((name) => <DraftText key={name} editor={editor} name={name} />)}
      </details>
      <details>
        <summary data-testid="provider-own-certificate">{text.certificate}</summary>
        <DraftLines editor={editor} name="certificate" />
      </details>
    </>
  );
}
