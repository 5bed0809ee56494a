// Webhooks over HTTP (docs/protocol.md, section 1).

import type { CreateHook, HookAnswer, HookEntry, HooksAnswer, RoomId } from "../../generated/api.ts";
import { get, request, roomsWithIds, withBody } from "../../core/http/api.ts";
import { newCid } from "../../core/store/session.ts";

export async function hooks(room?: RoomId): Promise<HookEntry[]> {
  return (await get<HooksAnswer>(`api/v1/hooks${room === undefined ? "" : `?room=${room}`}`)).hooks;
}

export async function createHook(body: CreateHook): Promise<number> {
  return (await request<HookAnswer>("api/v1/hooks", withBody("POST", body))).id;
}

/** An announcement room rejects the posts of a webhook that is not on its exempt list. */
export async function allowToPost(hook: number, room: RoomId): Promise<void> {
  const controls = (await roomsWithIds([room]))[0]?.controls;
  if (!controls?.announcement) return;
  const exempt = [...controls.exempt, hook];
  await request(`api/v1/rooms/${room}/controls`, withBody("PATCH", { cid: newCid(), exempt }));
}

export async function deleteHook(id: number): Promise<void> {
  await request(`api/v1/hooks/${id}`, { method: "DELETE" });
}
