// Changes of groups over HTTP (docs/protocol.md, section 1.7).

import type { ChangeGroup, CreateGroup } from "../../generated/api.ts";
import { request, withBody } from "../../core/http/api.ts";
import { newCid } from "../../core/store/session.ts";
import { inBatches, type Subject, type Task } from "../bulk/tasks.ts";

/** Returns the id of the group. */
export async function createGroup(body: CreateGroup): Promise<number> {
  return (await request<{ id: number }>("api/v1/groups", withBody("POST", body))).id;
}

export async function changeGroup(id: number, body: ChangeGroup): Promise<void> {
  await request(`api/v1/groups/${id}`, withBody("PATCH", body));
}

export function addingToGroup(id: number, people: readonly Subject[]): Task[] {
  return inBatches(people, (add) => changeGroup(id, { cid: newCid(), add }));
}

export async function deleteGroup(id: number): Promise<void> {
  await request(`api/v1/groups/${id}`, { method: "DELETE" });
}
