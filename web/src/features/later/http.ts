// Saved messages, reminders of messages and scheduled messages (docs/protocol.md, section 1.5).

import type {
  ChangeScheduled,
  LaterAnswer,
  MoveReminder,
  NewMessage,
  RemindOfMessage,
  ScheduleMessage,
} from "../../generated/api.ts";
import type { Cid, RoomId, Seq } from "../../core/protocol/event.ts";
import { get, request, withBody } from "../../core/http/api.ts";

const PATH = "api/v1/later";

/** `withMessages`: adds the messages that the entries refer to, up to 2 MiB of them. */
export function lists(withMessages: boolean, minSlot: number): Promise<LaterAnswer> {
  return get(`${PATH}?messages=${withMessages}&min_slot=${minSlot}`);
}

export function setSaved(room: RoomId, seq: Seq, isSaved: boolean): Promise<void> {
  return request(`${PATH}/saved/${room}/${seq}`, { method: isSaved ? "PUT" : "DELETE" });
}

export function remindOf(body: RemindOfMessage): Promise<void> {
  return request(`${PATH}/reminders`, withBody("POST", body));
}

export function moveReminder(id: string, body: MoveReminder): Promise<void> {
  return request(`${PATH}/reminders/${id}`, withBody("PATCH", body));
}

/** The `cid` becomes the id of the scheduled message. */
export function schedule(body: ScheduleMessage): Promise<void> {
  return request(`${PATH}/scheduled`, withBody("POST", body));
}

export function changeScheduled(id: Cid, body: ChangeScheduled): Promise<void> {
  return request(`${PATH}/scheduled/${id}`, withBody("PATCH", body));
}

export function sendScheduled(id: Cid, cid: Cid): Promise<void> {
  return request(`${PATH}/scheduled/${id}/send`, withBody("POST", { cid }));
}

/** Also deletes its files. */
export function deleteScheduled(id: Cid): Promise<void> {
  return request(`${PATH}/scheduled/${id}`, { method: "DELETE" });
}

/** Posts past the outbox, for a dialog that stays open until it has the answer. */
export function postMessage(room: RoomId, body: NewMessage): Promise<void> {
  return request(`api/v1/rooms/${room}/messages`, withBody("POST", body));
}
