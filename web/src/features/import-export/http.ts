// Import, export and the erasure of accounts over HTTP (docs/protocol.md, section 1).

import type {
  ClaimLinksAnswer,
  EraseAccount,
  ErrorAnswer,
  ImportProgress,
  ImportReport,
  OwnerCandidate,
  UnclaimedAnswer,
  UserId,
} from "../../generated/api.ts";
import { UpdateReader } from "./updates.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { RequestCancelled } from "../../core/sync/requests.ts";
import { get, request, withBody } from "../../core/http/api.ts";
import { withAsciiSeparators } from "../../core/text/separators.ts";

export type ImportMode = "dry_run" | "import" | "check";

export interface ImportRequest {
  format: "slack" | "mattermost";
  mode: ImportMode;
  file: File;
  /** A CSV file that says who in the export is who here. */
  mapping: File | undefined;
  /** The id of the user in the export. Empty if they are not in it, and undefined until they have said so. */
  owner?: string | undefined;
  keepsRoles: boolean;
  fetchesFiles: boolean;
  /** Closed teams or workspaces whose public channels become public rooms, separated by commas. */
  publicTeams: string;
  /** The export is the newest one, even if it seems older than an earlier import. */
  isLatest: boolean;
  /** Tells two Mattermost servers apart. Empty: the gateway's default. */
  source: string;
}

export interface ImportListener {
  uploaded(bytes: number, total: number): void;
  progress(progress: ImportProgress): void;
  candidates(candidates: OwnerCandidate[]): void;
}

/** Rejects with `RequestFailed`, or with `RequestCancelled` once `signal` has stopped the import. */
export async function runImport(
  wanted: ImportRequest,
  listener: ImportListener,
  signal: AbortSignal,
): Promise<ImportReport> {
  const { format, mode, file, mapping, keepsRoles, fetchesFiles, publicTeams, isLatest, source } = wanted;
  const query = new URLSearchParams({
    format,
    mode,
    keep_roles: String(keepsRoles),
    fetch_files: String(fetchesFiles),
    ...(source !== "" && { source }),
    ...(publicTeams !== "" && { public_teams: withAsciiSeparators(publicTeams) }),
    ...(isLatest && { latest: "true" }),
    ...(wanted.owner !== undefined && { owner: wanted.owner }),
    ask_owner: String(mode !== "check"),
  });
  // A refusal, or the question for a confirmation, must not come after an hour of uploading.
  await request(`api/v1/import?${query}&probe=true`, { method: "POST" });
  if (signal.aborted) throw new RequestCancelled();
  // `map_bytes=0` means that there is no mapping file. An empty one is sent as a blank line, which the gateway rejects.
  const map = mapping?.size === 0 ? new Blob(["\n"]) : mapping;
  const body = new Blob(map === undefined ? [file] : [map, file]);
  return upload(`api/v1/import?${query}&map_bytes=${map?.size ?? 0}`, body, listener, signal);
}

/** Not by `fetch`, which does not report how much of a body it has sent. */
function upload(
  path: string,
  body: Blob,
  listener: ImportListener,
  signal: AbortSignal,
): Promise<ImportReport> {
  return new Promise((resolve, reject) => {
    const sent = new XMLHttpRequest();
    const reader = new UpdateReader();
    const read = (): void => {
      if (sent.status !== 200) return;
      for (const update of reader.next(sent.responseText)) {
        if (update.progress) listener.progress(update.progress);
        if (update.candidates) listener.candidates(update.candidates);
        if (update.report) resolve(update.report);
        if (update.error) reject(RequestFailed.of(update.error));
      }
    };
    sent.upload.onprogress = ({ loaded }) => listener.uploaded(loaded, body.size);
    sent.onprogress = read;
    sent.onloadend = () => {
      read();
      // Without effect after a report or an error line.
      reject(signal.aborted ? new RequestCancelled() : refusalOf(sent));
    };
    signal.addEventListener("abort", () => sent.abort());
    sent.open("POST", path);
    sent.setRequestHeader("Content-Type", "application/octet-stream");
    sent.send(body);
  });
}

function refusalOf({ status, responseText }: XMLHttpRequest): RequestFailed {
  try {
    const { error } = JSON.parse(responseText) as ErrorAnswer;
    return RequestFailed.of(error);
  } catch {
    // The connection broke, or a proxy has answered.
    return new RequestFailed(status === 413 ? "too_large" : "internal", "", true);
  }
}

/** Returns the address of the team's export once the gateway is ready to send it. */
export async function teamExport(withPrivate: boolean): Promise<string> {
  const address = `api/v1/export?private=${withPrivate}`;
  await get(`${address}&probe=true`);
  return address;
}

/** The same for the user's own data. */
export async function ownExport(): Promise<string> {
  await get("api/v1/me/export?probe=true");
  return "api/v1/me/export";
}

/** The address of a room as one HTML file. */
export function roomExport(room: RoomId, language: string): string {
  return `api/v1/rooms/${room}/export?language=${language}`;
}

export async function unclaimed(): Promise<UnclaimedAnswer["people"]> {
  return (await get<UnclaimedAnswer>("api/v1/unclaimed")).people;
}

export async function claimLinks(
  people: UserId[],
  mail: boolean,
  language: string,
): Promise<ClaimLinksAnswer["links"]> {
  const body = withBody("POST", { people, mail, language });
  return (await request<ClaimLinksAnswer>("api/v1/unclaimed/links", body)).links;
}

export async function eraseAccount(id: UserId, body: EraseAccount): Promise<void> {
  await request(`api/v1/people/${id}/erase`, withBody("POST", body));
}
