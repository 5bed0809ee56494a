// The form for the team's rules: passwords, second factors, the end of sessions, and whom to ask.

import { useSignal } from "@preact/signals";
import { useId } from "preact/hooks";

import type { SecondFactorRule, SignInPolicy } from "../../../generated/api.ts";
import { setPolicy } from "./http.ts";
import { providerWords } from "./texts/words.ts";
import { newCid } from "../../../core/store/session.ts";
import { SubmitButton } from "../../../ui/buttons.tsx";
import { Field } from "../../../ui/field.tsx";
import { CheckField, ChoiceField } from "../../../ui/labelled-controls.tsx";
import { tell } from "../../../ui/toast.tsx";
import { Failure } from "../../../ui/failure.tsx";
import { useUnsavedWhile } from "../../../ui/unsaved.ts";
import { useRequest } from "../../../ui/use-request.ts";
import { DAY, HOUR, minuteOptions } from "./minutes.ts";
import type { SettingsProps } from "./use-sign-in-settings.ts";

const RULES: readonly SecondFactorRule[] = ["optional", "admins", "all"];
const LIFETIMES = [8 * HOUR, 12 * HOUR, DAY, 7 * DAY, 30 * DAY, 90 * DAY, 365 * DAY];
const IDLE_LIMITS = [15, 30, HOUR, 8 * HOUR, DAY, 7 * DAY, 30 * DAY];
const HELP_CHARS_MAX = 300;

export function Policy({ settings, isOwner, reload }: SettingsProps) {
  const text = providerWords.value.policy;
  const heading = useId();
  const { busy, failure, send, refuse } = useRequest();
  /** Only the user's changes are kept here, so that another owner's change to another rule stays. */
  const changes = useSignal<Partial<SignInPolicy>>({});
  const saved = settings.policy;
  const policy = { ...saved, ...changes.value };
  useUnsavedWhile(JSON.stringify(policy) !== JSON.stringify(saved));
  const change = (next: Partial<SignInPolicy>) => {
    failure.value = undefined;
    changes.value = { ...changes.value, ...next };
  };

  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (!policy.passwords && !settings.providers.some(({ provider }) => provider.enabled))
      return refuse(text.needsProvider);
    const sent = changes.value;
    void send(
      async () => {
        await setPolicy({ cid: newCid(), policy: { ...policy, help: policy.help.trim() } });
        await reload();
      },
      () => {
        if (changes.value === sent) changes.value = {};
        tell(text.saved);
      },
    );
  };

  return (
    <form class="dialog-part" aria-labelledby={heading} noValidate onSubmit={submit}>
      <h4 id={heading}>{text.title}</h4>
      <fieldset disabled={!isOwner}>
        <CheckField
          label={text.passwords}
          testid="policy-passwords"
          hint={text.passwordsHint}
          isChecked={policy.passwords}
          change={(passwords) => change({ passwords })}
        />
        {saved.passwords && !policy.passwords && (
          <p class="warning" role="alert" data-testid="policy-passwords-warning">
            {text.passwordsWarning}
          </p>
        )}
        <ChoiceField
          label={text.secondFactor}
          testid="policy-second-factor"
          hint={text.secondFactorHint}
          options={RULES.map((rule) => [rule, text.rules[rule]])}
          value={policy.second_factor}
          change={(rule) => change({ second_factor: rule })}
        />
        <ChoiceField
          label={text.lifetime}
          testid="policy-lifetime"
          hint={text.lifetimeHint}
          options={minuteOptions(LIFETIMES, saved.session_minutes, text.afterSignIn)}
          value={policy.session_minutes}
          change={(minutes) => change({ session_minutes: minutes })}
        />
        <ChoiceField
          label={text.idle}
          testid="policy-idle"
          options={minuteOptions(IDLE_LIMITS, saved.idle_minutes, text.afterIdle)}
          value={policy.idle_minutes}
          change={(minutes) => change({ idle_minutes: minutes })}
        />
        <div class="field-row">
          <Field
            label={text.help}
            testid="policy-help"
            hint={text.helpHint}
            dir="auto"
            maxLength={HELP_CHARS_MAX}
            value={policy.help}
            onInput={({ currentTarget }) => change({ help: currentTarget.value })}
          />
        </div>
      </fieldset>
      <Failure of={failure} />
      {isOwner && (
        <div class="dialog-actions">
          <SubmitButton testid="policy-save" isBusy={busy.value} class="button-primary">
            {text.save}
          </SubmitButton>
        </div>
      )}
    </form>
  );
}
