// The members of a group, and below them everyone who can be added.

import { useSignal } from "@preact/signals";
import { useEffect, useMemo, useState } from "preact/hooks";

import type { GroupEntry, PersonEntry } from "../../generated/api.ts";
import { confirmGuest, GroupGuestWarning } from "./group-guests.tsx";
import { addingToGroup, changeGroup } from "./http.ts";
import { groupWords } from "./texts/words.ts";
import { language } from "../../core/i18n/language.ts";
import { mentionWords } from "../mentions/texts/words.ts";
import { loadGroups } from "../../core/store/groups.ts";
import { newCid } from "../../core/store/session.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Failure } from "../../ui/failure.tsx";
import { FindField, HiddenCount, useMatches } from "../../ui/find.tsx";
import { tell } from "../../ui/toast.tsx";
import { usePeopleSearch, useSearch } from "../../ui/use-search.ts";
import { labelled } from "../bulk/guests.tsx";
import { type Account, findAccounts } from "../bulk/http.ts";
import { PasteDialog } from "../bulk/paste-dialog.tsx";
import { bulkWords } from "../bulk/texts/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { attempt } from "../../ui/attempt.ts";
import { useRequest } from "../../ui/use-request.ts";

const MEMBERS_MAX = 500;

export function GroupPeople({ group }: { group: GroupEntry }) {
  const text = groupWords.value;
  const workspace = useWorkspace();
  const { userCache } = workspace;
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
  const typed = useSignal("");
  const wanted = typed.value.trim().replace(/^@/, "");
  const isEmail = wanted.includes("@");
  const byName = usePeopleSearch(isEmail ? undefined : wanted);
  const byEmail = useSearch(isEmail ? wanted : undefined, (query) => findAccounts({}, query));
  const found: readonly Account[] = isEmail ? byEmail.items.value : sorted;
  const {
    shown,
    hidden_count: hiddenCount,
    showMore,
    pending,
  } = useMatches(
    wanted,
    found.filter(({ id, active }) => active || first.has(id) || members.has(id)),
    ({ name, email }) => (isEmail ? (email ?? "") : name),
    isEmail ? byEmail : byName,
  );

  const { failure, busy, change } = useMembership(group);
  /** The text at which the user has pressed Enter, until the server has searched for it. */
  const [entered, setEntered] = useState<string>();
  useEffect(() => {
    if (entered === undefined || (entered === wanted && (pending !== undefined || busy.value))) return;
    setEntered(undefined);
    const [match] = shown;
    if (entered !== wanted || wanted === "" || match === undefined) return;
    typed.value = "";
    if (members.has(match.id)) tell(text.alreadyIn(match.name));
    else void change("add", match, () => tell(allWords.value.people.room.added(labelled(match))));
  });
  const [pasted, setPasted] = useState<string>();
  return (
    <div class="group-people">
      <div class="group-people-title">
        <h3 data-testid="group-count" aria-live="polite">
          {mentionWords.value.card.members(members.size)}
        </h3>
        <button
          type="button"
          class="button button-small"
          data-testid="group-paste"
          onClick={() => setPasted("")}
        >
          {bulkWords.value.paste.open}
        </button>
      </div>
      <div
        onPaste={(event) => {
          const list = event.clipboardData?.getData("text") ?? "";
          if (!/[\n\t,;<]/.test(list.trim())) return;
          event.preventDefault();
          setPasted(list);
        }}
      >
        <FindField
          typed={typed}
          label={text.findPerson}
          testid="group-find"
          enter={() => setEntered(wanted)}
        />
      </div>
      <Failure of={failure} />
      {pasted !== undefined && (
        <PasteDialog
          target={`@${group.name}`}
          guestWarning={(added) => <GroupGuestWarning people={added} group={group} />}
          initial={pasted}
          loadMembers={async () => group.members}
          add={(added) => addingToGroup(group.id, added)}
          close={() => {
            setPasted(undefined);
            void attempt(loadGroups(workspace));
          }}
        />
      )}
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

function useMembership(group: GroupEntry) {
  const workspace = useWorkspace();
  const text = groupWords.value;
  const { busy, failure, send } = useRequest({
    bad_request: text.groupFull(MEMBERS_MAX),
    forbidden: text.needsOwner,
    not_found: text.gone,
  });
  const change = (kind: "add" | "remove", person: PersonEntry, then?: () => void) =>
    send(async () => {
      if (kind === "add") await confirmGuest(workspace, group, person);
      await changeGroup(group.id, { cid: newCid(), [kind]: [person.id] });
      await loadGroups(workspace);
    }, then);
  return { busy, failure, change };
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
  const { busy, failure, change } = useMembership(group);
  return (
    <li data-person={name} data-member={isMember}>
      <Avatar id={id} name={name} colour={workspace.colourOf(id)} />
      <span class="people-name">
        <bdi>{labelled(person)}</bdi>
        {isMember && <span class="browse-members">{active ? text.member : text.deactivated}</span>}
      </span>
      <button
        type="button"
        class="button button-small"
        aria-label={isMember ? text.removeOne(name) : text.addOne(name)}
        aria-disabled={busy.value}
        // The second click of a double click would undo the first.
        onClick={({ detail }) => detail < 2 && void change(isMember ? "remove" : "add", person)}
      >
        {isMember ? text.remove : text.add}
      </button>
      <Failure of={failure} />
    </li>
  );
}
