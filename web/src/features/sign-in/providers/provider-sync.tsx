// Starts a provider's sync, and shows what an owner must decide: a held sync, a public provider without
// a restriction, or accounts that cannot be rechecked.

import type { HeldSync, ProviderEntry } from "../../../generated/api.ts";
import { syncProvider } from "./http.ts";
import { providerWords } from "./texts/words.ts";
import { allWords } from "../../../core/i18n/on-demand/words.ts";
import { groups } from "../../../core/store/names.ts";
import { newCid } from "../../../core/store/session.ts";
import { tell } from "../../../ui/toast.tsx";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { ConfirmButton } from "../../../ui/confirm.tsx";
import { Failure } from "../../../ui/failure.tsx";
import { useRequest } from "../../../ui/use-request.ts";
import type { SettingsProps } from "./use-sign-in-settings.ts";

interface SyncProps extends Omit<SettingsProps, "settings"> {
  entry: ProviderEntry;
}

export function SyncButton({ entry, reload }: Pick<SyncProps, "entry" | "reload">) {
  const text = providerWords.value.sync;
  const { busy, failure, send } = useRequest();
  const start = () => syncProvider(entry.id, { cid: newCid(), approve: 0 }).then(reload);
  return (
    <>
      <button
        type="button"
        class="button button-small"
        data-testid="provider-sync"
        aria-label={`${text.now}, ${entry.provider.name}`}
        aria-disabled={busy.value}
        onClick={() => void send(start, () => tell(text.started))}
      >
        {text.now}
      </button>
      <Failure of={failure} />
    </>
  );
}

/** What the held sync would do, one line for each kind of loss. */
function Losses({ held }: { held: HeldSync }) {
  const text = providerWords.value.sync;
  const roleNames = allWords.value.people.account.roles;
  const groupName = (id: number) => `@${groups.value?.find((one) => one.id === id)?.name ?? id}`;
  const lines = [
    ...(held.removed ? [text.losesAccess(held.removed)] : []),
    ...held.roles.map(({ role, ...share }) => text.losesRole({ role: roleNames[role], ...share })),
    ...held.groups.map(({ id, ...share }) => text.losesGroup({ group: groupName(id), ...share })),
  ];
  return (
    <ul class="provider-losses" data-testid="provider-losses">
      {lines.map((line) => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  );
}

export function SyncNotices({ entry, isOwner, reload }: SyncProps) {
  const text = providerWords.value.sync;
  const { userCache } = useWorkspace();
  const { busy, failure, send } = useRequest({ bad_request: text.changed });
  const { id, provider, held_sync: held, unchecked_accounts: unchecked = 0 } = entry;
  const names = held?.users.flatMap((user) => userCache.get(user)?.name ?? []) ?? [];
  return (
    <>
      {held !== undefined && (
        <div class="warning" data-testid="provider-held">
          <p>
            {text.held({ name: provider.name, affected: held.affected, total: held.total })}{" "}
            <bdi>{names.join(", ")}</bdi>
            {names.length < held.affected && " …"}
          </p>
          <Losses held={held} />
          {isOwner && (
            <ConfirmButton
              action={text.approve}
              label={`${text.approve}, ${provider.name}`}
              testid="provider-approve"
              title={text.approveTitle(held.affected)}
              warning={text.approveWarning}
              isBusy={busy.value}
              run={() =>
                void send(() => syncProvider(id, { cid: newCid(), approve: held.affected }).then(reload))
              }
            />
          )}
        </div>
      )}
      {provider.enabled && entry.needs_restriction && (
        <p class="warning" data-testid="provider-unrestricted">
          {text.unrestricted(provider.name)}
        </p>
      )}
      {provider.enabled && unchecked > 0 && (
        <p class="warning" data-testid="provider-unchecked">
          {text.unchecked({ name: provider.name, count: unchecked })}
        </p>
      )}
      <Failure of={failure} />
    </>
  );
}
