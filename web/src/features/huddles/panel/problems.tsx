// Explains why a call has ended or does not work, and offers the next step.

import type { ComponentChildren } from "preact";

import { listOf, words } from "../../../core/i18n/language.ts";
import { teamWords } from "../../../core/i18n/team/words.ts";
import type { RoomId } from "../../../core/protocol/event.ts";
import { teamSettings } from "../../../core/store/team.ts";
import { IconButton } from "../../../ui/buttons.tsx";
import { CloseIcon } from "../../../ui/icons.tsx";
import { showFromSidebar } from "../../../ui/navigation/open-list.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { postCallLink } from "../../video-calls/post-link.ts";
import { type EndReason, join, leave, participants, problem } from "../call/call.ts";
import { panelWords } from "./texts/words.ts";

/** The gateway enforces this limit. */
const PEOPLE_MAX = 8;
/** Trying again cannot help. */
const FINAL: readonly EndReason[] = [
  "insecure",
  "unsupported",
  "off",
  "forbidden",
  "turn_missing",
  "access_lost",
];
/** The team's video call service can help. */
const WITH_LINK: readonly EndReason[] = ["full", "off", "turn_missing", "insecure", "unsupported"];

function Problem({ reason, text, children }: { reason: string; text: string; children?: ComponentChildren }) {
  return (
    <div class="huddle-problem" data-testid="huddle-problem" data-reason={reason}>
      <p role="alert">{text}</p>
      {children}
    </div>
  );
}

/** The problems of a call that goes on. */
export function CallProblems() {
  const text = panelWords.value.problems;
  const unreachable = participants.value
    .filter(({ connection }) => connection === "failed")
    .map(({ name }) => name);
  return (
    <>
      {unreachable.length > 0 && <Problem reason="blocked" text={text.blocked(listOf(unreachable))} />}
      {problem.value !== undefined && (
        <Problem reason={problem.value} text={text[problem.value]}>
          <IconButton
            label={words.value.close}
            testid="huddle-dismiss"
            onClick={({ currentTarget }) => {
              currentTarget.closest<HTMLElement>(".huddle, .huddle-stage")?.focus();
              problem.value = undefined;
            }}
          >
            <CloseIcon />
          </IconButton>
        </Problem>
      )}
    </>
  );
}

export function Ended({ reason, room }: { reason: EndReason; room: RoomId }) {
  const workspace = useWorkspace();
  const { problems, controls } = panelWords.value;
  const offersLink = WITH_LINK.includes(reason) && teamSettings.value?.call_url !== undefined;
  const full = problems[offersLink ? "fullWithLink" : "full"](PEOPLE_MAX);
  const text = { ...problems, full, turn_missing: words.value.errors.turn_missing }[reason];
  const startCall = () => {
    leave();
    showFromSidebar(room);
    void postCallLink(workspace, room);
  };
  return (
    <>
      <Problem reason={reason} text={text} />
      <div class="huddle-actions">
        {offersLink && (
          <button
            type="button"
            class="button button-small button-primary"
            data-testid="huddle-call-link"
            onClick={startCall}
          >
            {teamWords.value.calls.start}
          </button>
        )}
        {!FINAL.includes(reason) && (
          <button
            type="button"
            class="button button-small"
            data-testid="huddle-retry"
            onClick={() => join(workspace, room)}
          >
            {reason === "moved" ? controls.rejoin : controls.retry}
          </button>
        )}
        <button
          type="button"
          class="button button-small"
          data-testid="huddle-dismiss"
          onClick={() => leave()}
        >
          {words.value.close}
        </button>
      </div>
    </>
  );
}
