// The section "Sign-in": the team's providers and rules. Owners change them, and admins read them.

import { useSignal } from "@preact/signals";

import type { ProviderEntry, ProviderKind } from "../../../generated/api.ts";
import { allWords } from "../../../core/i18n/on-demand/words.ts";
import { providerWords } from "./texts/words.ts";
import "./providers.css";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { Failure } from "../../../ui/failure.tsx";
import { Policy } from "./policy.tsx";
import { ProviderForm } from "./provider-form.tsx";
import { ProviderList } from "./provider-list.tsx";
import { useSignInSettings } from "./use-sign-in-settings.ts";

export function SignIn() {
  const isOwner = useWorkspace().me.value.role === "owner";
  const { settings, failure, reload } = useSignInSettings();
  /** The provider whose form is open, or the kind of a new one. */
  const open = useSignal<ProviderEntry | ProviderKind | undefined>(undefined);
  /** The control that has opened the form, and gets the focus back. */
  const opener = useSignal<HTMLElement | undefined>(undefined);
  if (settings === undefined)
    return (
      <div class="dialog-part">
        <Failure of={failure} />
        {failure.value !== undefined && (
          <button type="button" class="button button-small" onClick={() => void reload()}>
            {allWords.value.failed.retry}
          </button>
        )}
      </div>
    );
  return (
    <div class="sign-in-settings">
      {open.value !== undefined && (
        <ProviderForm
          opened={open.value}
          settings={settings}
          isOwner={isOwner}
          reload={reload}
          close={() => {
            open.value = undefined;
            requestAnimationFrame(() => opener.value?.focus());
          }}
        />
      )}
      {/* Hidden instead of removed, so that unsaved rules stay. */}
      <div hidden={open.value !== undefined}>
        {!isOwner && <p class="hint">{providerWords.value.onlyOwners}</p>}
        <ProviderList
          settings={settings}
          isOwner={isOwner}
          reload={reload}
          open={(chosen, button) => {
            opener.value = button;
            open.value = chosen;
          }}
        />
        <Policy settings={settings} isOwner={isOwner} reload={reload} />
      </div>
    </div>
  );
}
