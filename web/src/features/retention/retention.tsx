// How long the team and its rooms keep their messages.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useRef } from "preact/hooks";

import * as api from "../../core/http/api.ts";
import { type RetentionRule, retention } from "./http.ts";
import { language } from "../../core/i18n/language.ts";
import { retentionWords } from "./texts/words.ts";
import { dueIn } from "./retention-rule.ts";
import { entered, SelectField } from "../../ui/field.tsx";
import "../../ui/styles/data-pages.css";
import "./retention.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Failure } from "../../ui/failure.tsx";
import { useLoaded } from "../../ui/use-request.ts";
import { RuleDialog, titleOf } from "./retention-dialog.tsx";

interface Subject {
  title: string;
  rule: RetentionRule;
}

export function Retention(): VNode {
  const workspace = useWorkspace();
  const text = retentionWords.value.retention;
  const { found, failure, reload } = useLoaded(retention);
  const rooms = useLoaded(api.rooms);
  const edited = useSignal<Subject | undefined>(undefined);
  const list = useRef<HTMLUListElement>(null);
  const rules = found.value;
  if (rules === undefined) return <Failure of={failure} />;

  const isOwner = workspace.me.value.role === "owner";
  const { compare } = new Intl.Collator(language.value);
  const byTitle = (a: Subject, b: Subject): number => compare(a.title, b.title);
  const team: Subject = { title: text.team, rule: { room: undefined, days: rules.days } };
  const withRule = rules.rooms
    .filter((room) => room.days > 0)
    .map((room) => ({ title: titleOf(workspace, room), rule: { room: room.id, days: room.days } }));
  const others = (rooms.found.value ?? [])
    .filter(({ id }) => !withRule.some(({ rule }) => rule.room === id) && !workspace.room(id)?.is_system)
    .map((room) => ({ title: titleOf(workspace, room), rule: { room: room.id, days: 0 } }))
    .sort(byTitle);
  const due = dueIn(rules, undefined).total;
  const add = (event: SubmitEvent): void => {
    event.preventDefault();
    edited.value = others.find(({ rule }) => rule.room === Number(entered(event, "room")));
  };
  const close = (): void => {
    edited.value = undefined;
  };
  return (
    <div class="data-page">
      <p class="hint">{text.lead}</p>
      {!isOwner && <p class="hint">{text.onlyOwners}</p>}
      <Failure of={failure} />
      <ul ref={list} class="browse-list data-result" data-testid="retention-rules" tabIndex={-1}>
        {[team, ...withRule.sort(byTitle)].map((subject) => (
          <li key={subject.rule.room ?? "team"} data-subject={subject.title}>
            <span class="browse-name">
              <bdi>{subject.title}</bdi>{" "}
              <span class="browse-members">
                {subject.rule.days > 0 ? text.after(subject.rule.days) : text.forEver}
              </span>
            </span>
            {isOwner && (
              <button
                type="button"
                class="button button-small"
                data-testid="retention-change"
                aria-label={`${text.change}, ${subject.title}`}
                onClick={() => {
                  edited.value = subject;
                }}
              >
                {text.change}
              </button>
            )}
          </li>
        ))}
      </ul>
      {due > 0 && (
        <p class="hint" data-testid="retention-waiting">
          {text.waiting(due)}
        </p>
      )}
      <Failure of={rooms.failure} />
      {isOwner && others.length > 0 && (
        <form class="retention-add" onSubmit={add}>
          <SelectField
            label={text.room}
            testid="retention-room"
            name="room"
            options={others.map(({ title, rule }) => [rule.room, title])}
          />
          <button type="submit" class="button" data-testid="retention-add">
            {text.add}
          </button>
        </form>
      )}
      {edited.value !== undefined && (
        <RuleDialog
          {...edited.value}
          close={close}
          saved={() => {
            close();
            reload();
            // The button that has opened the dialog may disappear with its rule.
            requestAnimationFrame(() => list.current?.focus());
          }}
        />
      )}
    </div>
  );
}
