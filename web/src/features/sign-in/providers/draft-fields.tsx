// The fields of a provider's form. Each takes its value, its texts and its refusal by its name in the draft.

import { providerWords } from "./texts/words.ts";
import type { Draft, FieldOf } from "./draft.ts";
import { exampleOf, type PresetName } from "./presets.ts";
import { Field } from "../../../ui/field.tsx";
import { CheckField, TextAreaField } from "../../../ui/labelled-controls.tsx";

export interface Refusal {
  field: keyof Draft;
  reason: string;
}

export interface Editor {
  draft: Draft;
  preset: PresetName;
  refusal: Refusal | undefined;
  change(changes: Partial<Draft>): void;
}

interface DraftFieldProps<Value> {
  editor: Editor;
  name: FieldOf<Value>;
  /** They replace those of the field's name. */
  texts?: { label: string; hint?: string };
}

function textProps({ editor, name, texts }: DraftFieldProps<string>) {
  return {
    ...(texts ?? providerWords.value.fields[name]),
    name,
    testid: `provider-${name}`,
    placeholder: exampleOf(editor.preset, name),
    failure: editor.refusal?.field === name ? editor.refusal.reason : undefined,
    value: editor.draft[name],
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) =>
      editor.change({ [name]: currentTarget.value }),
  };
}

export function DraftText(props: DraftFieldProps<string> & { maxLength?: number }) {
  return (
    <div class="field-row">
      <Field
        {...textProps(props)}
        maxLength={props.maxLength}
        autocapitalize="off"
        spellcheck={false}
        // With any other value a password manager would fill in the owner's own password.
        {...(props.name === "secret" && { type: "password", autocomplete: "new-password" })}
      />
    </div>
  );
}

export function DraftLines(props: DraftFieldProps<string>) {
  return <TextAreaField {...textProps(props)} />;
}

export function DraftCheck({ editor, name, texts }: DraftFieldProps<boolean>) {
  return (
    <CheckField
      {...(texts ?? providerWords.value.fields[name])}
      testid={`provider-${name}`}
      isChecked={editor.draft[name]}
      change={(isChecked) => editor.change({ [name]: isChecked })}
    />
  );
}
