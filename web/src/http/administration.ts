// What admins read and test about the whole team, over HTTP (docs/protocol.md, section 1).

import type {
  AuditAction,
  AuditAnswer,
  BotEntry,
  BotsAnswer,
  JobEntry,
  JobsAnswer,
  SendTestMail,
  StorageAnswer,
  TestMailAnswer,
  UserId,
} from "../generated/api.ts";
import { get, request, withBody } from "./api.ts";

export interface AuditFilter {
  /** Who did it, or whom it concerned. */
  person?: UserId | undefined;
  action?: AuditAction | undefined;
}

/** `before`: the `next` of the page before. */
export function auditLog(filter: AuditFilter, before: string | undefined): Promise<AuditAnswer> {
  return get(`api/v1/audit${query({ ...filter, before })}`);
}

/** The address of the same entries as a file. */
export function auditFile(filter: AuditFilter): string {
  return `api/v1/audit.csv${query({ ...filter })}`;
}

export function storage(): Promise<StorageAnswer> {
  return get("api/v1/storage");
}

export async function bots(): Promise<BotEntry[]> {
  return (await get<BotsAnswer>("api/v1/bots")).bots;
}

export async function jobs(): Promise<JobEntry[]> {
  return (await get<JobsAnswer>("api/v1/jobs")).jobs;
}

export function sendTestMail(body: SendTestMail): Promise<TestMailAnswer> {
  return request("api/v1/jobs/test-mail", withBody("POST", body));
}

function query(parameters: Record<string, string | number | undefined>): string {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined);
  if (given.length === 0) return "";
  return `?${new URLSearchParams(given.map(([name, value]) => [name, String(value)]))}`;
}
