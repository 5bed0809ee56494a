// The rows of the list "Later", each with its actions.

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";

import type { MessageReference, ScheduledMessage, WaitingReminder } from "../../generated/api.ts";
import { changeScheduled, deleteScheduled, moveReminder, sendScheduled } from "./http.ts";
import { deleteReminder } from "./reminders-http.ts";
import { laterWords } from "./texts/words.ts";
import { threadWords } from "../../core/i18n/threads/words.ts";
import { newCid } from "../../core/store/session.ts";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { MessageFiles } from "../files/message-files.tsx";
import { Body } from "../message-body/message-body.tsx";
import { choiceName, fullTime } from "../time/time-names.ts";
import { TimeDialog } from "../time/time-picker.tsx";
import { partnerZone } from "../../ui/local-time.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ClockIcon } from "./icons.tsx";
import { MessageLink } from "./message-link.tsx";
import { change, failureText, reminderText, save } from "./requests.ts";
import { useMessage } from "./use-message.ts";
import { isoDate } from "../../ui/dates.ts";

export function SavedRow({ of }: { of: MessageReference }) {
  const workspace = useWorkspace();
  const done = () => save(workspace, of.room, of.seq, false);
  return (
    <Row actions={<Action name="done" run={done} />}>
      <MessageLink found={useMessage(of)} />
    </Row>
  );
}

export function ReminderRow({ reminder: { id, at_ms, text, about } }: { reminder: WaitingReminder }) {
  const workspace = useWorkspace();
  const done = () =>
    change(workspace, "reminders", () => deleteReminder(id).then(() => laterWords.value.reminderDone));
  return (
    <Row
      actions={
        <>
          <ChangeTime atMs={at_ms} move={(atMs) => moveReminder(id, { cid: newCid(), at_ms: atMs })} />
          <Action name="done" run={done} />
        </>
      }
    >
      <When atMs={at_ms} />
      {about === undefined ? <Body text={text} /> : <About of={about} note={text} />}
    </Row>
  );
}

function About({ of, note }: { of: MessageReference; note: string }) {
  const workspace = useWorkspace();
  const found = useMessage(of);
  const isRedundant = typeof found !== "string" && note === reminderText(workspace, of.room, found.event);
  return (
    <>
      {note !== "" && !isRedundant && <Body text={note} />}
      <MessageLink found={found} />
    </>
  );
}

export function ScheduledRow({ message, edit }: { message: ScheduledMessage; edit(): void }) {
  const workspace = useWorkspace();
  const { id, at_ms, failed } = message;
  const text = laterWords.value;
  const room = workspace.room(message.room);
  const to = message.reply_to === undefined ? text.to : text.inThread;
  const send = () => change(workspace, "scheduled", () => sendScheduled(id, newCid()).then(() => text.sent));
  const remove = () => change(workspace, "scheduled", () => deleteScheduled(id).then(() => text.deleted));
  return (
    <Row
      actions={
        <>
          <Action name="edit" run={edit} />
          <ChangeTime
            atMs={at_ms}
            zone={room && partnerZone(workspace, room)}
            move={(atMs) => changeScheduled(id, { cid: newCid(), at_ms: atMs })}
          />
          <Action name="sendNow" run={send} />
          <ConfirmButton
            action={text.delete}
            testid="later-delete"
            title={text.deleteTitle}
            warning={text.deleteWarning}
            run={() => void remove()}
          />
        </>
      }
    >
      <When atMs={at_ms}>
        <b dir="auto">{room === undefined ? text.lostRoom : to(workspace.titleOf(room))}</b>
      </When>
      <Body text={message.body} />
      {!!message.files?.length && <MessageFiles files={message.files} />}
      {message.also_in_room === true && room !== undefined && (
        <p class="hint">
          {room.kind === "direct"
            ? threadWords.value.alsoSendDirect
            : threadWords.value.alsoSend(workspace.titleOf(room))}
        </p>
      )}
      {failed !== undefined && <p class="hint hint-error">{failureText(failed)}</p>}
    </Row>
  );
}

function Row({ actions, children }: { actions: ComponentChildren; children: ComponentChildren }) {
  const row = useRef<HTMLLIElement>(null);
  const id = useId();
  // A row that goes hands the focus to its neighbour, so that the keyboard keeps its place.
  useLayoutEffect(() => {
    const element = row.current;
    return () => {
      if (element?.contains(document.activeElement) !== true) return;
      const next = element.nextElementSibling ?? element.previousElementSibling ?? element.closest(".list");
      // A dialog of the row keeps the focus until it is gone.
      queueMicrotask(() => (next as HTMLElement | null)?.focus());
    };
  }, []);
  return (
    <li ref={row} class="later-row" data-testid="later-row" tabIndex={-1}>
      <div id={id}>{children}</div>
      <fieldset class="later-actions" aria-labelledby={id}>
        {actions}
      </fieldset>
    </li>
  );
}

function When({ atMs, children }: { atMs: number; children?: ComponentChildren }) {
  return (
    <p class="later-when">
      {children}
      <time dateTime={isoDate(atMs)}>
        <ClockIcon />
        {choiceName(atMs)}
      </time>
    </p>
  );
}

interface ActionProps {
  name: "done" | "edit" | "changeTime" | "sendNow";
  run(): Promise<void> | void;
}

function Action({ name, run }: ActionProps) {
  const isBusy = useSignal(false);
  const click = async ({ detail }: MouseEvent) => {
    // The second click of a double click may hit the next row, which has moved up by then.
    if (isBusy.value || detail > 1) return;
    isBusy.value = true;
    await run();
    isBusy.value = false;
  };
  return (
    <button
      type="button"
      class="button button-small"
      data-testid={`later-${name}`}
      aria-disabled={isBusy.value}
      onClick={(event) => void click(event)}
    >
      {laterWords.value[name]}
    </button>
  );
}

interface ChangeTimeProps {
  atMs: number;
  zone?: string | undefined;
  move(atMs: number): Promise<void>;
}

function ChangeTime({ atMs, zone, move }: ChangeTimeProps) {
  const workspace = useWorkspace();
  const isOpen = useSignal(false);
  const text = laterWords.value;
  const close = () => {
    isOpen.value = false;
  };
  const choose = (chosenMs: number) => {
    close();
    void change(workspace, "scheduled", () =>
      move(chosenMs).then(() => text.timeChanged(fullTime(chosenMs))),
    );
  };
  return (
    <>
      <Action
        name="changeTime"
        run={() => {
          isOpen.value = true;
        }}
      />
      {isOpen.value && (
        <TimeDialog
          title={text.changeTime}
          confirm={text.changeTime}
          startMs={atMs}
          zone={zone}
          choose={choose}
          close={close}
        />
      )}
    </>
  );
}
