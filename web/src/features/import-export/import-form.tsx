// What to import, and how.

import { useSignal } from "@preact/signals";
import type { Ref, VNode } from "preact";
import { useRef } from "preact/hooks";

import type { ImportMode, ImportRequest } from "./http.ts";
import { candidatesFor, ownerAnswer } from "./import-run.ts";
import { detailsOf, OwnerQuestion } from "./owner-question.tsx";
import { isolated } from "../../core/i18n/isolated.ts";
import { importExportWords } from "./texts/words.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { CheckField, ChoiceField } from "../../ui/labelled-controls.tsx";
import { sizeText } from "../files/size.ts";
import { ChooseFile } from "../../ui/choose-file.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { ConfirmActions } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";

type Choices = Omit<ImportRequest, "mode" | "file"> & { file: File | undefined };

const FIRST_CHOICES: Choices = {
  format: "slack",
  file: undefined,
  mapping: undefined,
  keepsRoles: false,
  fetchesFiles: true,
  publicTeams: "",
  isLatest: false,
  source: "",
};
const FORMATS = [
  ["slack", "Slack"],
  ["mattermost", "Mattermost"],
] as const;
const MODES: readonly ImportMode[] = ["dry_run", "import", "check"];

interface ImportFormProps {
  /** The form begins with the choices of this run. */
  last: ImportRequest | undefined;
  isBusy: boolean;
  /** Gets the question of who the user is, while the form shows it. */
  question: Ref<HTMLFieldSetElement>;
  start(request: ImportRequest): void;
}

export function ImportForm({ last, isBusy, question, start }: ImportFormProps): VNode {
  const text = importExportWords.value.importing;
  const choices = useSignal<Choices>(last ?? FIRST_CHOICES);
  /** The import that waits for its confirmation. */
  const asked = useSignal<ImportRequest | undefined>(undefined);
  const { failure, refuse } = useRequest();
  const { format, file, mapping, keepsRoles, fetchesFiles, publicTeams, isLatest, source } = choices.value;
  const isSlack = format === "slack";
  // Each format has one option that the form hides for the other.
  const own = isSlack ? { source: "" } : { source: source.trim(), fetchesFiles: false };
  const candidates = candidatesFor({ ...choices.value, ...own });
  const owner = candidates.length > 0 ? ownerAnswer.value : undefined;
  const chosenOwner = candidates.find(({ id }) => id === owner);
  const change = (changed: Partial<Choices>): void => {
    failure.value = undefined;
    choices.value = { ...choices.value, ...changed };
  };
  const ask = (mode: ImportMode): void => {
    if (isBusy) return;
    if (file === undefined) {
      refuse(text.noFile);
      return;
    }
    if (mode === "import" && candidates.length > 0 && owner === undefined) {
      refuse(text.owner.missing);
      return;
    }
    const request = { ...choices.value, ...own, file, mode, owner };
    if (mode === "import") asked.value = request;
    else start(request);
  };
  const waiting = asked.value;
  const close = (): void => {
    asked.value = undefined;
  };
  return (
    <>
      <ChoiceField<ImportRequest["format"]>
        label={text.format}
        testid="import-format"
        options={FORMATS}
        value={format}
        change={(chosen) => change({ format: chosen })}
      />
      <FileField
        label={text.file}
        testid="import-export"
        accept=".zip,.jsonl"
        action={text.choose}
        hint={text.fileHint[format]}
        file={file}
        change={(chosen) =>
          change({ file: chosen, ...(/\.jsonl$/i.test(chosen?.name ?? "") && { format: "mattermost" }) })
        }
      />
      <FileField
        label={text.mapping}
        testid="import-mapping"
        accept=".csv,.tsv,.txt"
        action={text.chooseMapping}
        hint={text.mappingHint}
        file={mapping}
        change={(chosen) => change({ mapping: chosen })}
      />
      {!isSlack && (
        <div class="field-row">
          <Field
            label={text.source}
            testid="import-source"
            hint={text.sourceHint}
            value={source}
            onInput={({ currentTarget }) => change({ source: currentTarget.value })}
          />
        </div>
      )}
      <div class="field-row">
        <Field
          label={text.publicTeams}
          testid="import-public-teams"
          hint={text.publicTeamsHint}
          value={publicTeams}
          onInput={({ currentTarget }) => change({ publicTeams: currentTarget.value })}
        />
      </div>
      <CheckField
        label={text.keepRoles}
        testid="import-keep-roles"
        hint={text.keepRolesHint}
        isChecked={keepsRoles}
        change={(isChecked) => change({ keepsRoles: isChecked })}
      />
      {isSlack && (
        <CheckField
          label={text.fetchFiles}
          testid="import-fetch-files"
          hint={text.fetchFilesHint}
          isChecked={fetchesFiles}
          change={(isChecked) => change({ fetchesFiles: isChecked })}
        />
      )}
      <CheckField
        label={text.latest}
        testid="import-latest"
        hint={text.latestHint}
        isChecked={isLatest}
        change={(isChecked) => change({ isLatest: isChecked })}
      />
      {candidates.length > 0 && (
        <OwnerQuestion candidates={candidates} element={question} answered={() => change({})} />
      )}
      <div class="data-actions">
        {MODES.map((mode) => (
          <button
            key={mode}
            type="button"
            class={mode === "import" ? "button button-primary" : "button"}
            data-testid={`import-${mode}`}
            aria-disabled={isBusy}
            onClick={() => ask(mode)}
          >
            {text.modes[mode]}
          </button>
        ))}
      </div>
      <Failure of={failure} />
      <p class="hint">{text.modesHint}</p>
      {waiting !== undefined && (
        <Dialog title={text.question(waiting.file.name)} close={close}>
          <p>{text.warning}</p>
          {owner !== undefined && (
            <p class="import-owner-summary" data-testid="import-owner-summary">
              {chosenOwner === undefined
                ? text.owner.asNone
                : text.owner.asPerson({
                    name: isolated(chosenOwner.name),
                    details: isolated(detailsOf(chosenOwner)),
                  })}
            </p>
          )}
          <ConfirmActions
            action={text.modes.import}
            testid="confirm"
            is_harmless
            cancel={close}
            confirm={({ detail }) => {
              // The second click of a double click was meant for the button that opened this dialog.
              if (detail > 1) return;
              close();
              start(waiting);
            }}
          />
        </Dialog>
      )}
    </>
  );
}

interface FileFieldProps {
  label: string;
  testid: string;
  accept: string;
  /** The text of the button. */
  action: string;
  hint: string;
  file: File | undefined;
  change(file: File | undefined): void;
}

function FileField({ label, testid, accept, action, hint, file, change }: FileFieldProps): VNode {
  const row = useRef<HTMLDivElement>(null);
  return (
    <fieldset class="choices">
      <legend>{label}</legend>
      <div ref={row} class="import-export-file">
        <ChooseFile testid={testid} accept={accept} chosen={change}>
          {action}
        </ChooseFile>
        <div class="import-export-chosen">
          <span role="status">
            {file !== undefined && (
              <>
                <bdi>{file.name}</bdi> <span class="hint">{sizeText(file.size)}</span>
              </>
            )}
          </span>
          {file !== undefined && (
            <IconButton
              label={importExportWords.value.importing.remove(file.name)}
              testid={`${testid}-remove`}
              onClick={() => {
                // This button disappears with the focus in it.
                row.current?.querySelector("button")?.focus();
                change(undefined);
              }}
            >
              <CloseIcon />
            </IconButton>
          )}
        </div>
      </div>
      <p class="hint">{hint}</p>
    </fieldset>
  );
}
