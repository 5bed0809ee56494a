// A mention of a group, which opens the list of its members. Loaded on demand.

import { useSignal } from "@preact/signals";
import { createPortal } from "preact/compat";

import type { GroupEntry } from "../../generated/api.ts";
import { language } from "../../core/i18n/language.ts";
import { GuestLabel } from "../../ui/guest-label.tsx";
import { mentionWords } from "./texts/words.ts";
import { groups, ownId } from "../../core/store/names.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { FindField, HiddenCount, useFind } from "../../ui/find.tsx";
import { Avatar } from "../../ui/avatar.tsx";
import { PresenceDot } from "../status/presence-dot.tsx";
import "./mentions.css";
import { useWorkspace } from "../../ui/use-workspace.ts";

/** Fewer are found at a glance. */
const FIND_MEMBERS_MIN = 10;

export function GroupMention({ id, text, isMentioned }: { id: number; text: string; isMentioned: boolean }) {
  const isOpen = useSignal(false);
  const group = groups.value?.find((one) => one.id === id);
  if (group === undefined) return <>{text}</>;
  // The message may have notified the user by another of its mentions.
  const isOwn = isMentioned && group.members.some((member) => member === ownId.value);
  const open = (event: Event) => {
    // The message would take the click or the key for opening its menu.
    event.stopPropagation();
    event.preventDefault();
    isOpen.value = true;
  };
  const close = () => {
    isOpen.value = false;
  };
  return (
    <>
      {/* biome-ignore lint/a11y/useSemanticElements: The text of a button would be missing in a copied selection. */}
      <span
        role="button"
        tabIndex={0}
        class={isOwn ? "mention mention-group mention-own" : "mention mention-group"}
        dir="auto"
        data-testid="mention"
        data-own={isOwn}
        aria-haspopup="dialog"
        title={mentionWords.value.card.label(group.name)}
        onClick={open}
        onKeyDown={(event) => (event.key === "Enter" || event.key === " ") && open(event)}
      >
        {text}
      </span>
      {/* Outside of the history, whose keys, clicks and styles are meant for messages. */}
      {isOpen.value && createPortal(<GroupMembers group={group} close={close} />, document.body)}
    </>
  );
}

function GroupMembers({ group, close }: { group: GroupEntry; close(): void }) {
  const workspace = useWorkspace();
  const text = mentionWords.value.card;
  const { compare } = new Intl.Collator(language.value);
  const members = group.members
    .flatMap((id) => workspace.userCache.get(id) ?? [])
    .filter(({ active }) => active)
    .sort((a, b) => compare(a.name, b.name));
  const { typed, shown, hidden_count: hiddenCount, showMore } = useFind(members, ({ name }) => name);
  return (
    <Dialog title={`@${group.name}`} close={close}>
      <p class="hint group-description" dir="auto">
        {[group.description, text.members(members.length)].filter((part) => part !== "").join(" · ")}
      </p>
      {members.length >= FIND_MEMBERS_MIN && (
        <FindField typed={typed} label={text.find} testid="find-member" />
      )}
      <ul class="people-list" data-testid="group-members">
        {shown.map(({ id, name }) => (
          <li key={id} data-person={name}>
            <Avatar id={id} name={name} colour={workspace.colourOf(id)} />
            <span class="people-name">
              {name}
              <GuestLabel of={id} />
            </span>
            <PresenceDot id={id} />
          </li>
        ))}
      </ul>
      <HiddenCount count={hiddenCount} showMore={showMore} />
    </Dialog>
  );
}
