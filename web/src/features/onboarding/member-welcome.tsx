// Welcomes a new colleague above the first room that they see, until they close the card. It is not part of the
// history, because the beginning of a busy room is far out of view.

import { useSignal } from "@preact/signals";
import { useEffect, useId } from "preact/hooks";

import { findRooms } from "../../core/http/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { settings } from "../../core/store/session.ts";
import { FIRST_ROOM } from "../../core/sync/first-room.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { RoomSummary } from "../../generated/api.ts";
import { announce } from "../../ui/announcer.tsx";
import { IconButton } from "../../ui/buttons.tsx";
import { composerField } from "../../ui/composer-field.ts";
import { Failure } from "../../ui/failure.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { hasClaimed } from "../../ui/navigation/browser-history.ts";
import { showRoom } from "../../ui/navigation/route.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";
import { useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { hasJustJoined, suggestedRooms } from "./newcomer.ts";
import { onboardingWords } from "./texts/words.ts";
import { plainTopic } from "../message-body/topic.tsx";
import "./member-welcome.css";

/** Stores `due` after `prepareWelcome` in features/sign-in/state.ts, then the id of the card's room, and finally `hidden`. */
const KEY = "member-welcome";

export function MemberWelcome({ room }: { room: RoomSync }) {
  const { storage, user } = useWorkspace();
  const state = useSignal(storage.read(KEY) ?? (hasClaimed && !user.has_password ? "due" : undefined));
  const setState = (value: string) => {
    storage.write(KEY, value);
    state.value = value;
  };
  const isUnknown = state.value === undefined && !user.has_password && room.id === FIRST_ROOM;
  const isLoaded = isUnknown && room.log.last >= room.head && room.missingLatest === undefined;
  useEffect(() => {
    if (state.value === "due") setState(String(room.id));
    if (!isLoaded) return;
    const events = room.log.pieces.flatMap((piece) => (piece.kind === "gap" ? [] : piece.events));
    setState(hasJustJoined(events, user.id, Date.now()) ? String(room.id) : "hidden");
  }, [isLoaded]);
  // The owner has a card with the team's first steps instead.
  if (state.value !== String(room.id) || user.role === "owner") return null;
  return <Card hide={() => setState("hidden")} />;
}

function Card({ hide }: { hide(): void }) {
  const { name, role } = useWorkspace().me.value;
  const text = onboardingWords.value;
  const titleId = useId();
  const close = ({ detail }: MouseEvent) => {
    // A keyboard user would lose their place. After a tap, the focus would open the on-screen keyboard.
    if (detail === 0) composerField()?.focus();
    hide();
  };
  return (
    <section class="member-welcome" data-testid="member-welcome" aria-labelledby={titleId}>
      <header>
        <h2 id={titleId}>{text.title({ team: settings.value?.team, name })}</h2>
        <IconButton label={text.hide} testid="member-welcome-hide" onClick={close}>
          <CloseIcon />
        </IconButton>
      </header>
      <p>{role === "guest" ? text.guest : text.lead}</p>
      <div class="member-welcome-steps">
        <button type="button" class="button button-small" onClick={() => openDialog("account")}>
          {text.profile}
        </button>
        <button type="button" class="button button-small" onClick={() => openDialog("notifications")}>
          {text.notifications}
        </button>
      </div>
      {role !== "guest" && <SuggestedRooms />}
    </section>
  );
}

function SuggestedRooms() {
  const isConnected = useWorkspace().status.value.kind === "ready";
  const rooms = useSignal<RoomSummary[] | undefined>(undefined);
  useEffect(() => {
    if (!isConnected || rooms.value !== undefined) return;
    // The whole list, because a page is sorted by name and may lack the largest rooms.
    findRooms({}).then(
      ({ items }) => {
        rooms.value = suggestedRooms(items);
      },
      // The card is useful without suggestions, and the next connection tries again.
      () => {},
    );
  }, [isConnected]);
  if (!rooms.value?.length) return null;
  return (
    <>
      <div class="member-welcome-rooms">
        <h3>{onboardingWords.value.rooms}</h3>
        <button type="button" class="button-text" onClick={() => openDialog("browse-rooms")}>
          {allWords.value.rooms.browse}
        </button>
      </div>
      <ul>
        {rooms.value.map((room) => (
          <SuggestedRoom key={room.id} room={room} />
        ))}
      </ul>
    </>
  );
}

/** Joining does not open the room, so that the user can join several. */
function SuggestedRoom({ room }: { room: RoomSummary }) {
  const workspace = useWorkspace();
  const { browse, rooms } = allWords.value;
  const { busy, failure, send } = useRequest();
  const joined = workspace.room(room.id);
  const isMember = joined !== undefined;
  const about = plainTopic(room.topic ?? "") || rooms.members((joined ?? room).members);
  const join = () =>
    send(
      () => workspace.untilJoined(workspace.engine.joinRoom(room.id)),
      () => announce(onboardingWords.value.joined(room.name)),
    );
  return (
    <li data-testid="suggested-room">
      <div>
        <bdi>#{room.name}</bdi> <span dir="auto">{about}</span>
        <Failure of={failure} />
      </div>
      <button
        type="button"
        class={isMember ? "button button-small" : "button button-small button-primary"}
        aria-label={isMember ? browse.openRoom(room.name) : browse.joinRoom(room.name)}
        aria-disabled={busy.value}
        onClick={() => (isMember ? showRoom(room.id) : void join())}
      >
        {isMember ? browse.open : browse.join}
      </button>
    </li>
  );
}
