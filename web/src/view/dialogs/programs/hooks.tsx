// Webhooks, for owners and admins: addresses at which programs post into a room.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import type { HookEntry } from "../../../generated/http.ts";
import { createHook, hooks } from "../../../http/hooks.ts";
import { words } from "../../../i18n/language.ts";
import { makeSecret, newCid } from "../../../store/session.ts";
import type { RoomId } from "../../../sync/event.ts";
import { useWorkspace } from "../../use-workspace.ts";
import { Failure } from "../failure.tsx";
import { Secret } from "../secret.tsx";
import { useRequest } from "../use-request.ts";
import { DeleteHook } from "./delete-hook.tsx";
import { OutgoingHooks } from "./outgoing-hooks.tsx";

interface HooksProps {
  open_id: RoomId | undefined;
}

interface Created {
  name: string;
  address: string;
}

export function Hooks({ open_id }: HooksProps) {
  const text = words.value.hooks;
  const found = useSignal<readonly HookEntry[]>([]);
  const created = useSignal<Created | undefined>(undefined);
  const { failure, send } = useRequest();
  const load = () =>
    send(hooks, (all) => {
      found.value = all;
    });
  useEffect(() => void load(), []);
  return (
    <>
      <p class="hint">{text.lead}</p>
      {created.value !== undefined && (
        <Secret
          id="hook-address"
          label={text.done(created.value.name)}
          value={created.value.address}
          hint={`${text.secret} ${text.markdown}`}
        />
      )}
      <NewHook
        open_id={open_id}
        onCreated={(hook) => {
          created.value = hook;
          void load();
        }}
      />
      <Failure of={failure} />
      <ul class="accounts-list" data-testid="hooks">
        {found.value.map((hook) => (
          <Entry key={hook.id} hook={hook} reload={() => void load()} />
        ))}
      </ul>
      <OutgoingHooks open_id={open_id} />
    </>
  );
}

interface NewHookProps {
  open_id: RoomId | undefined;
  onCreated(hook: Created): void;
}

function NewHook({ open_id, onCreated }: NewHookProps) {
  const workspace = useWorkspace();
  const { hooks: text, signUp } = words.value;
  const field = useRef<HTMLInputElement>(null);
  const room = useRef<HTMLSelectElement>(null);
  const calls_room = useRef<HTMLInputElement>(null);
  const { busy, failure, send, refuse } = useRequest({ bad_request: signUp.refused });
  const rooms = workspace.rooms.value.filter(
    ({ kind, is_system, archived }) => kind !== "direct" && !is_system && !archived,
  );
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const name = (field.current?.value ?? "").trim();
    if (name === "") {
      refuse(signUp.missing);
      field.current?.focus();
      return;
    }
    const secret = makeSecret();
    const body = {
      cid: newCid(),
      name,
      secret,
      room: Number(room.current?.value),
      calls_room: calls_room.current?.checked === true,
    };
    void send(
      () => createHook(body),
      () => {
        if (field.current !== null) field.current.value = "";
        onCreated({ name, address: new URL(`hooks/${secret}`, document.baseURI).href });
      },
    );
  };
  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <label for="hook-name">{text.name}</label>
      <input
        id="hook-name"
        ref={field}
        class="field"
        data-testid="hook-name"
        data-autofocus
        autocomplete="off"
        placeholder={text.example}
        aria-invalid={failure.value !== undefined}
        aria-describedby="hook-name-failure"
      />
      <Failure of={failure} id="hook-name-failure" />
      <label for="hook-room">{text.room}</label>
      <select id="hook-room" ref={room} class="field" data-testid="hook-room">
        {rooms.map(({ id, name }) => (
          <option key={id} value={id} selected={id === open_id}>
            {name}
          </option>
        ))}
      </select>
      <label class="check">
        <input ref={calls_room} type="checkbox" data-testid="hook-calls-room" />
        {text.callsRoom}
      </label>
      <div class="dialog-actions">
        <button
          type="submit"
          class="button button-primary"
          data-testid="hook-create"
          aria-disabled={busy.value}
        >
          {text.create}
        </button>
      </div>
    </form>
  );
}

function Entry({ hook, reload }: { hook: HookEntry; reload(): void }) {
  const text = words.value.hooks;
  return (
    <li data-hook={hook.name}>
      <span class="people-name">
        {hook.name} <span class="hint">{text.inRoom(hook.room_name, hook.created_by)}</span>
        {hook.suspended === true && <span class="hint hint-error hook-state">{text.suspended}</span>}
      </span>
      <DeleteHook hook={hook} reload={reload} />
    </li>
  );
}
