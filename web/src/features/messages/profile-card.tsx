// The profile of a person, opened by a click on their face or name.

import { useEffect, useLayoutEffect, useRef } from "preact/hooks";

import type { UserId } from "../../generated/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { knownPeople } from "../../core/store/known-people.ts";
import { showRoom } from "../../ui/navigation/route.ts";
import { homeRoom, profile } from "../../ui/navigation/view-state.ts";
import { insertWord } from "../composer/text-input.ts";
import { composerField } from "../../ui/composer-field.ts";
import { HomeButton } from "../apps/home-button.tsx";
import { BlockButton } from "../blocking/controls.tsx";
import { Avatar } from "../../ui/avatar.tsx";
import { UserStatus } from "../../ui/user-status.tsx";
import { useLayer } from "../../ui/use-layer.ts";
import { panelCoversRoom } from "../../ui/widths.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { attempt } from "../../ui/attempt.ts";
import { localTime } from "../../ui/local-time.ts";
import { useMinute } from "../../ui/use-clock.ts";

/** Free space around the card. */
const MARGIN_PX = 8;

interface ProfileCardProps {
  id: UserId;
  /** Where it was opened. */
  at: DOMRect;
}

export function ProfileCard({ id, at }: ProfileCardProps) {
  const workspace = useWorkspace();
  const card = useRef<HTMLDivElement>(null);
  const text = allWords.value.profile;
  const { presence, account, accounts } = allWords.value.people;
  const person = workspace.userCache.get(id);
  const name = person?.name ?? knownPeople.value.get(id)?.name ?? "";
  const details = id === workspace.user.id ? workspace.me.value : person;
  const activity = workspace.activity.value;
  const isDeactivated = person?.active === false;
  const facts = [
    person && account.roles[person.role],
    isDeactivated ? accounts.inactive : presence[activity?.presenceOf(id) ?? "offline"],
  ];
  const is_known = person !== undefined;
  useEffect(() => {
    // They have joined after the user cache was loaded.
    if (!is_known) void workspace.loadPeople();
  }, [is_known]);
  const close = () => {
    profile.value = undefined;
  };
  useLayer(close, panelCoversRoom.value);
  useLayoutEffect(() => {
    const element = card.current;
    if (element === null) return;
    const focused_before = document.activeElement;
    element.showPopover();
    const place = () => {
      const { offsetWidth: width, offsetHeight: height } = element;
      const left = Math.min(at.left, innerWidth - width - MARGIN_PX);
      const top = Math.min(at.bottom + 4, innerHeight - height - MARGIN_PX);
      element.style.setProperty("left", `${Math.max(MARGIN_PX, left)}px`);
      element.style.setProperty("top", `${Math.max(MARGIN_PX, top)}px`);
    };
    place();
    // The card grows when the profile arrives or changes.
    const observer = new ResizeObserver(place);
    observer.observe(element);
    // Also when a tablet is turned.
    addEventListener("resize", place);
    element.querySelector("button")?.focus();
    const stop = activity?.presence.watch([id]);
    return () => {
      observer.disconnect();
      removeEventListener("resize", place);
      stop?.();
      if (focused_before instanceof HTMLElement && element.contains(document.activeElement))
        focused_before.focus({ preventScroll: true });
    };
  }, [id, at]);

  const openDirect = async (tab: "messages" | "home") => {
    close();
    await attempt(
      workspace.untilJoined(workspace.engine.openDirect([id])).then((room) => {
        showRoom(room);
        homeRoom.value = tab === "home" ? room : undefined;
        // The composer of the new room is rendered first.
        setTimeout(() => (composerField() ?? document.querySelector<HTMLElement>(".app-home"))?.focus());
      }),
    );
  };
  const mention = () => {
    close();
    insertWord(composerField(), `@${name} `);
  };
  return (
    <div
      ref={card}
      popover="auto"
      class="profile-card"
      role="dialog"
      aria-label={text.open(name)}
      data-testid="profile-card"
      onToggle={(event) => {
        if (event.newState === "closed") close();
      }}
    >
      <div class="profile-person">
        <Avatar id={id} name={name} colour={workspace.colourOf(id)} />
        <div>
          <h2 dir="auto">{name}</h2>
          {details?.pronouns && <ProfileText testid="profile-pronouns" text={details.pronouns} />}
          {details?.title && <ProfileText testid="profile-title" text={details.title} />}
          <p>{facts.filter((fact) => fact !== undefined).join(" · ")}</p>
          {details?.time_zone && !isDeactivated && <LocalTime zone={details.time_zone} />}
          <UserStatus id={id} />
        </div>
      </div>
      {id !== workspace.user.id && !isDeactivated && (
        <div class="profile-actions">
          <button
            type="button"
            class="button button-primary"
            data-testid="profile-message"
            onClick={() => void openDirect("messages")}
          >
            {text.message}
          </button>
          {composerField() !== null && (
            <button
              type="button"
              class="button"
              data-testid="profile-mention"
              onClick={mention}
            >
              {text.mention}
            </button>
          )}
          {person?.role === "bot" && <HomeButton bot={id} open={() => void openDirect("home")} />}
          <BlockButton person={{ id, name }} close={close} />
        </div>
      )}
    </div>
  );
}

function ProfileText({ testid, text }: { testid: string; text: string }) {
  return (
    <div class="profile-text" dir="auto" data-testid={testid}>
      {text}
    </div>
  );
}

function LocalTime({ zone }: { zone: string }) {
  const time = localTime(useMinute(), zone);
  return time === undefined ? null : <p data-testid="profile-time">{time}</p>;
}
