// The first steps of an owner, at the beginning of the first room: name the team, import, invite. The card is
// gone once the required steps are done or the owner hides it.

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { hasInvited, type OwnInvitation, ownInvitation } from "../invitations/own-invitation.ts";
import { settings } from "../../core/store/session.ts";
import { FIRST_ROOM } from "../../core/sync/first-room.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { Failure } from "../../ui/failure.tsx";
import { usesAndEnd } from "../invitations/describe.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";
import { LinkNote, TeamName } from "../invitations/team-settings.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { copyToClipboard } from "../../ui/clipboard.ts";
import { CheckIcon, CloseIcon, EditIcon } from "../../ui/icons.tsx";
import { HistoryIcon, InviteIcon } from "../../ui/on-demand-icons.ts";
import { tell } from "../../ui/toast.tsx";
import "./welcome.css";
import { useWorkspace } from "../../ui/use-workspace.ts";

export function Welcome({ room }: { room: RoomSync }) {
  return room.id === FIRST_ROOM && settings.value !== undefined ? <FirstSteps room={room} /> : null;
}

function FirstSteps({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const { storage } = workspace;
  const done = {
    team: Boolean(settings.value?.team),
    invite: workspace.people.value.length > 1 || hasInvited(workspace.user.id),
  };
  // Stays while the page is open, so that the last tick is seen.
  const is_shown = useSignal(
    !storage.has_hidden_welcome && Object.values(done).includes(false),
  );
  const isFinished = !Object.values(done).includes(false);
  // After a reload, the card would otherwise return before the people have loaded.
  useEffect(() => {
    if (isFinished) storage.has_hidden_welcome = true;
  }, [isFinished]);
  const hide = () => {
    storage.has_hidden_welcome = true;
    is_shown.value = false;
  };
  return is_shown.value ? <Card done={done} isFirstScreen={isEmpty(room)} hide={hide} /> : null;
}

interface CardProps {
  done: Record<"team" | "invite", boolean>;
  /** The room has no messages yet. */
  isFirstScreen: boolean;
  hide(): void;
}

function Card({ done, isFirstScreen, hide }: CardProps) {
  const workspace = useWorkspace();
  const { welcome: text, people } = allWords.value;
  const header = useRef<HTMLElement>(null);
  const has_copied = useSignal(false);
  const link = useSignal<OwnInvitation | undefined>(undefined);
  // A room shows its end, which hides the top of the card on a short screen, or when the card grows.
  useEffect(() => {
    if (isFirstScreen) header.current?.scrollIntoView({ block: "nearest" });
  }, [link.value]);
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
      <header ref={header}>
        <h2>{text.title(workspace.me.value.name)}</h2>
        <IconButton label={text.hide} testid="welcome-hide" onClick={hide}>
          <CloseIcon />
        </IconButton>
      </header>
      <p>{text.lead}</p>
      <ul>
        <Step name="team" icon={<EditIcon />} title={text.team} hint={text.teamHint} is_done={done.team} note={<TeamName />} />
        <Step name="import" icon={<HistoryIcon />} title={text.import} hint={text.importHint} is_done={false}>
          <button type="button" class="button" data-testid="welcome-import" onClick={() => openDialog("import")}>
            {text.startImport}
          </button>
        </Step>
        <Step
          name="invite"
          icon={<InviteIcon />}
          title={text.invite}
          hint={text.inviteHint}
          is_done={done.invite || has_copied.value}
          result={link.value && <span data-testid="welcome-terms">{usesAndEnd(link.value)}</span>}
          note={link.value && <LinkNote />}
        >
          <button
            type="button"
            class={`button ${!done.team || done.invite || has_copied.value ? "" : "button-primary"}`}
            data-testid="welcome-copy"
            aria-disabled={inviting.busy.value}
            onClick={() => void invite()}
          >
            {has_copied.value ? people.signUps.copied : people.signUps.copyLink}
          </button>
        </Step>
      </ul>
      <Failure of={inviting.failure} />
    </section>
  );
}

interface StepProps {
  name: string;
  icon: ComponentChildren;
  title: string;
  hint: string;
  is_done: boolean;
  /** Replaces the hint and "Done". */
  result?: ComponentChildren;
  /** Below the others. */
  note?: ComponentChildren;
  children?: ComponentChildren;
}

function Step({ name, icon, title, hint, is_done, result, note, children }: StepProps) {
  return (
    <li data-testid="welcome-step" data-name={name} data-done={is_done}>
      {is_done ? <CheckIcon /> : icon}
      <div>
        <strong>{title}</strong>
        {result ?? <span>{is_done ? allWords.value.welcome.done : hint}</span>}
      </div>
      {children}
      {note}
    </li>
  );
}

function isEmpty({ log }: RoomSync): boolean {
  return log.pieces.every((piece) => piece.kind === "loaded" && piece.events.every(({ kind }) => kind !== "message"));
}
