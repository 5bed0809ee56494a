// The members of a group, and below them everyone who can be added.

import { useMemo, useState } from "preact/hooks";

import type { GroupEntry, PersonEntry } from "../../generated/api.ts";
import { changeGroup } from "./http.ts";
import { groupWords } from "./texts/words.ts";
import { language } from "../../core/i18n/language.ts";
import { mentionWords } from "../mentions/texts/words.ts";
import { loadGroups } from "../../core/store/groups.ts";
import { newCid } from "../../core/store/session.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Failure } from "../../ui/failure.tsx";
import { FindField, HiddenCount, useFindPeople } from "../../ui/find.tsx";
import { useRequest } from "../../ui/use-request.ts";

const MEMBERS_MAX = 500;

export function GroupPeople({ group }: { group: GroupEntry }) {
  const text = groupWords.value;
  const { userCache } = useWorkspace();
  for (const id of group.members) userCache.get(id);
  const people = userCache.people.value;
  const members = new Set(group.members);
  // The order stays while the dialog is open, so that no row moves away under the pointer.
  const [first] = useState(members);
  const sorted = useMemo(() => {
    const { compare } = new Intl.Collator(language.value);
    return [...people].sort(
      (a, b) => Number(first.has(b.id)) - Number(first.has(a.id)) || compare(a.name, b.name),
    );
  }, [people, first]);
  const listed = sorted.filter(({ id, active }) => active || first.has(id) || members.has(id));
  const {
    typed,
    shown,
    hidden_count: hiddenCount,
    showMore,
    pending,
  } = useFindPeople(listed, ({ name }) => name);
  return (
    <div class="group-people">
      <h3 data-testid="group-count" aria-live="polite">
        {mentionWords.value.card.members(members.size)}
      </h3>
      <FindField typed={typed} label={text.findPerson} testid="group-find" />
      {shown.length === 0 && <p class="browse-empty">{pending ?? text.nobodyFound}</p>}
      <ul class="people-list" data-testid="group-people">
        {shown.map((person) => (
          <PersonRow key={person.id} group={group} person={person} isMember={members.has(person.id)} />
        ))}
      </ul>
      <HiddenCount count={hiddenCount} showMore={showMore} />
    </div>
  );
}

function PersonRow({
  group,
  person,
  isMember,
}: {
  group: GroupEntry;
  person: PersonEntry;
  isMember: boolean;
}) {
  const workspace = useWorkspace();
  const text = groupWords.value;
  const { id, name, active } = person;
  const full = text.groupFull(MEMBERS_MAX);
  const { busy, failure, send } = useRequest({
    bad_request: full,
    forbidden: text.needsOwner,
    not_found: text.gone,
  });
  const toggle = async () => {
    await changeGroup(group.id, { cid: newCid(), [isMember ? "remove" : "add"]: [id] });
    await loadGroups(workspace);
  };
  return (
    <li data-person={name} data-member={isMember}>
      <Avatar id={id} name={name} colour={workspace.colourOf(id)} />
      <span class="people-name">
        <bdi>{name}</bdi>
        {isMember && <span class="browse-members">{active ? text.member : text.deactivated}</span>}
      </span>
      <button
        type="button"
        class="button button-small"
        aria-label={isMember ? text.removeOne(name) : text.addOne(name)}
        aria-disabled={busy.value}
        // The second click of a double click would undo the first.
        onClick={({ detail }) => detail < 2 && void send(toggle)}
      >
        {isMember ? text.remove : text.add}
      </button>
      <Failure of={failure} />
    </li>
  );
}
