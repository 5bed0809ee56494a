// What the views show of this tab's call. Only the files in this folder write these signals.

import { signal } from "@preact/signals";

import type { RoomId } from "../../../core/protocol/event.ts";
import type { UserId } from "../../../generated/api.ts";

export type DeviceProblem = `${"microphone" | "camera"}_${"denied" | "missing" | "busy"}`;

export type EndReason =
  /** Browsers give no microphone to a page on plain HTTP. */
  | "insecure"
  /** WebRTC is disabled in this browser. */
  | "unsupported"
  | "microphone_denied"
  | "microphone_missing"
  | "microphone_busy"
  | "full"
  /** An admin has turned huddles off. */
  | "off"
  /** The user may not post in the room, or a block has closed the conversation. */
  | "forbidden"
  | "turn_missing"
  | "too_often"
  /** The user has joined from another tab or device. */
  | "moved"
  /** The user was removed from the room, or the room was archived. */
  | "access_lost"
  | "no_answer"
  /** The device slept, or reached neither the servers nor a peer for 40 seconds. */
  | "interrupted"
  /** The servers did not respond, so the call could not start. */
  | "unavailable";

export type CallStatus =
  /** There is no call. Also the status after `leave`. */
  | { kind: "idle" }
  /** Waiting for the microphone or the gateway. */
  | { kind: "connecting" }
  | { kind: "connected" }
  /** The call goes on, but nobody can join it. */
  | { kind: "servers_unreachable" }
  /** Stays until the next `join` or `leave`. */
  | { kind: "ended"; reason: EndReason; room: RoomId };

export interface CallMedia {
  isMuted: boolean;
  isSpeaking: boolean;
  /** Video only, and undefined while it is off. A stream keeps its identity while it is on. */
  camera: MediaStream | undefined;
  screen: MediaStream | undefined;
}

export interface CallParticipant extends CallMedia {
  id: UserId;
  name: string;
  peer: string;
  /** `failed`: a network probably blocks the connection. The attempts continue. */
  connection: "connecting" | "connected" | "reconnecting" | "failed";
  hasPoorConnection: boolean;
}

export const NO_MEDIA: CallMedia = {
  isMuted: false,
  isSpeaking: false,
  camera: undefined,
  screen: undefined,
};

export const status = signal<CallStatus>({ kind: "idle" });

export const ownMedia = signal(NO_MEDIA);

/** The other people, in the order in which they appeared. */
export const participants = signal<readonly CallParticipant[]>([]);

/** The latest failure that did not end the call. The view clears it after reporting it. */
export const problem = signal<DeviceProblem | "screen_denied" | undefined>(undefined);
