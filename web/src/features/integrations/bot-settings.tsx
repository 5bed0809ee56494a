// The form for what a bot receives: its slash commands, shortcuts, Home tab and events.

import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";

import { COMMANDS_MAX, checkCommands, DESCRIPTION_CHARS_MAX } from "./bot-commands.ts";
import { BotShortcuts, checkShortcuts } from "./bot-shortcuts.tsx";
import { refreshApps } from "../apps/app-list.ts";
import type { BotEntry, BotEventKind, CommandEntry, ShortcutEntry } from "../../generated/api.ts";
import { configureBot } from "../../core/http/administration.ts";
import { botWords } from "./texts/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { known_commands } from "../slash-commands/integration-commands.ts";
import { announce } from "../../ui/announcer.tsx";
import { IconButton, SubmitButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { CheckField, TextAreaField } from "../../ui/labelled-controls.tsx";
import { tell } from "../../ui/toast.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useUnsaved } from "../../ui/unsaved.ts";
import { useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

const KINDS: readonly BotEventKind[] = ["message", "mention", "reaction", "member"];

interface Row extends CommandEntry {
  key: number;
}

export function BotSettings({ bot, close }: { bot: BotEntry; close(): void }) {
  const workspace = useWorkspace();
  const text = botWords.value;
  const { account } = allWords.value.people;
  const rows = useSignal<readonly Row[]>(
    (bot.commands ?? []).map((command, key) => ({ ...command, key, name: `/${command.name}` })),
  );
  const nextKey = useRef(rows.value.length);
  const shortcutRows = useSignal<readonly ShortcutEntry[]>(bot.shortcuts ?? []);
  const home = useSignal(bot.home === true);
  const without = useSignal<readonly BotEventKind[]>(bot.without_events ?? []);
  const subscribed = useSignal((bot.subscriptions ?? []).join(", "));
  /** Mistakes are not shown while a name is typed for the first time. */
  const wasSubmitted = useSignal(false);
  const { form, saved } = useUnsaved();
  const { busy, failure, send } = useRequest({
    bad_request: text.rejected,
    name_taken: text.taken,
    not_found: text.gone,
  });
  const { commands, mistakes } = checkCommands(rows.value);
  const { shortcuts, errors } = checkShortcuts(shortcutRows.value);

  /** After the next render, which may add the element. */
  const focus = (selector: string) =>
    setTimeout(() => form.current?.querySelector<HTMLElement>(selector)?.focus());
  const add = () => {
    rows.value = [...rows.value, { key: nextKey.current++, name: "", description: "" }];
    focus(".bot-command:last-of-type input");
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    wasSubmitted.value = true;
    const mistake = mistakes.find((one) => one !== undefined);
    const error = mistake
      ? text.mistakes[mistake]
      : errors.flatMap((row) => row.name ?? row.callback ?? [])[0];
    if (error !== undefined) {
      announce(error);
      focus('[aria-invalid="true"]');
      return;
    }
    const settings = { commands, shortcuts, home: home.value, without_events: [...without.value] };
    const subscriptions = subscribed.value.split(/[\s,]+/).filter((name) => name !== "");
    void send(
      () => configureBot(bot.id, { ...settings, subscriptions, clear_reports: false }),
      () => {
        // The admin will try the new commands at once.
        known_commands.value = undefined;
        void refreshApps(workspace, 0);
        saved();
        tell(account.saved);
        close();
      },
    );
  };
  return (
    <form ref={form} class="bot-settings" aria-label={text.settingsOf(bot.name)} noValidate onSubmit={submit}>
      <fieldset>
        <legend>{text.commands}</legend>
        <p class="hint">{text.commandsHint}</p>
        {rows.value.map((row, index) => {
          const mistake = wasSubmitted.value ? mistakes[index] : undefined;
          return (
            <CommandRow
              key={row.key}
              row={row}
              failure={mistake && text.mistakes[mistake]}
              change={(changed) => {
                rows.value = rows.value.map((one) => (one.key === row.key ? { ...one, ...changed } : one));
              }}
              remove={() => {
                rows.value = rows.value.filter(({ key }) => key !== row.key);
                focus('[data-testid="bot-command-add"]');
              }}
            />
          );
        })}
        {rows.value.length < COMMANDS_MAX && (
          <button type="button" class="button button-small" data-testid="bot-command-add" onClick={add}>
            {text.add}
          </button>
        )}
      </fieldset>
      <BotShortcuts rows={shortcutRows} errors={wasSubmitted.value ? errors : []} focus={focus} />
      <fieldset>
        <legend>{text.home.title}</legend>
        <CheckField
          label={text.home.show}
          hint={text.home.hint}
          testid="bot-home"
          isChecked={home.value}
          change={(isChecked) => {
            home.value = isChecked;
          }}
        />
      </fieldset>
      <fieldset>
        <legend>{text.events}</legend>
        {KINDS.map((kind) => (
          <CheckField
            key={kind}
            label={text.kinds[kind]}
            testid={`bot-event-${kind}`}
            isChecked={!without.value.includes(kind)}
            change={(isChecked) => {
              const others = without.value.filter((one) => one !== kind);
              without.value = isChecked ? others : [...others, kind];
            }}
          />
        ))}
        <TextAreaField
          label={text.subscriptions}
          hint={text.subscriptionsHint}
          testid="bot-subscriptions"
          rows={2}
          value={subscribed.value}
          onInput={({ currentTarget }) => {
            subscribed.value = currentTarget.value;
          }}
        />
      </fieldset>
      <Failure of={failure} />
      <div class="dialog-actions">
        <button type="button" class="button" onClick={close}>
          {allWords.value.cancel}
        </button>
        <SubmitButton class="button-primary" testid="bot-save" isBusy={busy.value}>
          {account.save}
        </SubmitButton>
      </div>
    </form>
  );
}

interface CommandRowProps {
  row: Row;
  failure: string | undefined;
  change(changed: Partial<CommandEntry>): void;
  remove(): void;
}

function CommandRow({ row, failure, change, remove }: CommandRowProps) {
  const { command, description } = allWords.value.programs;
  return (
    <div class="bot-command">
      <div>
        <Field
          label={command}
          testid="bot-command-name"
          placeholder="/deploy"
          autocapitalize="off"
          spellcheck={false}
          value={row.name}
          failure={failure}
          onInput={({ currentTarget }) => change({ name: currentTarget.value })}
        />
      </div>
      <div>
        <Field
          label={description}
          testid="bot-command-description"
          maxLength={DESCRIPTION_CHARS_MAX}
          value={row.description}
          onInput={({ currentTarget }) => change({ description: currentTarget.value })}
        >
          <IconButton label={botWords.value.remove(row.name)} testid="bot-command-remove" onClick={remove}>
            <CloseIcon />
          </IconButton>
        </Field>
      </div>
      <CheckField
        label={botWords.value.shouldEscape}
        testid="bot-command-escape"
        isChecked={row.should_escape === true}
        change={(should_escape) => change({ should_escape })}
      />
    </div>
  );
}
