// Who changed what, and from where. The server filters, so that nothing is missing.

import { useSignal } from "@preact/signals";
import { Fragment } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

import { deviceZoneName } from "../time/zone-names.ts";
import type { AuditAction, AuditEntry, PersonEntry } from "../../generated/api.ts";
import { type AuditFilter, auditFile, auditLog } from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { dayName, dayOf, exactDate, isoDate, timeOfDay } from "../../ui/dates.ts";
import { CloseIcon } from "../../ui/icons.tsx";
import { Pages } from "../../ui/pages.tsx";
import { describePermissions } from "../integrations/bot-permissions.tsx";
import { ChoosePerson } from "../people/people.tsx";
import { memberChangesOf, sentenceOf } from "./audit-sentence.ts";

export function AuditLog() {
  const text = administration.value.audit;
  const action = useSignal<AuditAction | undefined>(undefined);
  const person = useSignal<PersonEntry | undefined>(undefined);
  const filter: AuditFilter = { action: action.value, person: person.value?.id };
  return (
    <>
      <div class="administration-filters">
        <select
          class="field"
          data-testid="audit-action"
          aria-label={text.kind}
          onChange={(event) => {
            const { value } = event.currentTarget;
            action.value = value === "" ? undefined : (value as AuditAction);
          }}
        >
          <option value="">{text.everything}</option>
          {Object.entries(text.actions).map(([name, label]) => (
            <option key={name} value={name}>
              {label}
            </option>
          ))}
        </select>
        <PersonFilter
          person={person.value}
          choose={(chosen) => {
            person.value = chosen;
          }}
        />
      </div>
      <p class="audit-notes">
        <span>{text.zone(deviceZoneName())}</span>
        <a data-testid="audit-download" href={auditFile(filter)} download>
          {text.download}
        </a>
      </p>
      <div class="audit-log" data-testid="audit-log">
        <Pages<AuditEntry, string>
          key={JSON.stringify(filter)}
          load={async (before) => {
            const { entries, next } = await auditLog(filter, before);
            return { items: entries, next };
          }}
          empty={text.none}
          end={text.end}
          row={(entry, before) => (
            <Fragment key={entry.id}>
              {(before === undefined || dayOf(before.ts) !== dayOf(entry.ts)) && (
                <li class="audit-day">
                  <h4>{dayName(entry.ts)}</h4>
                </li>
              )}
              <Entry entry={entry} />
            </Fragment>
          )}
        />
      </div>
    </>
  );
}

function Entry({ entry }: { entry: AuditEntry }) {
  return (
    <li data-testid="audit-entry" data-action={entry.action}>
      <span>{sentenceOf(entry)}</span>
      <span class="hint">
        {entry.address !== undefined && `${entry.address} · `}
        <time dateTime={isoDate(entry.ts)} title={exactDate(entry.ts)}>
          {timeOfDay(entry.ts)}
        </time>
        {" · "}
        {administration.value.audit.id(entry.id)}
      </span>
      {entry.action.startsWith("exported_") && entry.detail && (
        <span class="hint audit-reason">{administration.value.audit.manifest(entry.detail)}</span>
      )}
      {entry.action === "bot_permissions_changed" && (
        <span class="hint audit-reason">{describePermissions(entry.detail?.split(" "))}</span>
      )}
      {entry.action === "messages_selected" && entry.detail && (
        <span class="hint audit-reason">{entry.detail}</span>
      )}
      {entry.action === "bot_urls_changed" && entry.detail && (
        <span class="hint audit-reason">{entry.detail.replaceAll(" ", ", ")}</span>
      )}
      {memberChangesOf(entry).map((line) => (
        <span key={line} class="hint audit-reason">
          {line}
        </span>
      ))}
      {entry.reason !== undefined && (
        <span class="hint audit-reason" lang="en">
          {entry.reason}
        </span>
      )}
    </li>
  );
}

interface PersonFilterProps {
  person: PersonEntry | undefined;
  choose(person: PersonEntry | undefined): void;
}

function PersonFilter({ person, choose }: PersonFilterProps) {
  const text = administration.value.audit;
  const is_choosing = useSignal(false);
  const button = useRef<HTMLButtonElement>(null);
  const finish = (chosen: PersonEntry | undefined) => {
    is_choosing.value = false;
    choose(chosen);
  };
  useLayoutEffect(() => {
    // The control that had the focus has disappeared.
    if (document.activeElement === document.body) button.current?.focus();
  }, [is_choosing.value, person]);
  return (
    <>
      <div class="audit-person">
        <button
          ref={button}
          type="button"
          class="button"
          data-testid="audit-person"
          aria-expanded={is_choosing.value}
          onClick={() => {
            is_choosing.value = !is_choosing.value;
          }}
        >
          {person?.name ?? text.choose}
        </button>
        {person !== undefined && (
          <button
            type="button"
            class="button-icon"
            data-testid="audit-anyone"
            aria-label={text.person(person.name)}
            onClick={() => finish(undefined)}
          >
            <CloseIcon />
          </button>
        )}
      </div>
      {is_choosing.value && <ChoosePerson without={[]} everyone choose={finish} />}
    </>
  );
}
