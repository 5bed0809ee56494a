// What an import has done, would do, or lacks.

import { useSignal } from "@preact/signals";
import type { ComponentChildren, VNode } from "preact";

import { isolated } from "../../core/i18n/isolated.ts";
import type { ImportFinding, ImportReport } from "../../generated/api.ts";
import type { ImportRequest } from "./http.ts";
import { candidatesFor, ownerAnswer } from "./import-run.ts";
import { language } from "../../core/i18n/language.ts";
import { importExportWords } from "./texts/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";

const COUNTS = ["people", "rooms", "messages", "replies", "reactions", "files"] as const;
/** A report may name thousands of people and rooms. */
const ROWS_STEP = 100;

const numberText = (count: number): string => count.toLocaleString(language.value);

const isHarmless = ({ reason, lost_messages }: ImportFinding): boolean =>
  (reason === "event" || reason === "not_a_message") && !lost_messages;

interface ReportProps {
  request: ImportRequest;
  report: ImportReport;
}

export function Report({ request, report }: ReportProps): VNode {
  const { mode, file, format, fetchesFiles } = request;
  const text = importExportWords.value.report;
  const { missing, access = [], harmless = 0, lost_messages: lostMessages = 0 } = report;
  const { unused_files: unusedFiles = 0, updated_texts: updated = 0 } = report;
  const lostFiles = report.files_without_content + unusedFiles;
  const findings = report.findings.filter((finding) => !isHarmless(finding));
  // A dry run that did not know the answer yet has found the user's own name taken.
  const own = candidatesFor(request).find(({ id }) => id === ownerAnswer.value && id !== request.owner);
  const renamed = report.renamed.filter(({ kind, from }) => kind !== "person" || from !== own?.name);
  const couldFetch =
    format === "slack" && !fetchesFiles && findings.some(({ reason }) => reason === "file_not_included");
  return (
    <>
      <h4>{text.titles[mode]}</h4>
      <p class="hint">
        <bdi>{file.name}</bdi>
      </p>
      {lostMessages + lostFiles > 0 && (
        <p class="warning" data-testid="import-losses">
          {lostMessages > 0 && text.lostMessages(lostMessages)} {lostFiles > 0 && text.lostFiles(lostFiles)}{" "}
          {couldFetch && text.couldFetch}
        </p>
      )}
      {(mode === "check" || (mode === "import" && missing > 0)) && (
        <p class={missing > 0 ? "warning" : "import-export-good"} data-testid="import-verdict">
          {missing > 0 ? text.incomplete(missing) : text.complete}
        </p>
      )}
      <Part title={text.access} testid="import-access" items={access} isOpen>
        {({ kind, person, room, detail }) => (
          <Entry title={text.accessKinds[kind] ?? kind} room={room} entry={person} detail={detail} />
        )}
      </Part>
      <table class="data-counts" data-testid="import-counts">
        <thead>
          <tr>
            <th scope="col">{text.contents}</th>
            <th scope="col">{text.inExport}</th>
            <th scope="col">{text.added[mode]}</th>
          </tr>
        </thead>
        <tbody>
          {COUNTS.map((name) => (
            <CountRow key={name} label={text.counts[name]} count={report[name]} added={report.added[name]} />
          ))}
          {updated > 0 && <CountRow label={text.updated} count={updated} />}
          <CountRow label={text.skipped} count={report.skipped - harmless} />
          <CountRow label={text.withoutContent} count={report.files_without_content} />
          <CountRow label={text.harmless} count={harmless} />
        </tbody>
      </table>
      <Part title={text.renamed} testid="import-renamed" items={renamed} isOpen>
        {({ kind, from, to }) =>
          text.becomes({ kind: text.kinds[kind], from: isolated(from), to: isolated(to) })
        }
      </Part>
      <Part title={text.matched} testid="import-matched" items={report.matched}>
        {({ from, to }) => text.is({ from: isolated(from), to: isolated(to) })}
      </Part>
      <Part title={text.rooms} testid="import-rooms" items={report.by_room}>
        {(room) => (
          <>
            <bdi>{room.name}</bdi>
            <span class="hint">
              {text.room({ count: room.messages, skipped: room.skipped, missing: room.missing })}
            </span>
          </>
        )}
      </Part>
      <Part
        title={text.findings}
        testid="import-findings"
        items={findings}
        total={report.findings_total - harmless}
        isOpen={missing + lostMessages > 0}
      >
        {(finding) => <Entry title={text.reasons[finding.reason] ?? finding.reason} {...finding} />}
      </Part>
    </>
  );
}

function CountRow({ label, count, added }: { label: string; count: number; added?: number }): VNode {
  return (
    <tr>
      <th scope="row">{label}</th>
      <td>{numberText(count)}</td>
      <td>{added !== undefined && numberText(added)}</td>
    </tr>
  );
}

interface EntryProps extends Pick<ImportFinding, "room" | "entry" | "detail"> {
  /** A newer gateway may send a kind that has no translation here. Its code is then the title. */
  title: string;
}

function Entry({ title, room, entry, detail }: EntryProps): VNode {
  return (
    <>
      {title}
      <span class="hint">
        <bdi>{room}</bdi>
        {room && entry && " · "}
        <bdi>{entry}</bdi>
        {(room || entry) && detail && " · "}
        <bdi lang="en">{detail}</bdi>
      </span>
    </>
  );
}

interface PartProps<Item> {
  title: string;
  testid: string;
  items: readonly Item[];
  /** How many there are, if the report lists only the first ones. */
  total?: number;
  isOpen?: boolean;
  children(item: Item): ComponentChildren;
}

function Part<Item>({
  title,
  testid,
  items,
  total = items.length,
  isOpen,
  children,
}: PartProps<Item>): VNode | null {
  const shownCount = useSignal(ROWS_STEP);
  if (items.length === 0) return null;
  return (
    <details class="import-export-part" data-testid={testid} open={isOpen}>
      <summary>
        {title} ({numberText(total)})
      </summary>
      <ul class="import-export-list">
        {items.slice(0, shownCount.value).map((item, index) => (
          <li key={index}>{children(item)}</li>
        ))}
      </ul>
      {items.length > shownCount.value && (
        <button
          type="button"
          class="button button-small dialog-button"
          data-testid="show-more"
          onClick={() => {
            shownCount.value += ROWS_STEP;
          }}
        >
          {allWords.value.search.more}
        </button>
      )}
      {total > items.length && <p class="hint">{importExportWords.value.report.onlyFirst(items.length)}</p>}
    </details>
  );
}
