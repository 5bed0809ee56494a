// The section of the settings with what others see of the user.

import { type Signal, useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";

import { ZoneField } from "../time/zone-field.tsx";
import { findZone } from "../time/zone-names.ts";
import * as accounts from "../../core/http/accounts.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { settingsWords } from "../../core/i18n/settings/words.ts";
import { newCid } from "../../core/store/session.ts";
import { withoutControls } from "../../core/text/controls.ts";
import { Avatar, COLOURS, hueOf } from "../../ui/avatar.tsx";
import { SubmitButton } from "../../ui/buttons.tsx";
import { entered, Field } from "../../ui/field.tsx";
import { tell } from "../../ui/toast.tsx";
import { isTouch } from "../../ui/typing-hand.ts";
import { OwnPicture } from "../profile-photos/own-photo.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { useRequest } from "../../ui/use-request.ts";
import { useUnsaved } from "../../ui/unsaved.ts";

export function Profile() {
  const me = useWorkspace().me.value;
  const { roles } = allWords.value.people.account;
  const colour = useSignal<number | undefined>(undefined);
  return (
    <>
      <div class="settings-person">
        <div class="settings-picture">
          <Avatar id={me.id} name={me.name} colour={colour.value ?? me.colour} />
        </div>
        <div>
          <p class="settings-name" dir="auto">
            {me.name}
          </p>
          <p class="hint">{settingsWords.value.role(roles[me.role])}</p>
          <OwnPicture testid="picture-upload" />
        </div>
      </div>
      <ProfileForm colour={colour} />
    </>
  );
}

/** `colour` is set from the user's choice until it is saved. */
function ProfileForm({ colour }: { colour: Signal<number | undefined> }) {
  const workspace = useWorkspace();
  const { people, signUp } = allWords.value;
  const text = people.account;
  const me = workspace.me.value;
  const name = useRef<HTMLInputElement>(null);
  const isZoneUnknown = useSignal(false);
  const { form, saved } = useUnsaved();
  const { busy, failure, send, refuse } = useRequest({ bad_request: signUp.refused });

  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const wanted = name.current?.value.trim() ?? "";
    if (wanted === "") {
      refuse(signUp.missing);
      return;
    }
    const typedZone = entered(event, "time_zone");
    const zone = typedZone && findZone(typedZone, me.time_zone);
    isZoneUnknown.value = zone === undefined;
    if (zone === undefined) {
      form.current?.querySelector<HTMLElement>("[name=time_zone]")?.focus();
      return;
    }
    const title = withoutControls(entered(event, "title"));
    const pronouns = withoutControls(entered(event, "pronouns"));
    const request = {
      cid: newCid(),
      ...(wanted !== me.name && { name: wanted }),
      ...(colour.value !== undefined && { colour: colour.value }),
      ...(title !== (me.title ?? "") && { title }),
      ...(pronouns !== (me.pronouns ?? "") && { pronouns }),
      ...(zone !== (me.time_zone ?? "") && { time_zone: zone }),
    };
    void send(
      () => accounts.changeMe(request),
      () => {
        saved();
        tell(text.saved);
        void workspace.loadProfile().then(() => {
          if (colour.value === workspace.me.value.colour) colour.value = undefined;
        });
      },
    );
  };

  return (
    <form ref={form} class="dialog-part" noValidate onSubmit={submit}>
      <Field
        label={text.name}
        testid="account-name"
        field={name}
        data-autofocus={!isTouch() || undefined}
        autocomplete="username"
        spellcheck={false}
        required
        maxLength={32}
        defaultValue={me.name}
        failure={failure.value}
      />
      <Field
        label={text.personTitle}
        testid="account-title"
        name="title"
        placeholder={text.personTitleExample}
        maxLength={100}
        defaultValue={me.title ?? ""}
      />
      <Field
        label={text.pronouns}
        testid="account-pronouns"
        name="pronouns"
        maxLength={40}
        defaultValue={me.pronouns ?? ""}
      />
      <ZoneField stored={me.time_zone} isUnknown={isZoneUnknown.value} />
      <fieldset class="colours">
        <legend>{text.colour}</legend>
        {[0, ...COLOURS].map((number) => (
          <label key={number} class="colour" style={{ "--hue": String(hueOf(me.id, number)) }}>
            <input
              type="radio"
              name="colour"
              checked={(colour.value ?? me.colour) === number}
              aria-label={number === 0 ? text.colourAutomatic : text.colourOf(number)}
              onChange={() => {
                colour.value = number;
              }}
            />
            <span class="avatar" aria-hidden="true">
              {number === 0 ? "A" : ""}
            </span>
          </label>
        ))}
      </fieldset>
      <div class="settings-actions">
        <SubmitButton class="button-primary" testid="account-save" isBusy={busy.value}>
          {text.save}
        </SubmitButton>
      </div>
    </form>
  );
}
