// The controls that hide a conversation, and that block or unblock a person.

import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { Person } from "../../generated/api.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { composerField } from "../../ui/composer-field.ts";
import { Confirm } from "../../ui/confirm.tsx";
import { icon } from "../../ui/icons.tsx";
import { MenuItem } from "../../ui/menu.tsx";
import { blocking } from "../../ui/navigation/view-state.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { block, toggleHidden, unblock } from "./requests.ts";
import { blockingWords } from "./texts/words.ts";
import "./blocking.css";

const EYE = "M2 10c2-3.5 4.7-5 8-5s6 1.5 8 5c-2 3.5-4.7 5-8 5s-6-1.5-8-5M8 10a2 2 0 1 0 4 0a2 2 0 1 0-4 0";
const ShowIcon = icon(EYE);
const HideIcon = icon(`${EYE}M4 16 16 4`);
const BlockIcon = icon("M3 10a7 7 0 1 0 14 0a7 7 0 1 0-14 0M5 5l10 10");

/** The menu items of a direct conversation. */
export function ConversationActions({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const text = blockingWords.value;
  const partner = workspace.partnerIn(room);
  return (
    <>
      <MenuItem
        icon={room.hidden ? ShowIcon : HideIcon}
        testid="hide-conversation"
        run={() => void toggleHidden(workspace, room)}
      >
        {room.hidden ? text.show : text.hide}
      </MenuItem>
      {partner !== undefined && partner !== workspace.user.id && (
        <BlockItem id={partner} name={workspace.nameOf(room)} />
      )}
    </>
  );
}

function BlockItem(person: Person) {
  const { isBlocked, toggle } = useBlock(person);
  const text = blockingWords.value;
  return (
    <MenuItem icon={BlockIcon} testid="block-person" run={toggle}>
      {isBlocked ? text.unblockPerson(person.name) : text.blockPerson(person.name)}
    </MenuItem>
  );
}

/** For a profile card, which it closes first. */
export function BlockButton({ person, close }: { person: Person; close(): void }) {
  const { isBlocked, toggle } = useBlock(person);
  const text = blockingWords.value;
  const run = () => {
    close();
    // The card first returns the focus, so that the confirmation can return it to the same place.
    setTimeout(toggle);
  };
  return (
    <IconButton
      class="profile-block"
      label={isBlocked ? text.unblockPerson(person.name) : text.blockPerson(person.name)}
      testid="profile-block"
      data-blocked={isBlocked}
      onClick={run}
    >
      <BlockIcon />
    </IconButton>
  );
}

/** Blocking asks for confirmation, unblocking does not. */
function useBlock(person: Person) {
  const workspace = useWorkspace();
  const isBlocked = workspace.blocked.value.has(person.id);
  const toggle = () => {
    if (isBlocked) void unblock(workspace, person);
    else blocking.value = person;
  };
  return { isBlocked, toggle };
}

export function ConfirmBlock({ person, close }: { person: Person; close(): void }) {
  const workspace = useWorkspace();
  const text = blockingWords.value;
  return (
    <Confirm
      title={text.title(person.name)}
      action={text.block}
      run={() => void block(workspace, person)}
      close={close}
    >
      <p>{text.effect(person.name)}</p>
      <p class="block-remains">{text.remains}</p>
    </Confirm>
  );
}

/** Replaces the message field of the one-to-one conversation with a blocked person. */
export function BlockedNote({ person }: { person: Person }) {
  const workspace = useWorkspace();
  const text = blockingWords.value;
  const run = async () => {
    // The message field is rendered first.
    if (await unblock(workspace, person)) setTimeout(() => composerField()?.focus());
  };
  return (
    <p
      class="composer composer-archived blocked-note"
      data-region="composer"
      data-testid="blocked-note"
      tabIndex={-1}
    >
      {text.note(person.name)}
      <button type="button" class="button button-small" data-testid="unblock" onClick={() => void run()}>
        {text.unblock}
      </button>
    </p>
  );
}
