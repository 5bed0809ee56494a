// Programs that the chat calls, for admins: for a slash command, or for the messages of a room.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import type { CreateOutgoingHook, OutgoingHookEntry } from "../../../generated/http.ts";
import { createOutgoingHook, outgoingHooks } from "../../../http/programs.ts";
import { words } from "../../../i18n/language.ts";
import { makeSecret, newCid } from "../../../store/session.ts";
import type { RoomId } from "../../../sync/event.ts";
import { useWorkspace } from "../../use-workspace.ts";
import { Failure } from "../failure.tsx";
import { Secret } from "../secret.tsx";
import { useRequest } from "../use-request.ts";
import { DeleteHook } from "./delete-hook.tsx";

interface OutgoingHooksProps {
  open_id: RoomId | undefined;
}

type Trigger = "command" | "room";

export function OutgoingHooks({ open_id }: OutgoingHooksProps) {
  const text = words.value.programs;
  const found = useSignal<readonly OutgoingHookEntry[]>([]);
  const created = useSignal<{ name: string; secret: string } | undefined>(undefined);
  const trigger = useSignal<Trigger | undefined>(undefined);
  const { failure, send } = useRequest();
  const load = () =>
    send(outgoingHooks, (all) => {
      found.value = all;
    });
  useEffect(() => void load(), []);
  const open = (kind: Trigger) => (
    <button
      type="button"
      class="button"
      data-testid={`new-outgoing-${kind}`}
      aria-expanded={trigger.value === kind}
      onClick={() => {
        trigger.value = trigger.value === kind ? undefined : kind;
      }}
    >
      {text.kinds[kind]}
    </button>
  );
  return (
    <section class="dialog-part">
      <h3>{text.title}</h3>
      <p class="hint">{text.lead}</p>
      {created.value !== undefined && (
        <Secret
          id="outgoing-secret"
          label={text.done(created.value.name)}
          value={created.value.secret}
          hint={text.secretHint}
        />
      )}
      <div class="accounts-actions">
        {open("command")}
        {open("room")}
      </div>
      {trigger.value !== undefined && (
        <NewOutgoingHook
          key={trigger.value}
          open_id={open_id}
          trigger={trigger.value}
          onCreated={(name, secret) => {
            created.value = { name, secret };
            trigger.value = undefined;
            void load();
          }}
        />
      )}
      <Failure of={failure} />
      <ul class="accounts-list" data-testid="outgoing-hooks">
        {found.value.map((hook) => (
          <li key={hook.id} data-hook={hook.name}>
            <span class="people-name">
              {hook.name} <span class="hint">{describe(hook)}</span>
              {hook.suspended === true && (
                <span class="hint hint-error hook-state">{words.value.hooks.suspended}</span>
              )}
            </span>
            <DeleteHook hook={hook} reload={() => void load()} />
          </li>
        ))}
      </ul>
    </section>
  );
}

function describe({ command, room_name, words: triggers, url, created_by }: OutgoingHookEntry): string {
  const place = words.value.hooks.inRoom(room_name, created_by);
  return [command === undefined ? place : `/${command}`, triggers.join(" "), url]
    .filter((part) => part !== "")
    .join(" · ");
}

interface NewOutgoingHookProps extends OutgoingHooksProps {
  trigger: Trigger;
  onCreated(name: string, secret: string): void;
}

function NewOutgoingHook({ open_id, trigger, onCreated }: NewOutgoingHookProps) {
  const workspace = useWorkspace();
  const text = words.value.programs;
  const form = useRef<HTMLFormElement>(null);
  const is_command = trigger === "command";
  const { busy, failure, send, refuse } = useRequest({
    bad_request: text.refused,
  });
  const rooms = workspace.rooms.value.filter(
    ({ kind, is_system, archived }) => kind !== "direct" && !is_system && !archived,
  );
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const typed = (name: string) => String(new FormData(form.current ?? undefined).get(name) ?? "").trim();
    const [name, url, command] = [typed("name"), typed("url"), typed("command")];
    const missing = [is_command && command === "" && "command", url === "" && "url", name === "" && "name"];
    const first = missing.find((one) => one !== false);
    if (first !== undefined) {
      refuse(text.missing);
      form.current?.querySelector<HTMLInputElement>(`[name="${first}"]`)?.focus();
      return;
    }
    const secret = typed("secret") || makeSecret();
    const body: CreateOutgoingHook = {
      cid: newCid(),
      name,
      url,
      secret,
      description: typed("description"),
      words: typed("words").split(/[\s,]+/).filter((word) => word !== ""),
      ...(is_command ? { command } : { room: Number(typed("room")) }),
    };
    void send(
      () => createOutgoingHook(body),
      () => onCreated(name, secret),
    );
  };
  const field = (name: string, label: string, example?: string) => (
    <>
      <label for={`outgoing-${name}`}>{label}</label>
      <input
        id={`outgoing-${name}`}
        name={name}
        class="field"
        data-testid={`outgoing-${name}`}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        inputMode={name === "url" ? "url" : undefined}
        placeholder={example}
        aria-describedby="outgoing-failure"
      />
    </>
  );
  return (
    <form ref={form} class="dialog-part" noValidate onSubmit={submit}>
      {is_command ? (
        <>
          {field("command", text.command, "/deploy")}
          {field("description", text.description)}
        </>
      ) : (
        <>
          <label for="outgoing-room">{words.value.hooks.room}</label>
          <select id="outgoing-room" name="room" class="field" data-testid="outgoing-room">
            {rooms.map(({ id, name }) => (
              <option key={id} value={id} selected={id === open_id}>
                {name}
              </option>
            ))}
          </select>
          {field("words", text.words, "build deploy")}
        </>
      )}
      {field("url", text.url, "https://deploy.example.org/chat")}
      {field("name", text.name)}
      {field("secret", text.secret)}
      <Failure of={failure} id="outgoing-failure" />
      <div class="dialog-actions">
        <button
          type="submit"
          class="button button-primary"
          data-testid="outgoing-create"
          aria-disabled={busy.value}
        >
          {text.kinds[trigger]}
        </button>
      </div>
    </form>
  );
}
