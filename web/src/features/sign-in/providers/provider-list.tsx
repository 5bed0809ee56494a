// The providers and directories of the team, with the state of each one's sync.

import { useRef } from "preact/hooks";

import type { ProviderEntry, ProviderKind } from "../../../generated/api.ts";
import { deleteProvider } from "./http.ts";
import { providerWords } from "./texts/words.ts";
import { kindOf } from "./draft.ts";
import { shortDate } from "../../../ui/dates.ts";
import { tell } from "../../../ui/toast.tsx";
import { ConfirmButton } from "../../../ui/confirm.tsx";
import { Failure } from "../../../ui/failure.tsx";
import { useRequest } from "../../../ui/use-request.ts";
import { SyncButton, SyncNotices } from "./provider-sync.tsx";
import { type SettingsProps, syncMinutes } from "./use-sign-in-settings.ts";

const PROVIDERS_MAX = 10;
const KINDS: readonly ProviderKind[] = ["openid", "directory"];

interface ProviderListProps extends SettingsProps {
  open(chosen: ProviderEntry | ProviderKind, button: HTMLElement): void;
}

export function ProviderList({ settings, isOwner, reload, open }: ProviderListProps) {
  const text = providerWords.value.list;
  const heading = useRef<HTMLHeadingElement>(null);
  const { busy, failure, send, refuse } = useRequest({ bad_request: text.lastWayIn });
  const { providers, comparison_error: comparisonError } = settings;
  const remove = ({ id }: ProviderEntry) =>
    send(
      async () => {
        await deleteProvider(id);
        await reload();
      },
      () => {
        // The row has disappeared with the focus in it.
        heading.current?.focus();
        tell(text.deleted);
      },
    );
  return (
    <section class="dialog-part">
      <h4 ref={heading} tabIndex={-1}>
        {text.title}
      </h4>
      <p class="hint">{text.lead}</p>
      <ul class="browse-list providers-list" data-testid="providers">
        {providers.map((entry) => {
          const { name } = entry.provider;
          const action = isOwner ? text.edit : text.view;
          return (
            <li key={entry.id} data-provider={name}>
              <Summary entry={entry} />
              {isOwner && entry.provider.enabled && <SyncButton entry={entry} reload={reload} />}
              <button
                type="button"
                class="button button-small"
                data-testid="provider-edit"
                aria-label={`${action}, ${name}`}
                onClick={({ currentTarget }) => open(entry, currentTarget)}
              >
                {action}
              </button>
              {isOwner && (
                <ConfirmButton
                  action={text.delete}
                  testid="provider-delete"
                  label={text.deleteOne(name)}
                  title={`${text.deleteOne(name)}?`}
                  warning={text.deleteWarning}
                  isBusy={busy.value}
                  run={() => void remove(entry)}
                />
              )}
            </li>
          );
        })}
      </ul>
      {providers.length === 0 && <p class="hint">{text.none}</p>}
      {providers.map((entry) => (
        <SyncNotices key={entry.id} entry={entry} isOwner={isOwner} reload={reload} />
      ))}
      {comparisonError !== undefined && !providers.some((entry) => entry.held_sync) && (
        <p class="warning" data-testid="comparison-error">
          {text.comparisonFailed} <span lang="en">{comparisonError}</span>
        </p>
      )}
      <Failure of={failure} />
      {isOwner && (
        <div class="dialog-actions">
          {KINDS.map((kind) => (
            <button
              key={kind}
              type="button"
              class="button"
              data-testid={`provider-add-${kind}`}
              onClick={({ currentTarget }) => {
                if (providers.length < PROVIDERS_MAX) open(kind, currentTarget);
                else refuse(text.full(PROVIDERS_MAX));
              }}
            >
              {text.add[kind]}
            </button>
          ))}
        </div>
      )}
    </section>
  );
}

function Summary({ entry }: { entry: ProviderEntry }) {
  const text = providerWords.value.list;
  const { provider, compared_ms: comparedMs } = entry;
  const facts = [text.kinds[kindOf(provider)], provider.openid?.issuer ?? provider.directory?.url];
  if (!provider.enabled) facts.unshift(text.off);
  const comparison = comparedMs ? text.compared(shortDate(comparedMs)) : text.notComparedYet;
  return (
    <span class="browse-name">
      <bdi>{provider.name}</bdi>
      <span class="browse-members">{facts.join(" · ")}</span>
      {provider.enabled && (
        <span class="browse-members" data-testid="provider-comparison">
          {syncMinutes(entry) > 0 ? comparison : text.neverCompared}
        </span>
      )}
    </span>
  );
}
