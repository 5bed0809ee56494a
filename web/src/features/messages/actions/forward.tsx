// The dialog that forwards a message: it posts a comment and the link, and on request a quote.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import { DialogField } from "../../composer/dialog-field.tsx";
import { withEmoji } from "../../emoji/with-emoji.ts";
import { GuestCount } from "../../guests/guest-note.tsx";
import type { Person } from "../../../generated/api.ts";
import { LIST_PAGE, members } from "../../../core/http/api.ts";
import { postMessage } from "../../later/http.ts";
import { words } from "../../../core/i18n/language.ts";
import { laterWords } from "../../later/texts/words.ts";
import { isUndecided } from "../../later/problem.ts";
import { permalink } from "../../../ui/navigation/route.ts";
import { newCid } from "../../../core/store/session.ts";
import type { Workspace } from "../../../core/store/workspace.ts";
import type { Cid, RoomId } from "../../../core/protocol/event.ts";
import { FormDialog } from "../../../ui/form-dialog.tsx";
import { Failure } from "../../../ui/failure.tsx";
import { useLoaded, useRequest } from "../../../ui/use-request.ts";
import { SubmitButton } from "../../../ui/buttons.tsx";
import { tell } from "../../../ui/toast.tsx";
import { forwardIn } from "../../../core/markdown/forward.ts";
import { teamSettings } from "../../../core/store/team.ts";
import { quotable } from "../../message-view/message-card.tsx";
import { MessageView, withChanges } from "../../message-view/message-view.tsx";
import { useLinkedMessage } from "../../message-view/use-linked-message.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import type { MessageProps } from "../../../ui/message-props.ts";
import { gistOf } from "../gist.ts";
import { ChooseTarget, type Target } from "./forward-targets.tsx";
import { quotedText } from "./quote.ts";

export function Forward({ message: selected, close }: { message: MessageProps; close(): void }) {
  const workspace = useWorkspace();
  const message = useOriginal(selected);
  const { room, event, current } = message;
  const text = laterWords.value.forward;
  const target = useSignal<Target | undefined>(undefined);
  const comment = useSignal("");
  const hasQuote = useSignal(false);
  /** A request that may have been committed: a retry repeats its `cid`. */
  const unanswered = useRef<{ key: string; cid: Cid } | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest();
  const to = target.value;
  // Closing the dialog gives up a conversation that waits for the servers, and the message with it.
  useEffect(() => () => workspace.engine.requests.cancel((frame) => frame.t === "direct"), [workspace]);

  const post = async (chosen: Target) => {
    const parts = [
      await withEmoji(comment.value.trim()),
      hasQuote.value
        ? quotedText(workspace, { ...message, current: { ...current, body: quotable(current) } })
        : "",
      permalink(room, event.seq),
    ];
    const body = parts.filter((part) => part !== "").join("\n");
    const destination =
      "room" in chosen ? chosen.room : await workspace.engine.openDirect([chosen.person.id]);
    const key = `${destination} ${body}`;
    if (unanswered.current?.key !== key) unanswered.current = { key, cid: newCid() };
    await postMessage(destination, { cid: unanswered.current.cid, body }).catch((error: unknown) => {
      if (!isUndecided(error)) unanswered.current = undefined;
      throw error;
    });
    tell(text.done(chosen.title));
  };
  const submit = (submitted: Event) => {
    submitted.preventDefault();
    if (current.deleted) refuse(words.value.errors.not_found);
    else if (to !== undefined) void send(() => post(to), close);
  };
  return (
    <FormDialog title={text.title} hasChanges={comment.value.trim() !== ""} close={close}>
      <div
        class="forward-message message-card"
        role="img"
        aria-label={`${workspace.authorOf(event).name}, ${gistOf(event, workspace.room(room))}`}
      >
        <div inert>
          <MessageView room={room} event={event} testid="forward-message" reactions={false} />
        </div>
      </div>
      {to === undefined ? (
        <ChooseTarget
          choose={(chosen) => {
            target.value = chosen;
          }}
        />
      ) : (
        <form onSubmit={submit}>
          <p class="forward-to">
            {text.to} <b dir="auto">{to.title}</b>
            <button
              type="button"
              class="button-text"
              data-testid="forward-change"
              onClick={() => {
                // The user has decided on the quote for other readers.
                hasQuote.value = false;
                target.value = failure.value = undefined;
              }}
            >
              {text.change}
            </button>
          </p>
          <DialogField
            room={"room" in to ? workspace.room(to.room) : undefined}
            text={comment}
            label={text.comment}
            testid="forward-comment"
          />
          {"person" in to && workspace.isGuest(to.person.id) && <GuestCount count={1} />}
          <Outsiders key={room} source={room} target={to} />
          <label class="check">
            <input
              type="checkbox"
              data-testid="forward-quote"
              checked={hasQuote.value}
              onChange={({ currentTarget }) => {
                hasQuote.value = currentTarget.checked;
              }}
            />
            {text.include}
          </label>
          {hasQuote.value && <p class="hint">{text.includeHint}</p>}
          <Failure of={failure} />
          <div class="dialog-actions">
            <SubmitButton testid="forward-send" class="button-primary" isBusy={busy.value}>
              {text.send}
            </SubmitButton>
          </div>
        </form>
      )}
    </FormDialog>
  );
}

