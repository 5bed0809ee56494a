// The groups of the team: a list, from which each one is created, edited or deleted.

import { useSignal } from "@preact/signals";

import type { GroupEntry } from "../../generated/api.ts";
import { deleteGroup } from "./http.ts";
import { groupWords } from "./texts/words.ts";
import { mentionWords } from "../mentions/texts/words.ts";
import { loadGroups } from "../../core/store/groups.ts";
import { groups } from "../../core/store/names.ts";
import "./groups.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { FindField, HiddenCount, useFind } from "../../ui/find.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import { GroupForm } from "./group-form.tsx";
import { GroupPeople } from "./group-people.tsx";

export { loadWords } from "../bulk/texts/words.ts";

const GROUPS_MAX = 200;

export function Groups() {
  const workspace = useWorkspace();
  const text = groupWords.value;
  const { failure } = useLoaded(() => loadGroups(workspace));
  const limit = useRequest();
  const open = useSignal<number | "new" | undefined>(undefined);
  const all = groups.value ?? [];
  const { typed, shown, hidden_count: hiddenCount, showMore } = useFind(all, ({ name }) => name);
  // Its dialog closes if another admin deletes the group.
  const edited = all.find(({ id }) => id === open.value);
  const show = (next?: number | "new") => {
    open.value = next;
  };
  return (
    <>
      <p class="hint">{text.lead}</p>
      <div class="groups-tools">
        {all.length > 0 && <FindField typed={typed} label={text.find} testid="groups-find" keeps_focus />}
        <button
          type="button"
          class="button button-primary"
          data-testid="group-new"
          onClick={() => (all.length < GROUPS_MAX ? show("new") : limit.refuse(text.full(GROUPS_MAX)))}
        >
          {text.create}
        </button>
      </div>
      <Failure of={failure} />
      {all.length >= GROUPS_MAX && <Failure of={limit.failure} />}
      {groups.value !== undefined && shown.length === 0 && (
        <p class="browse-empty">{all.length === 0 ? text.none : text.notFound}</p>
      )}
      <ul class="browse-list groups-list" data-testid="groups">
        {shown.map((group) => (
          <GroupRow key={group.id} group={group} edit={() => show(group.id)} />
        ))}
      </ul>
      <HiddenCount count={hiddenCount} showMore={showMore} />
      {(open.value === "new" || edited !== undefined) && (
        <Dialog title={edited === undefined ? text.create : `@${edited.name}`} close={() => show()}>
          <GroupForm key={edited?.id} group={edited} created={show} />
          {edited !== undefined && <GroupPeople group={edited} />}
        </Dialog>
      )}
    </>
  );
}

function GroupRow({ group, edit }: { group: GroupEntry; edit(): void }) {
  const workspace = useWorkspace();
  const text = groupWords.value;
  const { failure, send } = useRequest();
  const { id, name, description, members } = group;
  const remove = async () => {
    await deleteGroup(id);
    // The row disappears with the focus in it.
    document.querySelector<HTMLElement>(".groups-tools > button")?.focus();
    await loadGroups(workspace);
  };
  return (
    <li data-group={name}>
      <span class="browse-name">
        <bdi>@{name}</bdi>
        <span class="browse-members">
          {mentionWords.value.card.members(members.length)}
          {description !== "" && " · "}
          <bdi>{description}</bdi>
        </span>
        <Failure of={failure} />
      </span>
      <button
        type="button"
        class="button button-small"
        data-testid="group-edit"
        aria-label={text.editOne(name)}
        onClick={edit}
      >
        {text.edit}
      </button>
      <ConfirmButton
        action={text.delete}
        testid="group-delete"
        label={text.deleteOne(name)}
        title={`${text.deleteOne(name)}?`}
        warning={text.deleteWarning}
        run={() => void send(remove)}
      />
    </li>
  );
}
