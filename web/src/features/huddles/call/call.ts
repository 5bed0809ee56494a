// The public interface of the media engine. A tab has at most one call. The engine plays remote audio itself.

import type { RoomId } from "../../../core/protocol/event.ts";
import { callRoom } from "../../../core/store/huddles.ts";
import type { Workspace } from "../../../core/store/workspace.ts";
import { NO_MEDIA, ownMedia, status } from "./state.ts";

export { chooseDevice, chosenDevices, type Device, type DeviceKind, devices } from "./devices.ts";
export type { CallMedia, CallParticipant, CallStatus, DeviceProblem, EndReason } from "./state.ts";
export { ownMedia, participants, problem, status } from "./state.ts";

/** Browsers on phones cannot share the screen. */
export const canShareScreen = navigator.mediaDevices?.getDisplayMedia !== undefined;

/** Starts or joins the room's huddle, after leaving any other one. `status` reports failures. */
export function join(_workspace: Workspace, room: RoomId): void {
  callRoom.value = room;
  status.value = { kind: "connecting" };
}

/** Also dismisses the status `ended`. */
export function leave(): void {
  callRoom.value = undefined;
  ownMedia.value = NO_MEDIA;
  status.value = { kind: "idle" };
}

export function setMuted(isMuted: boolean): void {
  ownMedia.value = { ...ownMedia.peek(), isMuted };
}

/** `problem` reports failures. */
export function setCamera(_isOn: boolean): void {}

/** Call it directly from a click, because browsers require a user gesture. */
export function setScreen(_isOn: boolean): void {}