/** A forward that adds nothing of its own stands for its original, if the user can read that. */
function useOriginal(message: MessageProps): MessageProps {
  const workspace = useWorkspace();
  const forward = forwardIn(message.current.body);
  const link =
    forward?.comment === "" && forward.quote === "" && message.current.files.length === 0
      ? forward.link
      : undefined;
  const found = useLinkedMessage(link ?? { room: message.room, seq: message.event.seq });
  return link === undefined || typeof found === "string"
    ? message
    : withChanges(workspace, link.room, found.event);
}

/** Warns if readers at the target cannot see the original. */
function Outsiders({ source, target }: { source: RoomId; target: Target }) {
  const workspace = useWorkspace();
  const text = laterWords.value.forward;
  const { found, failure } = useLoaded(() => outsidersOf(workspace, source, target));
  const room = workspace.room(source);
  const [first, ...others] = found.value ?? [];
  const who =
    first && (others.length === 0 ? text.hiddenFromOne(first.name) : text.hiddenFromMany(others.length + 1));
  const warning = failure.value === undefined ? who : text.unchecked;
  return (
    <div role="status" data-testid="forward-readers" data-checked={found.value !== undefined}>
      {warning !== undefined && (
        <p class="forward-warning">
          {warning}{" "}
          {room?.kind === "public" &&
            !isOpenToAll(workspace, source) &&
            text.unlessJoined(workspace.titleOf(room))}
        </p>
      )}
    </div>
  );
}

/** Whether everyone but guests can read the room, which the user can read. */
function isOpenToAll(workspace: Workspace, room: RoomId): boolean {
  return (
    teamSettings.value?.public_rooms_readable === true &&
    (workspace.room(room)?.kind ?? "public") === "public"
  );
}

async function outsidersOf(workspace: Workspace, source: RoomId, target: Target): Promise<Person[]> {
  const slot = workspace.engine.seen_slot;
  const [inside, readers] = await Promise.all([
    members(source, slot, {}),
    "room" in target ? members(target.room, slot, {}) : { items: [target.person] },
  ]);
  const insiders = new Set(inside.items.map(({ id }) => id));
  const outsiders = readers.items.filter(({ id }) => !insiders.has(id));
  const { userCache } = workspace;
  // Beyond one page, the warning may also count bots and deactivated accounts, or miss guests.
  await userCache.require(outsiders.slice(0, LIST_PAGE).map(({ id }) => id));
  return outsiders.filter(({ id }) => {
    const person = userCache.byId.peek().get(id);
    if (isOpenToAll(workspace, source)) return person?.active && person.role === "guest";
    return person === undefined || (person.active && person.role !== "bot");
  });
}
