// Cluster, rooms and messages over HTTP (docs/protocol.md, section 1).

import type {
  BreakReplica,
  Cluster,
  ErrorAnswer,
  Joined,
  Me,
  MeAnswer,
  MembersAnswer,
  MessagesAnswer,
  PeopleAnswer,
  Person,
  PersonEntry,
  RoomsAnswer,
  RoomSummary,
  SettingsAnswer,
  SignUp,
  SlotAnswer,
  UnreadAnswer,
} from "../../generated/api.ts";
import { backoffMs } from "../socket/backoff.ts";
import type { RoomId, Seq } from "../protocol/event.ts";
import { type History, type Page, RequestFailed, retryMsOf } from "../protocol/history.ts";

export type ReplicaFault = BreakReplica["fault"];

/** Ends requests to a gateway that crashed in the middle of an answer. */
const ANSWER_MS_MAX = 15_000;
/** A proxy's maintenance page may name hours, and the gateway may be back much sooner. */
const RETRY_AFTER_MS_MAX = 300_000;

/** Browsers keep up to six HTTP/1.1 connections to a host name. */
const POOLED_CONNECTIONS = 6;
const POOL_CHECK_MS = 1_000;

/**
 * After a server has gone silent, each idle connection to it would make one later request time out. A page cannot
 * close these connections, but the browser closes a connection whose request is aborted.
 */
export function dropDeadConnections(): void {
  const signal = AbortSignal.timeout(POOL_CHECK_MS);
  for (let count = 0; count < POOLED_CONNECTIONS; count++)
    fetch("./", { method: "HEAD", cache: "no-store", signal }).catch(() => {});
}

export async function me(): Promise<Me> {
  return (await get<MeAnswer>("api/v1/me")).user;
}

export function cluster(): Promise<Cluster> {
  return get<Cluster>("api/v1/cluster");
}

export function settings(): Promise<SettingsAnswer> {
  return get("api/v1/settings");
}

/** Fault injection: breaks a replica for 8 seconds. */
export async function injectFault(node: number, fault: ReplicaFault): Promise<void> {
  await request(`api/v1/demo/${node}`, withBody("POST", { fault } satisfies BreakReplica));
}

/** Which replicas hold an entry of the log. */
export function slot(slot: number): Promise<SlotAnswer> {
  return get<SlotAnswer>(`api/v1/slots/${slot}`);
}

/** A retry with the same `cid` and `secret` gets the same account and session. */
export async function signUp(body: SignUp): Promise<Me> {
  return (await request<MeAnswer>("api/v1/sign-up", withBody("POST", body))).user;
}

export async function signOut(): Promise<void> {
  await request("api/v1/sign-out", withBody("POST", {}));
}

/** All rooms, however many pages that takes. Prefer `findRooms` wherever the user can search. */
export async function rooms(): Promise<RoomSummary[]> {
  const first = await get<RoomsAnswer>("api/v1/rooms");
  const all = [...first.rooms];
  for (let hasMore = first.has_more === true; hasMore; ) {
    const page = await findRooms({ offset: all.length, limit: 500 });
    all.push(...page.items);
    hasMore = page.hasMore;
  }
  return all;
}

/** Selects a part of a list. */
export interface ListQuery {
  limit?: number;
  offset?: number;
  q?: string;
  /** At most `IDS_MAX`. */
  ids?: readonly number[];
}

export interface ListPage<Item> {
  items: readonly Item[];
  hasMore: boolean;
}

export const IDS_MAX = 100;
/** A list up to this length is loaded whole, and searched in the browser. */
export const LIST_PAGE = 200;
export const SEARCH_PAGE = 50;

export async function findRooms(query: ListQuery): Promise<ListPage<RoomSummary>> {
  const answer = await list<RoomsAnswer>("api/v1/rooms", 0, query);
  return { items: answer.rooms, hasMore: answer.has_more === true };
}

/** Fetches rooms by id, and omits rooms that the user cannot see. */
export async function roomsWithIds(ids: readonly RoomId[]): Promise<RoomSummary[]> {
  const missing = [...new Set(ids)];
  const found: RoomSummary[] = [];
  while (missing.length > 0) found.push(...(await findRooms({ ids: missing.splice(0, IDS_MAX) })).items);
  return found;
}

export async function people(min_slot: number, query: ListQuery): Promise<ListPage<PersonEntry>> {
  const answer = await list<PeopleAnswer>("api/v1/people", min_slot, query);
  return { items: answer.people, hasMore: answer.has_more === true };
}

export async function members(
  room: RoomId,
  min_slot: number,
  query: ListQuery & { guests?: boolean },
): Promise<ListPage<Person>> {
  const answer = await list<MembersAnswer>(`api/v1/rooms/${room}/members`, min_slot, query);
  return { items: answer.members, hasMore: answer.has_more === true };
}

function list<Answer>(path: string, min_slot: number, { limit, ...query }: ListQuery): Promise<Answer> {
  return get(`${path}?${parameters({ page_size: limit, ...query, min_slot })}`);
}

/** Leaves out zeros and empty texts, which are the defaults. */
function parameters(values: object): URLSearchParams {
  return new URLSearchParams(Object.entries(values).filter(([, value]) => value));
}

