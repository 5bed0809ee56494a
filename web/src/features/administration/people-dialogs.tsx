// The dialogs that act on one person or on several: change their accounts, erase one, or add them to a room or group.

import type { VNode } from "preact";
import { useState } from "preact/hooks";

import { changePerson } from "../../core/http/accounts.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { listOf } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { loadGroups } from "../../core/store/groups.ts";
import { groups } from "../../core/store/names.ts";
import { newCid } from "../../core/store/session.ts";
import type { PersonEntry, RoomSummary, UserId } from "../../generated/api.ts";
import { ConfirmActions } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { ChoiceField } from "../../ui/labelled-controls.tsx";
import { tell } from "../../ui/toast.tsx";
import { useLoaded } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { GuestWarning, labelled } from "../bulk/guests.tsx";
import { addingToRoom } from "../bulk/http.ts";
import { byReason, TaskDialog } from "../bulk/task-dialog.tsx";
import { runTasks } from "../bulk/tasks.ts";
import { bulkWords } from "../bulk/texts/words.ts";
import { GroupGuestWarning } from "../groups/group-guests.tsx";
import { addingToGroup } from "../groups/http.ts";
import { groupWords } from "../groups/texts/words.ts";
import { EraseAccount } from "../import-export/erase-account.tsx";
import { type AccountChange, endsManaging, isAdminRole, isChangedBy } from "./changes.ts";
import { useHandover } from "./handover.tsx";
import { PersonRooms } from "./person-rooms.tsx";
import { ChooseRoom } from "./pickers.tsx";
import { manageWords } from "./texts/words.ts";

const NAMES_SHOWN = 20;

export interface PeopleDialogProps {
  /** Must not change while the dialog is open. */
  selected: readonly PersonEntry[];
  done(): void;
  close(): void;
}

export function ChangeAccounts(props: PeopleDialogProps & { change: AccountChange }): VNode {
  const { selected, change, done, close } = props;
  const me = useWorkspace().user.id;
  const text = manageWords.value.change;
  const { accounts } = allWords.value.people;
  const own = administration.value.people;
  // Admins who changed themselves along with others would lose the right to finish.
  const mayBeOwn = selected.length === 1 && "role" in change;
  const people = selected.filter((person) => isChangedBy(change, person) && (mayBeOwn || person.id !== me));
  const isOwn = people[0]?.id === me;
  const handover = useHandover(endsManaging(change) ? people : []);
  const who = people.length === 1 ? (people[0]?.name ?? "") : own.count(people.length);
  const [title, action] =
    "role" in change
      ? [text.role({ who, role: own.roles[change.role] }), own.ownRoleAction]
      : change.active
        ? [text.reactivate(who), accounts.activate]
        : [`${accounts.deactivateOne(who)}?`, accounts.deactivate];
  const isDeactivation = "active" in change && !change.active;

  const tasks = () => {
    const changed = new Set<UserId>();
    const changes = people.map((person) => ({
      subjects: [person],
      run: () => changePerson(person.id, { cid: newCid(), ...change }).then(() => changed.add(person.id)),
    }));
    const rooms = handover.tasks((id) => isOwn || changed.has(id));
    return isOwn ? [...rooms, ...changes] : [...changes, ...rooms];
  };
  return (
    <TaskDialog title={isOwn ? own.ownRole : title} done={done} close={close}>
      {(start) => (
        <>
          {(selected.length > 1 || people.length === 0) && <Affected people={people} selected={selected} />}
          {isOwn && <p>{own.ownRoleWarning}</p>}
          {isDeactivation && <DeactivationWarnings people={people} />}
          {"role" in change && change.role === "guest" && <KeptRooms people={people} />}
          {handover.question}
          <ConfirmActions
            action={action}
            testid="confirm"
            is_harmless={!isOwn && !endsManaging(change)}
            is_busy={handover.isLoading || people.length === 0}
            cancel={close}
            confirm={({ detail }) => {
              if (detail < 2 && !handover.isLoading && people.length > 0) start(tasks(), accounts.changed);
            }}
          />
        </>
      )}
    </TaskDialog>
  );
}

function Affected({ people, selected }: Record<"people" | "selected", readonly PersonEntry[]>): VNode {
  const text = manageWords.value.change;
  const names = people.slice(0, NAMES_SHOWN).map(labelled);
  if (people.length > NAMES_SHOWN) names.push(text.more(people.length - NAMES_SHOWN));
  return (
    <div class="manage-affected" data-testid="affected">
      <p>{listOf(names)}</p>
      {people.length < selected.length && <p class="hint">{text.skipped(selected.length - people.length)}</p>}
    </div>
  );
}

