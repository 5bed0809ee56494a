// Warns before guests are added to a group, because they enter the rooms that follow it.

import type { VNode } from "preact";

import { rooms } from "../../core/http/api.ts";
import { listOf } from "../../core/i18n/language.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { GroupEntry, PersonEntry } from "../../generated/api.ts";
import { askDialog } from "../../ui/ask-dialog.tsx";
import { Failed, Loading } from "../../ui/pages.tsx";
import { useLoaded } from "../../ui/use-request.ts";
import { GuestQuestion, isGuest } from "../bulk/guests.tsx";
import { bulkWords } from "../bulk/texts/words.ts";

interface WarningProps {
  people: readonly PersonEntry[];
  group: GroupEntry;
}

/** Also shown if no room seems to follow the group: an owner does not see other people's private rooms. */
export function GroupGuestWarning({ people, group }: WarningProps): VNode | null {
  const names = people
    .filter((one) => isGuest(one) && !group.members.includes(one.id))
    .map(({ name }) => name);
  if (names.length === 0) return null;
  const text = bulkWords.value.guests;
  return (
    <>
      <p class="warning" data-testid="guest-warning">
        {text.groupWarning({ count: names.length, names: listOf(names), group: `@${group.name}` })}
      </p>
      <FollowingRooms group={group.id} />
    </>
  );
}

function FollowingRooms({ group }: { group: number }): VNode {
  const { found, failure, reload } = useLoaded(rooms);
  if (found.value === undefined) return failure.value === undefined ? <Loading /> : <Failed retry={reload} />;
  const names = found.value.filter(({ controls }) => controls?.group === group).map(({ name }) => `#${name}`);
  return (
    <p class="hint" role="status" data-testid="following-rooms">
      {bulkWords.value.guests.groupRooms(listOf(names))}
    </p>
  );
}

/** Rejects with `RequestCancelled` if the person is a guest and the user does not add them. */
export async function confirmGuest(
  workspace: Workspace,
  group: GroupEntry,
  person: PersonEntry,
): Promise<void> {
  if (!isGuest(person)) return;
  await askDialog<void>(workspace, (add, cancel) => (
    <GuestQuestion target={`@${group.name}`} count={1} add={add} cancel={cancel}>
      <GroupGuestWarning people={[person]} group={group} />
    </GuestQuestion>
  ));
}
