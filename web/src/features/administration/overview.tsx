// The first section of Administration: people, activity, storage, cluster health and backups.

import type { ComponentChildren, VNode } from "preact";

import { overview, problems, storage } from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { language } from "../../core/i18n/language.ts";
import type { ArchiveStatus, LastBackup, Problem } from "../../generated/api.ts";
import { shortDate, shortDay } from "../../ui/dates.ts";
import { CheckIcon, WarningIcon } from "../../ui/icons.tsx";
import { Failed, Loading } from "../../ui/pages.tsx";
import { useLoaded } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { stateOf, summary } from "../cluster/summary.ts";
import { sizeText } from "../files/size.ts";
import { Problems } from "./problems.tsx";
import "./overview.css";

const DAY_MS = 24 * 3_600_000;
const OLD_BACKUP_MS = 7 * DAY_MS;
/** The same limit as in the alert ChatterboxRestoreNotTested. */
const OLD_RESTORE_TEST_MS = 35 * DAY_MS;

export function Overview({ show }: { show(section: "people" | "storage"): void }): VNode {
  const text = administration.value.overview;
  const { found, failure, reload } = useLoaded(() => Promise.all([overview(), storage()]));
  // Apart from the rest, because the check takes seconds while a server is silent.
  const listed = useLoaded(problems).found.value?.problems;
  if (found.value === undefined)
    return failure.value === undefined ? (
      <Loading />
    ) : (
      <>
        <Problems problems={listed ?? []} />
        <ClusterHealth problems={listed} />
        <Failed retry={reload} />
      </>
    );
  const [team, files] = found.value;
  const { format } = new Intl.NumberFormat(language.value);
  return (
    <div class="overview-cards">
      <Problems problems={listed ?? []} />
      <Card name="people">
        <strong>{format(team.people)}</strong>
        <p>{text.peopleDetail(team.guests)}</p>
        <p>{text.deactivated(team.deactivated)}</p>
        <button type="button" class="button-text" onClick={() => show("people")}>
          {text.managePeople}
        </button>
      </Card>
      <Card name="storage">
        <strong>{sizeText(files.used)}</strong>
        {files.limit !== undefined && <Bar share={files.used / files.limit} />}
        <p>{files.limit === undefined ? text.noStorageLimit : text.storageLimit(sizeText(files.limit))}</p>
        <button type="button" class="button-text" onClick={() => show("storage")}>
          {text.viewStorage}
        </button>
      </Card>
      <Card name="activity">
        <dl>
          {(["day", "week", "month"] as const).map((period) => (
            <div key={period}>
              <dt>{text[period]}</dt>
              <dd>
                <strong>{format(team[`active_${period}`])}</strong>
                <Bar share={team[`active_${period}`] / team.people} />
              </dd>
            </div>
          ))}
        </dl>
        <p>{text.activityHint}</p>
      </Card>
      <ClusterHealth problems={listed} />
      <Backup backup={team.last_backup} />
      <Archive archive={team.archive} />
      <RestoreTest testedMs={team.restore_tested_ms} />
      <p class="overview-version" data-testid="overview-version">
        {text.version({ version: team.version, commit: team.commit })}
      </p>
    </div>
  );
}

function ClusterHealth({ problems }: { problems: readonly Problem[] | undefined }): VNode {
  const cluster = useWorkspace().cluster.value;
  const hasFailed = problems?.some(({ level }) => level !== "risk") === true;
  const state = hasFailed && stateOf(cluster) === "good" ? "degraded" : stateOf(cluster);
  return (
    <Card name="cluster">
      <Status isGood={state === "good"}>{administration.value.overview.health[state]}</Status>
      <p>{summary(cluster)}</p>
    </Card>
  );
}

function Backup({ backup }: { backup: LastBackup | undefined }): VNode {
  const text = administration.value.overview;
  if (backup === undefined)
    return (
      <Card name="backup">
        <Status isGood={false}>{text.noBackup}</Status>
        <p>{text.noBackupHint}</p>
        <code>chatterbox backup</code>
      </Card>
    );
  const isRecent = Date.now() - backup.finished_ms < OLD_BACKUP_MS;
  return (
    <Card name="backup">
      <Status isGood={isRecent}>{isRecent ? shortDay(backup.finished_ms) : text.oldBackup}</Status>
      <p>{text.backupDetail({ time: shortDate(backup.finished_ms), size: sizeText(backup.bytes) })}</p>
    </Card>
  );
}

function Archive({ archive }: { archive: ArchiveStatus | undefined }): VNode {
  const text = administration.value.overview;
  if (archive === undefined)
    return (
      <Card name="archive">
        <strong>{text.archiveOff}</strong>
        <p>{text.archiveOffHint}</p>
      </Card>
    );
  const { newest_ms, lag_ms, behind, verified_ms, problem } = archive;
  if (problem !== undefined)
    return (
      <Card name="archive">
        <Status isGood={false}>{text.archiveBroken}</Status>
        <p>{text.archiveProblems[problem]}</p>
        <p>{text.archiveRunbook}</p>
        <code>docs/operate/backup-reference.md#the-archive-is-behind-or-broken</code>
      </Card>
    );
  const hasBase = newest_ms !== undefined;
  const isVerified = hasBase && verified_ms !== undefined;
  const onTime = isVerified ? text.archiveCurrent : text.archiveStarting;
  return (
    <Card name="archive">
      <Status isGood={isVerified && !behind}>{behind ? text.archiveBehind : onTime}</Status>
      <p>{hasBase ? text.archiveNewest(shortDate(newest_ms)) : text.archiveNoBase}</p>
      {behind && <p>{text.archiveLag(durationText(lag_ms))}</p>}
    </Card>
  );
}

function durationText(ms: number): string {
  const minutes = ms / 60_000;
  const [unit, count] = minutes < 120 ? ["minute", minutes] : ["hour", minutes / 60];
  return Math.floor(count).toLocaleString(language.value, { style: "unit", unit, unitDisplay: "long" });
}

function RestoreTest({ testedMs }: { testedMs: number | undefined }): VNode {
  const text = administration.value.overview;
  const isRecent = testedMs !== undefined && Date.now() - testedMs < OLD_RESTORE_TEST_MS;
  const warning = testedMs === undefined ? text.noRestoreTest : text.oldRestoreTest;
  return (
    <Card name="restoreTest">
      <Status isGood={isRecent}>{isRecent ? shortDay(testedMs) : warning}</Status>
      {testedMs !== undefined && <p>{shortDate(testedMs)}</p>}
      {!isRecent && <p>{text.restoreTestHint}</p>}
    </Card>
  );
}

interface CardProps {
  name: "people" | "activity" | "storage" | "cluster" | "backup" | "archive" | "restoreTest";
  children: ComponentChildren;
}

function Card({ name, children }: CardProps): VNode {
  return (
    <section class="overview-card" data-testid={`overview-${name}`}>
      <h4>{administration.value.overview[name]}</h4>
      {children}
    </section>
  );
}

function Status({ isGood, children }: { isGood: boolean; children: string }): VNode {
  return (
    <strong data-good={isGood}>
      {isGood ? <CheckIcon /> : <WarningIcon />}
      {children}
    </strong>
  );
}

/** Decorative: the figure stands beside it. */
function Bar({ share }: { share: number }): VNode {
  return <span class="overview-bar" style={{ "--share": `${share * 100}%` }} />;
}