function DeactivationWarnings({ people }: { people: readonly PersonEntry[] }): VNode {
  const text = allWords.value.people.accounts;
  return (
    <>
      {people.some(({ role }) => role !== "bot") && <p>{text.deactivateWarning}</p>}
      {people.some(({ role }) => isAdminRole(role)) && <p>{text.deactivateAdminWarning}</p>}
      {people.some(({ role }) => role === "bot") && <p>{text.deactivateBotWarning}</p>}
    </>
  );
}

/** Of several people, each one's rooms load when the admin opens them. */
function KeptRooms({ people }: { people: readonly PersonEntry[] }): VNode {
  const text = manageWords.value;
  const [open, setOpen] = useState(0);
  const person = people.length === 1 ? people[0] : people.find(({ id }) => id === open);
  return (
    <>
      <p>{text.change.keepsRooms}</p>
      {people.length > 1 && (
        <ChoiceField<number>
          label={text.change.roomsOf}
          testid="kept-rooms-of"
          options={[[0, "—"], ...people.map(({ id, name }) => [id, name] as const)]}
          value={open}
          change={setOpen}
        />
      )}
      {person && <PersonRooms key={person.id} person={person} />}
    </>
  );
}

export function ErasePerson({ person, close }: { person: PersonEntry; close(): void }): VNode {
  const handover = useHandover([person]);
  const handOver = async (): Promise<void> => {
    for (const [reason, rooms] of byReason(await runTasks(handover.tasks(() => true))))
      tell(`${listOf(rooms)}: ${reason}`, "failed");
  };
  return (
    <EraseAccount person={person} isLoading={handover.isLoading} erased={handOver} close={close}>
      {handover.question}
    </EraseAccount>
  );
}

export function AddToRoom({ selected, done, close }: PeopleDialogProps): VNode {
  const text = bulkWords.value;
  const [room, setRoom] = useState<RoomSummary>();
  const people = selected.filter(({ active }) => active);
  const target = `#${room?.name}`;
  const title = room ? text.paste.title(target) : manageWords.value.selection.addToRoom;
  return (
    <TaskDialog key={room?.id} title={title} done={done} close={close}>
      {(start) =>
        room === undefined ? (
          <ChooseRoom choose={setRoom} />
        ) : (
          <>
            <Affected people={people} selected={selected} />
            <GuestWarning people={people} room={target} />
            <AddActions
              count={people.length}
              add={() => start(addingToRoom(room.id, people), text.added({ count: people.length, target }))}
              cancel={close}
            />
          </>
        )
      }
    </TaskDialog>
  );
}

export function AddToGroup({ selected, done, close }: PeopleDialogProps): VNode {
  const workspace = useWorkspace();
  const text = manageWords.value.selection;
  const { failure } = useLoaded(() => loadGroups(workspace));
  const [chosen, setChosen] = useState(0);
  const all = groups.value ?? [];
  const group = all.find(({ id }) => id === chosen);
  const people = selected.filter(({ active }) => active);
  const success = bulkWords.value.added({ count: people.length, target: `@${group?.name}` });
  return (
    <TaskDialog title={text.addToGroup} done={done} close={close}>
      {(start) => (
        <>
          <Affected people={people} selected={selected} />
          <ChoiceField<number>
            label={text.group}
            testid="bulk-group"
            hint={groups.value?.length === 0 ? groupWords.value.none : undefined}
            options={[[0, "—"], ...all.map(({ id, name }) => [id, `@${name}`] as const)]}
            value={chosen}
            change={setChosen}
          />
          {group && <GroupGuestWarning people={people} group={group} />}
          <Failure of={failure} />
          <AddActions
            count={group ? people.length : 0}
            add={() => start(addingToGroup(chosen, people), success)}
            cancel={close}
          />
        </>
      )}
    </TaskDialog>
  );
}

function AddActions({ count, add, cancel }: { count: number; add(): void; cancel(): void }): VNode {
  return (
    <ConfirmActions
      action={bulkWords.value.paste.add(count)}
      testid="confirm"
      is_harmless
      is_busy={count === 0}
      cancel={cancel}
      confirm={({ detail }) => detail < 2 && count > 0 && add()}
    />
  );
}
