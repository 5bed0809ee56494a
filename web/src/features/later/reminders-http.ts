// Reminders: a bot sends the user a direct message at a chosen time.

import type { AddReminder } from "../../generated/api.ts";
import { request, withBody } from "../../core/http/api.ts";

/** A retry with the same `cid` does not add a second reminder. */
export async function addReminder(body: AddReminder): Promise<void> {
  await request("api/v1/reminders", withBody("POST", body));
}

export async function deleteReminder(id: string): Promise<void> {
  await request(`api/v1/reminders/${id}`, { method: "DELETE" });
}
