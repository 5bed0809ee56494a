// The parts of a provider's form that say who gets in, with which role, and into which groups.

import { useLayoutEffect, useRef } from "preact/hooks";

import type { RoleMapping } from "../../../generated/api.ts";
import { allWords } from "../../../core/i18n/on-demand/words.ts";
import { providerWords } from "./texts/words.ts";
import type { Draft } from "./draft.ts";
import { groups } from "../../../core/store/names.ts";
import { IconButton } from "../../../ui/buttons.tsx";
import { CloseIcon } from "../../../ui/icons.tsx";
import { ChoiceField } from "../../../ui/labelled-controls.tsx";
import { DraftCheck, DraftLines, DraftText, type Editor } from "./draft-fields.tsx";

const MAPPINGS_MAX = 200;
const MAPPED_ROLES: readonly RoleMapping["role"][] = ["admin", "moderator", "member", "guest"];
const DEFAULT_ROLES: readonly Draft["default_role"][] = ["member", "guest"];

export function Admission({ editor }: { editor: Editor }) {
  const text = providerWords.value.form;
  return (
    <>
      <h5>{text.admission}</h5>
      <DraftCheck editor={editor} name="creates_accounts" />
      <DraftCheck editor={editor} name="links_by_address" />
      <DraftCheck editor={editor} name="trusts_addresses" texts={text.trust[editor.draft.kind]} />
      <DraftText editor={editor} name="allowed_domains" />
      <DraftLines editor={editor} name="allowed_groups" />
    </>
  );
}

export function RolesAndGroups({ editor }: { editor: Editor }) {
  const { form: text, fields } = providerWords.value;
  const roleNames = allWords.value.people.account.roles;
  const { draft, change } = editor;
  const known = (groups.value ?? []).map(({ id, name }) => [id, `@${name}`] as const);
  return (
    <>
      <h5>{text.rolesAndGroups}</h5>
      <ChoiceField
        {...fields.default_role}
        testid="provider-default_role"
        options={DEFAULT_ROLES.map((role) => [role, roleNames[role]])}
        value={draft.default_role}
        change={(role) => change({ default_role: role })}
      />
      <Mappings
        name="roles"
        targets={MAPPED_ROLES.map((role) => [role, roleNames[role]])}
        first="member"
        rows={draft.roles.map(({ group, role }) => [group, role])}
        change={(rows) => change({ roles: rows.map(([group, role]) => ({ group, role })) })}
      />
      <Mappings
        name="groups"
        targets={known}
        first={known[0]?.[0]}
        rows={draft.groups.map(({ group, id }) => [group, id])}
        change={(rows) => change({ groups: rows.map(([group, id]) => ({ group, id })) })}
      />
    </>
  );
}

type Row<Target> = readonly [group: string, target: Target];

interface MappingsProps<Target> {
  name: "roles" | "groups";
  targets: readonly (readonly [target: Target, text: string])[];
  /** The target of a new row. Undefined: there is none to choose. */
  first: Target | undefined;
  rows: readonly Row<Target>[];
  change(rows: Row<Target>[]): void;
}

/** Rows that each lead from a group of the provider to a role or a group of the chat. */
function Mappings<Target extends string | number>(props: MappingsProps<Target>) {
  const { name, targets, first, rows, change } = props;
  const { mappings: text, fields } = providerWords.value;
  const box = useRef<HTMLFieldSetElement>(null);
  const count = useRef(rows.length);
  useLayoutEffect(() => {
    const next = rows.length > count.current ? "li:last-child > input" : ":scope > button";
    if (rows.length !== count.current) box.current?.querySelector<HTMLElement>(next)?.focus();
    count.current = rows.length;
  }, [rows.length]);
  return (
    <fieldset ref={box} class="provider-mappings" data-testid={`provider-${name}`}>
      <legend>{fields[name].label}</legend>
      <p class="hint">{first === undefined ? text.noGroups : fields[name].hint}</p>
      <ul>
        {rows.map(([group, target], index) => (
          <li key={index}>
            <input
              class="field"
              aria-label={`${text.group}, ${index + 1}`}
              placeholder={text.group}
              autocomplete="off"
              autocapitalize="off"
              spellcheck={false}
              value={group}
              onInput={({ currentTarget }) => change(rows.with(index, [currentTarget.value, target]))}
            />
            <select
              class="field"
              aria-label={`${text.target[name]}, ${index + 1}`}
              value={target}
              onChange={({ currentTarget }) =>
                change(rows.with(index, [group, targets[currentTarget.selectedIndex]?.[0] ?? target]))
              }
            >
              {targets.map(([value, label]) => (
                <option key={value} value={value}>
                  {label}
                </option>
              ))}
              {!targets.some(([value]) => value === target) && <option value={target}>{text.gone}</option>}
            </select>
            <IconButton
              label={text.remove(group || String(index + 1))}
              testid="mapping-remove"
              onClick={() => change(rows.toSpliced(index, 1))}
            >
              <CloseIcon />
            </IconButton>
          </li>
        ))}
      </ul>
      {first !== undefined && rows.length < MAPPINGS_MAX && (
        <button
          type="button"
          class="button button-small"
          data-testid="mapping-add"
          onClick={() => change([...rows, ["", first]])}
        >
          {text.add[name]}
        </button>
      )}
    </fieldset>
  );
}
