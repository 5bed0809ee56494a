// What admins read and test about the team, and how they let people in, over HTTP (docs/protocol.md, section 1).

import type {
  AccountRole,
  AuditAction,
  AuditAnswer,
  BotEntry,
  BotPermission,
  BotsAnswer,
  Cid,
  ConfigureBot,
  JobEntry,
  JobsAnswer,
  MailInvitation,
  MailInvitationAnswer,
  OverviewAnswer,
  PeopleTableAnswer,
  PersonSignIn,
  ProblemsAnswer,
  RoomId,
  RoomTableAnswer,
  SendTestMail,
  StorageAnswer,
  TestMailAnswer,
  UserId,
  WithSecret,
} from "../../generated/api.ts";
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

export interface TableQuery {
  q: string;
  sort: "name" | "created" | "activity";
  descending: boolean;
  offset: number;
  page_size: number;
}

export interface PeopleFilter {
  role?: AccountRole;
  active?: boolean;
  room?: RoomId;
}

/** `private`, `member` and `only_manager` also list private rooms that the admin is not in, which is audited. */
export interface RoomFilter {
  archived?: boolean;
  unmanaged?: boolean;
  private?: boolean;
  member?: UserId;
  only_manager?: UserId;
}

export function overview(): Promise<OverviewAnswer> {
  return get("api/v1/admin/overview");
}

export function problems(): Promise<ProblemsAnswer> {
  return get("api/v1/problems");
}

export function peopleTable(page: TableQuery, filter: PeopleFilter): Promise<PeopleTableAnswer> {
  return get(`api/v1/admin/people${query({ ...page, ...filter })}`);
}

export function roomTable(page: TableQuery, filter: RoomFilter): Promise<RoomTableAnswer> {
  return get(`api/v1/admin/rooms${query({ ...page, ...filter })}`);
}

export async function setLogo(cid: Cid, image: Blob): Promise<void> {
  await request(`api/v1/settings/logo?cid=${cid}`, { method: "PUT", body: image });
}

export async function removeLogo(): Promise<void> {
  await request("api/v1/settings/logo", { method: "DELETE" });
}

export function storage(): Promise<StorageAnswer> {
  return get("api/v1/storage");
}

export async function bots(): Promise<BotEntry[]> {
  return (await get<BotsAnswer>("api/v1/bots")).bots;
}

export async function configureBot(bot: UserId, body: ConfigureBot): Promise<void> {
  await request(`api/v1/bots/${bot}`, withBody("PUT", body));
}

export async function setBotPermissions(bot: UserId, permissions: readonly BotPermission[]): Promise<void> {
  await request(`api/v1/bots/${bot}/permissions`, withBody("PUT", { permissions }));
}

export async function jobs(): Promise<JobEntry[]> {
  return (await get<JobsAnswer>("api/v1/jobs")).jobs;
}

export function sendTestMail(body: SendTestMail): Promise<TestMailAnswer> {
  return request("api/v1/jobs/test-mail", withBody("POST", body));
}

export function mailInvitation(body: MailInvitation): Promise<MailInvitationAnswer> {
  return request("api/v1/invitations/mail", withBody("POST", body));
}

export function personSignIn(id: UserId): Promise<PersonSignIn> {
  return get(`api/v1/people/${id}/sign-in`);
}

export async function makePasswordLink(id: UserId, body: WithSecret): Promise<void> {
  await request(`api/v1/people/${id}/password-link`, withBody("POST", body));
}

export async function mailPasswordLink(id: UserId): Promise<void> {
  await request(`api/v1/people/${id}/password-link/mail`, { method: "POST" });
}

export async function clearSecondFactor(id: UserId): Promise<void> {
  await request(`api/v1/people/${id}/second-factor`, { method: "DELETE" });
}

export async function unlinkProvider(id: UserId, provider: number): Promise<void> {
  await request(`api/v1/people/${id}/providers/${provider}`, { method: "DELETE" });
}

function query(parameters: Record<string, string | number | boolean | undefined>): string {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined);
  if (given.length === 0) return "";
  return `?${new URLSearchParams(given.map(([name, value]) => [name, String(value)]))}`;
}
