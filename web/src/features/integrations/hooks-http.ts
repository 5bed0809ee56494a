// Webhooks over HTTP (docs/protocol.md, section 1).

import type { CreateHook, HookEntry, HooksAnswer } from "../../generated/api.ts";
import { get, request, withBody } from "../../core/http/api.ts";

export async function hooks(): Promise<HookEntry[]> {
  return (await get<HooksAnswer>("api/v1/hooks")).hooks;
}

export async function createHook(body: CreateHook): Promise<void> {
  await request("api/v1/hooks", withBody("POST", body));
}

export async function deleteHook(id: number): Promise<void> {
  await request(`api/v1/hooks/${id}`, { method: "DELETE" });
}
