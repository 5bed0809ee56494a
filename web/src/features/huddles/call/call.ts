// The public interface of the media engine. A tab has at most one call. The engine plays remote audio itself.

import { batch } from "@preact/signals";

import type { RoomId } from "../../../core/protocol/event.ts";
import { callRoom } from "../../../core/store/huddles.ts";
import type { Workspace } from "../../../core/store/workspace.ts";
import { ActiveCall } from "./active-call.ts";
import { type EndReason, NO_MEDIA, ownMedia, participants, problem, status } from "./state.ts";

export { chooseDevice, chosenDevices, type Device, type DeviceKind, devices } from "./devices.ts";
export type { CallMedia, CallParticipant, CallStatus, DeviceProblem, EndReason } from "./state.ts";
export { ownMedia, participants, problem, status } from "./state.ts";

/** Browsers on phones cannot share the screen. */
export const canShareScreen = navigator.mediaDevices?.getDisplayMedia !== undefined;

let active: ActiveCall | undefined;

/** Starts or joins the room's huddle, after leaving any other one. `status` reports failures. */
export function join(workspace: Workspace, room: RoomId): void {
  if (callRoom.peek() === room) return;
  const ended = (reason?: EndReason) =>
    batch(() => {
      leave();
      if (reason !== undefined) status.value = { kind: "ended", reason, room };
    });
  batch(() => {
    if (!isSecureContext) return ended("insecure");
    if (!window.RTCPeerConnection || !navigator.mediaDevices) return ended("unsupported");
    leave();
    callRoom.value = room;
    status.value = { kind: "connecting" };
    active = new ActiveCall(workspace, room, ended);
  });
}

/** Also dismisses the status `ended`. */
export function leave(): void {
  batch(() => {
    active?.stop();
    active = callRoom.value = problem.value = undefined;
    ownMedia.value = NO_MEDIA;
    participants.value = [];
    status.value = { kind: "idle" };
  });
}

export function setMuted(isMuted: boolean): void {
  active?.capture.setMuted(isMuted);
}

/** `problem` reports failures. */
export function setCamera(isOn: boolean): void {
  active?.capture[isOn ? "turnOn" : "turnOff"]("camera");
}

/** Call it directly from a click, because browsers require a user gesture. */
export function setScreen(isOn: boolean): void {
  active?.capture[isOn ? "turnOn" : "turnOff"]("screen");
}