export const history: History = {
  page(room: RoomId, position, limit, min_slot) {
    const [side, seq] =
      "after" in position ? ["after", position.after] : ["before", position.before];
    const path = `api/v1/rooms/${room}/events?${side}=${seq}&limit=${limit}&min_slot=${min_slot}`;
    if (!position.skipReplies) return get<Page>(path);
    // COMPAT(1.1): delete the `catch`. Its gateways reject `skip_replies`.
    return get<Page>(`${path}&skip_replies=true`).catch((error: RequestFailed) =>
      error.code === "bad_request" ? get<Page>(path) : Promise.reject(error),
    );
  },
};

/** The user's rooms with read markers and unread counts. */
export async function unread(min_slot: number): Promise<Joined[]> {
  return (await get<UnreadAnswer>(`api/v1/unread?min_slot=${min_slot}`)).rooms;
}

/** The replies to the message `of` that are nearest to `seq` on that side, ascending. */
export function replies(
  room: RoomId,
  of: Seq,
  side: "before" | "after",
  seq: Seq,
  min_slot: number,
): Promise<MessagesAnswer> {
  const query = `${side}=${seq}&limit=200&min_slot=${min_slot}`;
  return get(`api/v1/rooms/${room}/messages/${of}/replies?${query}`);
}

/** The original message and its edits that follow `after`, ascending. */
export function versions(room: RoomId, of: Seq, after: Seq, min_slot: number): Promise<MessagesAnswer> {
  return get(`api/v1/rooms/${room}/messages/${of}/versions?after=${after}&limit=200&min_slot=${min_slot}`);
}

/** The pinned messages, latest pin first. */
export function pins(room: RoomId, min_slot: number): Promise<MessagesAnswer> {
  return get(`api/v1/rooms/${room}/pins?limit=200&min_slot=${min_slot}`);
}

/** Messages with files, the latest first. `before`: continues below this one. */
export function files(
  room: RoomId,
  before: Seq | undefined,
  min_slot: number,
): Promise<MessagesAnswer> {
  const page = before === undefined ? "" : `&before=${before}`;
  return get(`api/v1/rooms/${room}/files?limit=50${page}&min_slot=${min_slot}`);
}

/** Paths are relative: a proxy may serve the page and the API below a path of its host. */
export async function get<Answer>(path: string): Promise<Answer> {
  try {
    return await request<Answer>(path, { method: "GET" });
  } catch (error) {
    if ((error as RequestFailed).code !== "overloaded") throw error;
    // One retry hides a short peak from the user.
    await new Promise((resolve) => setTimeout(resolve, backoffMs(0, Math.random, retryMsOf(error))));
    return request<Answer>(path, { method: "GET" });
  }
}

export function withBody(method: "POST" | "PATCH" | "PUT", body: object): RequestInit {
  return {
    method,
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(body),
  };
}

/** The view sets `ask`, which has the user confirm their session and returns the request to send then. */
export const confirmation: { ask?: (refused: RequestInit) => Promise<RequestInit> } = {};

/** Rejects with `RequestFailed`, or with `RequestCancelled` if the user declines a confirmation. */
export async function request<Answer>(path: string, init: RequestInit): Promise<Answer> {
  try {
    return await sendInTurn(path, init);
  } catch (error) {
    if ((error as RequestFailed).code !== "confirmation_needed" || !confirmation.ask) throw error;
    // In place, so that a caller who repeats the request after a lost answer repeats the confirmed one.
    return sendInTurn(path, Object.assign(init, await confirmation.ask(init)));
  }
}

/** The write limit asks for short pauses. Other limits ask for longer ones, which the user must be told about. */
const TURN_PAUSE_MS_MAX = 500;
const TURN_ATTEMPTS_MAX = 10;

/** Waits out the write limit, which the outbox can use up for a moment. A rejected write has had no effect. */
async function sendInTurn<Answer>(path: string, init: RequestInit): Promise<Answer> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await send(path, init);
    } catch (error) {
      const pauseMs = (error as RequestFailed).code === "rate_limited" ? retryMsOf(error) : undefined;
      if (pauseMs === undefined || pauseMs > TURN_PAUSE_MS_MAX || attempt === TURN_ATTEMPTS_MAX) throw error;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }
}

async function send<Answer>(path: string, init: RequestInit): Promise<Answer> {
  let response: Response;
  let text: string;
  try {
    response = await fetch(path, {
      ...init,
      cache: "no-store",
      signal: AbortSignal.timeout(ANSWER_MS_MAX),
    });
    text = await response.text();
  } catch (error) {
    throw new RequestFailed("internal", String(error), true);
  }
  const answer = parse(text) as (Answer & Partial<ErrorAnswer>) | undefined;
  // A successful response may have a text named `error`, such as the reason why a test mail failed.
  if (typeof answer?.error === "object") throw failureOf(response, answer.error);
  if (!response.ok) throw failureOf(response);
  return answer as Answer;
}

/** `error` is missing if a proxy has answered. */
export function failureOf({ status, headers }: Response, error?: ErrorAnswer["error"]): RequestFailed {
  const header = headers.get("Retry-After") ?? "";
  const headerMs = /^\d+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - Date.now();
  const retryMs = error?.retry_ms ?? (headerMs > 0 ? Math.min(headerMs, RETRY_AFTER_MS_MAX) : undefined);
  if (error !== undefined) return RequestFailed.of(error, retryMs);
  if (status === 429) return new RequestFailed("rate_limited", "status 429", true, retryMs);
  return new RequestFailed("internal", `status ${status}`, status >= 500, retryMs);
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
