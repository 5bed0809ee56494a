// Lists what a manifest sets up, and what the import skips.

import type { VNode } from "preact";

import { administration } from "../../core/i18n/administration/words.ts";
import type { ManifestReport } from "../../generated/api.ts";
import { PURPOSES, requestUrls } from "./request-urls.ts";
import { botWords } from "./texts/words.ts";

type Row = readonly [label: string, values: readonly string[]];

export function ManifestSummary({ report }: { report: ManifestReport }): VNode {
  const text = botWords.value;
  const permissions = administration.value.botPermissions;
  const { urls, skipped } = report;
  const urlRows: Row[] = [
    ...PURPOSES.map((purpose): Row => [text.urls.purposes[purpose], urls[purpose] ? [urls[purpose]] : []]),
    ...Object.entries(urls.command_urls ?? {}).map(
      ([name, url]): Row => [text.urls.command(`/${name}`), [url]],
    ),
    [text.urls.redirects, urls.redirects ?? []],
  ];
  const rows: Row[] = [
    [text.manifest.mode, requestUrls(urls).length > 0 ? [text.urls.title] : ["Socket Mode"]],
    ...urlRows.filter(([, values]) => values.length > 0),
    [text.commands, report.commands.map(({ name }) => `/${name}`)],
    [text.shortcuts.title, report.shortcuts.map(({ name }) => name)],
    [text.home.title, report.home ? [text.home.show] : []],
    [text.events, report.subscriptions],
    [permissions.title, report.permissions.map((permission) => permissions.names[permission])],
  ];
  const reasons = [...new Set(skipped.map(({ reason }) => reason))];
  return (
    <>
      <Rows testid="manifest-settings" rows={rows} />
      {reasons.length > 0 && (
        <div class="warning">
          <h5>{text.manifest.skipped}</h5>
          <Rows
            testid="manifest-skipped"
            rows={reasons.map((reason) => [
              text.manifest.reasons[reason],
              skipped.filter((item) => item.reason === reason).map((item) => item.name),
            ])}
          />
        </div>
      )}
    </>
  );
}

function Rows({ testid, rows }: { testid: string; rows: readonly Row[] }): VNode {
  return (
    <dl data-testid={testid}>
      {rows.map(([label, values]) => (
        <div key={label} class="manifest-row">
          <dt>{label}</dt>
          <dd>{values.join(", ") || botWords.value.manifest.none}</dd>
        </div>
      ))}
    </dl>
  );
}
