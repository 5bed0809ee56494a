// Programs that the chat calls, for admins: for a slash command, or for the messages of a room.

import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";

import type { CreateOutgoingHook, OutgoingHookEntry } from "../../generated/api.ts";
import { createOutgoingHook, outgoingHooks } from "../../core/http/integrations.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { newCid } from "../../core/store/session.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { withAsciiSeparators } from "../../core/text/separators.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { entered, Field } from "../../ui/field.tsx";
import { Failure } from "../../ui/failure.tsx";
import { Secret } from "../../ui/secret.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import { HookRow } from "./hook-row.tsx";
import { RoomField } from "../../ui/room-field.tsx";

type Trigger = "command" | "room";

export function OutgoingHooks() {
  const text = allWords.value.programs;
  const created = useSignal<{ id: number; name: string; secret: string } | undefined>(undefined);
  const trigger = useSignal<Trigger | undefined>(undefined);
  const { found, failure, reload } = useLoaded(outgoingHooks);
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
          testid="outgoing-secret"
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
          trigger={trigger.value}
          onCreated={(id, name, secret) => {
            created.value = { id, name, secret };
            trigger.value = undefined;
            reload();
          }}
        />
      )}
      <Failure of={failure} />
      <ul class="accounts-list" data-testid="outgoing-hooks">
        {found.value?.map((hook) => (
          <HookRow
            key={hook.id}
            hook={hook}
            note={describe(hook)}
            onDeleted={() => {
              if (created.value?.id === hook.id) created.value = undefined;
              reload();
            }}
          />
        ))}
      </ul>
    </section>
  );
}

function describe({ command, room_name, words: triggers, url, created_by }: OutgoingHookEntry): string {
  const place = allWords.value.hooks.inRoom({ room: room_name, by: created_by });
  return [command === undefined ? place : `/${command}`, triggers.join(" "), url]
    .filter((part) => part !== "")
    .join(" · ");
}

interface NewOutgoingHookProps {
  trigger: Trigger;
  onCreated(id: number, name: string, secret: string): void;
}

function NewOutgoingHook({ trigger, onCreated }: NewOutgoingHookProps) {
  const text = allWords.value.programs;
  const form = useRef<HTMLFormElement>(null);
  const missingField = useSignal<string | undefined>(undefined);
  const is_command = trigger === "command";
  const { busy, failure, send, refuse } = useRequest({
    bad_request: text.refused,
  });
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const typed = (name: string) => entered(event, name);
    const [name, url, command] = [typed("name"), typed("url"), typed("command")];
    const missing = [is_command && command === "" && "command", url === "" && "url", name === "" && "name"];
    const first = missing.find((one) => one !== false);
    missingField.value = first;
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
      words: withAsciiSeparators(typed("words")).split(/[\s,]+/).filter((word) => word !== ""),
      ...(is_command ? { command } : { room: Number(typed("room")) }),
    };
    void send(
      () => createOutgoingHook(body),
      (id) => onCreated(id, name, secret),
    );
  };
  const field = (name: string, label: string, example?: string) => (
    <Field
      label={label}
      testid={`outgoing-${name}`}
      name={name}
      autocapitalize="off"
      spellcheck={false}
      inputMode={name === "url" ? "url" : undefined}
      placeholder={example}
      failure={missingField.value === name ? failure.value : undefined}
    />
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
          <RoomField testid="outgoing-room" />
          {field("words", text.words, "build deploy")}
        </>
      )}
      {field("url", text.url, "https://deploy.example.org/chat")}
      {field("name", text.name)}
      {field("secret", text.secret)}
      {missingField.value === undefined && <Failure of={failure} />}
      <div class="dialog-actions">
        <SubmitButton class="button-primary" testid="outgoing-create" isBusy={busy.value}>
          {text.kinds[trigger]}
        </SubmitButton>
      </div>
    </form>
  );
}
