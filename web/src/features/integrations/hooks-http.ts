// Webhooks over HTTP (docs/protocol.md, section 1).

import type { CreateHook, HookAnswer, HookEntry, HooksAnswer, RoomId } from "../../generated/api.ts";
import { get, request, withBody } from "../../core/http/api.ts";

export async function hooks(room?: RoomId): Promise<HookEntry[]> {
  return (await get<HooksAnswer>(`api/v1/hooks${room === undefined ? "" : `?room=${room}`}`)).hooks;
}

export async function createHook(body: CreateHook): Promise<number> {
  return (await request<HookAnswer>("api/v1/hooks", withBody("POST", body))).id;
}

export async function deleteHook(id: number): Promise<void> {
  await request(`api/v1/hooks/${id}`, { method: "DELETE" });
}
