// Slash commands and buttons of other programs, and webhooks that send them messages (docs/protocol.md, section 1).

import type {
  BlockAction,
  BlockActionAnswer,
  BlockOptionsAnswer,
  CommandAnswer,
  CommandEntry,
  CommandsAnswer,
  CreateOutgoingHook,
  FindBlockOptions,
  HookAnswer,
  OutgoingHookEntry,
  OutgoingHooksAnswer,
} from "../../generated/api.ts";
import type { RoomId, Seq } from "../protocol/event.ts";
import { get, request, withBody } from "./api.ts";
import { triggerTab } from "./triggers.ts";

export async function programCommands(): Promise<CommandEntry[]> {
  return (await get<CommandsAnswer>("api/v1/commands")).commands;
}

/** Not to be repeated: the program may do its work twice. */
export function runProgramCommand(room: RoomId, text: string): Promise<CommandAnswer> {
  return request(`api/v1/rooms/${room}/commands`, withBody("POST", { text, tab: triggerTab() }));
}

/** Not to be repeated either. */
export function sendBlockAction(room: RoomId, action: BlockAction): Promise<BlockActionAnswer> {
  return request(`api/v1/rooms/${room}/actions`, withBody("POST", { ...action, tab: triggerTab() }));
}

export function findBlockOptions(room: RoomId, search: FindBlockOptions): Promise<BlockOptionsAnswer> {
  return request(`api/v1/rooms/${room}/options`, withBody("POST", search));
}

export function blockImageAddress(room: RoomId, seq: Seq, id: string): string {
  return `api/v1/rooms/${room}/messages/${seq}/images/${encodeURIComponent(id)}`;
}

export async function outgoingHooks(): Promise<OutgoingHookEntry[]> {
  return (await get<OutgoingHooksAnswer>("api/v1/outgoing-hooks")).hooks;
}

export async function createOutgoingHook(body: CreateOutgoingHook): Promise<number> {
  return (await request<HookAnswer>("api/v1/outgoing-hooks", withBody("POST", body))).id;
}
