// Incoming webhooks: the URLs at which integrations post into a room.

import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";

import type { RoomId } from "../../generated/api.ts";
import { allowToPost, createHook, hooks } from "./hooks-http.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { newCid } from "../../core/store/session.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { entered, Field } from "../../ui/field.tsx";
import { Failure } from "../../ui/failure.tsx";
import { Secret } from "../../ui/secret.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import { HookRow } from "./hook-row.tsx";
import { OutgoingHooks } from "./outgoing-hooks.tsx";
import { RoomField } from "../../ui/room-field.tsx";

interface Created {
  id: number;
  name: string;
  address: string;
}

export function Hooks() {
  return (
    <>
      <IncomingHooks />
      <OutgoingHooks />
    </>
  );
}

/** For admins, or with `room` for the managers of that room. */
export function IncomingHooks({ room }: { room?: RoomId }) {
  const text = allWords.value.hooks;
  const created = useSignal<Created | undefined>(undefined);
  const { found, failure, reload } = useLoaded(() => hooks(room));
  return (
    <>
      <p class="hint">{text.lead}</p>
      {created.value !== undefined && (
        <Secret
          testid="hook-address"
          label={text.done(created.value.name)}
          value={created.value.address}
          hint={`${text.secret} ${text.markdown}`}
        />
      )}
      <NewHook
        room={room}
        onCreated={(hook) => {
          created.value = hook;
          reload();
        }}
      />
      <Failure of={failure} />
      <ul class="accounts-list" data-testid="hooks">
        {found.value?.map((hook) => (
          <HookRow
            key={hook.id}
            hook={hook}
            note={text.inRoom({ room: hook.room_name, by: hook.created_by })}
            onDeleted={() => {
              if (created.value?.id === hook.id) created.value = undefined;
              reload();
            }}
          />
        ))}
      </ul>
    </>
  );
}

function NewHook({ room, onCreated }: { room: RoomId | undefined; onCreated(hook: Created): void }) {
  const { hooks: text, signUp } = allWords.value;
  const field = useRef<HTMLInputElement>(null);
  const { busy, failure, send, refuse } = useRequest({
    bad_request: signUp.refused,
    manager_webhooks_off: text.onlyAdmins,
    too_many_own_webhooks: text.tooMany,
  });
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
      room: room ?? Number(entered(event, "room")),
      calls_room: entered(event, "calls_room") !== "",
    };
    void send(
      async () => {
        const id = await createHook(body);
        // The webhook exists now, so its URL must be shown even if this fails.
        await allowToPost(id, body.room).catch(() => refuse(text.notAllowed));
        return id;
      },
      (id) => {
        if (field.current !== null) field.current.value = "";
        onCreated({ id, name, address: new URL(`hooks/${secret}`, document.baseURI).href });
      },
    );
  };
  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <Field
        label={text.name}
        testid="hook-name"
        field={field}
        data-autofocus
        placeholder={text.example}
        failure={failure.value}
      />
      {room === undefined && <RoomField testid="hook-room" />}
      <label class="check">
        <input name="calls_room" type="checkbox" data-testid="hook-calls-room" />
        {text.notifiesRoom}
      </label>
      <div class="dialog-actions">
        <SubmitButton class="button-primary" testid="hook-create" isBusy={busy.value}>
          {text.create}
        </SubmitButton>
      </div>
    </form>
  );
}
