// The first steps of an owner, at the beginning of the first room. Each is ticked when it is done; the
// card is gone when all are, or when the owner hides it. A second card offers to close sign-up.

import { untracked, useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { hasInvited, type OwnInvitation, ownInvitation } from "../invitations/own-invitation.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { FIRST_ROOM } from "../../core/sync/first-room.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { Failure } from "../../ui/failure.tsx";
import { usesAndEnd } from "../invitations/describe.ts";
import { OnlyOwnerNote } from "../people/only-owner.tsx";
import { NewRoom } from "../rooms/new-room.tsx";
import { LinkNote, TeamName } from "../invitations/team-settings.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { copyToClipboard } from "../../ui/clipboard.ts";
import { CheckIcon, CloseIcon, PlusIcon, SendIcon } from "../../ui/icons.tsx";
import { InviteIcon } from "../../ui/on-demand-icons.ts";
import { tell } from "../../ui/toast.tsx";
import "./welcome.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { CloseSignUp } from "./close-sign-up.tsx";

export function Welcome({ room }: { room: RoomSync }) {
  // The steps are looked for in the messages of all rooms, which other rooms need not do.
  return room.id === FIRST_ROOM ? <FirstSteps room={room} /> : null;
}

function FirstSteps({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const { storage } = workspace;
  const done = stepsDone(workspace, room);
  // Stays while the page is open, so that the last tick is seen.
  const is_shown = useSignal(
    !storage.has_hidden_welcome && Object.values(done).includes(false),
  );
  const isFinished = !Object.values(done).includes(false);
  // After a reload, the owner's message may not be among the loaded ones, and the card would return.
  useEffect(() => {
    if (isFinished) storage.has_hidden_welcome = true;
  }, [isFinished]);
  useEffect(() => {
    if (done.hello) storage.write("hello", "done");
  }, [done.hello]);
  // The team often joins after the steps are done, so this offer outlasts them.
  const offersClosing = useSignal(storage.read("closing-offer") !== "hidden");
  const hideOffer = () => {
    storage.write("closing-offer", "hidden");
    offersClosing.value = false;
  };
  return (
    <>
      {is_shown.value && (
        <Card
          done={done}
          hide={() => {
            storage.has_hidden_welcome = true;
            is_shown.value = false;
            hideOffer();
          }}
        />
      )}
      {offersClosing.value && <CloseSignUp hide={hideOffer} />}
    </>
  );
}

interface CardProps {
  done: ReturnType<typeof stepsDone>;
  hide(): void;
}

function Card({ done, hide }: CardProps) {
  const workspace = useWorkspace();
  const { welcome: text, people } = allWords.value;
  const is_creating = useSignal(false);
  const has_copied = useSignal(false);
  const link = useSignal<OwnInvitation | undefined>(undefined);
  const inviting = useRequest();
  const invite = () =>
    inviting.send(async () => {
      link.value = await ownInvitation(workspace.user.id);
      has_copied.value = await copyToClipboard(link.value.address);
      if (has_copied.value) tell(people.signUps.linkCopied);
      else tell(allWords.value.failed.notCopied, "failed");
    });

  return (
    <section class="welcome" data-testid="welcome" aria-label={text.title(workspace.me.value.name)}>
      <header>
        <h2>{text.title(workspace.me.value.name)}</h2>
        <IconButton label={text.hide} testid="welcome-hide" onClick={hide}>
          <CloseIcon />
        </IconButton>
      </header>
      <p>{text.lead}</p>
      <ul>
        <Step
          name="invite"
          icon={<InviteIcon />}
          title={text.invite}
          hint={text.inviteHint}
          is_done={done.invite || has_copied.value}
          note={
            <>
              {link.value !== undefined && (
                <p class="hint" data-testid="welcome-terms">
                  {usesAndEnd(link.value)}
                </p>
              )}
              <LinkNote />
            </>
          }
        >
          <button
            type="button"
            class={`button ${done.invite || has_copied.value ? "" : "button-primary"}`}
            data-testid="welcome-copy"
            aria-disabled={inviting.busy.value}
            onClick={() => void invite()}
          >
            {has_copied.value ? people.signUps.copied : people.signUps.copyLink}
          </button>
        </Step>
        <Step
          name="room"
          icon={<PlusIcon />}
          title={text.room}
          hint={text.roomHint}
          is_done={done.room}
        >
          {!done.room && (
            <button
              type="button"
              class="button"
              data-testid="welcome-create"
              onClick={() => {
                is_creating.value = true;
              }}
            >
              {text.create}
            </button>
          )}
        </Step>
        <Step
          name="hello"
          icon={<SendIcon />}
          title={text.hello}
          hint={text.helloHint}
          is_done={done.hello}
        />
      </ul>
      <Failure of={inviting.failure} />
      <TeamName />
      <OnlyOwnerNote />
      {is_creating.value && (
        <NewRoom
          close={() => {
            is_creating.value = false;
          }}
        />
      )}
    </section>
  );
}

interface StepProps {
  name: string;
  icon: ComponentChildren;
  title: string;
  hint: string;
  is_done: boolean;
  /** Below the others. */
  note?: ComponentChildren;
  children?: ComponentChildren;
}

function Step({ name, icon, title, hint, is_done, note, children }: StepProps) {
  return (
    <li data-testid="welcome-step" data-name={name} data-done={is_done}>
      {is_done ? <CheckIcon /> : icon}
      <div>
        <strong>{title}</strong>
        <span>{is_done ? allWords.value.welcome.done : hint}</span>
      </div>
      {children}
      {note}
    </li>
  );
}

function stepsDone(workspace: Workspace, room: RoomSync) {
  const own = workspace.user.id;
  const hasOwnMessage = ({ log }: RoomSync) =>
    log.pieces.some(
      (piece) =>
        piece.kind === "loaded" &&
        piece.events.some((event) => event.kind === "message" && event.author.id === own),
    );
  // As in the overview, one subscription stands for those to the logs of thousands of rooms.
  void workspace.changes.value;
  return {
    invite: workspace.people.value.length > 1 || hasInvited(own),
    room: workspace.rooms.value.some(
      ({ id, kind, is_system }) => id !== room.id && kind !== "direct" && !is_system,
    ),
    hello: workspace.storage.read("hello") === "done" || untracked(() => workspace.rooms.value.some(hasOwnMessage)),
  };
}
