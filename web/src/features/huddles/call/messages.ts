// What two browsers send each other. The other one may be hostile, so everything received is validated.

export interface Description {
  /** Identifies the offerer's `RTCPeerConnection`. A newer one has a higher number. */
  connection: number;
  /** The number of ICE restarts on that connection. */
  round: number;
  sdp: string;
  /** All candidates of this round so far, so that any message makes up for the lost ones. */
  candidates: readonly string[];
}

/** Sent through the gateways. Each one may be lost or repeated. */
export type Signal =
  | ({ type: "description" } & Description)
  /** The answerer has no connection, and asks for the offer of a new one. */
  | { type: "connect" }
  /** The answerer asks for the ICE restart that follows this round. */
  | { type: "restart"; connection: number; round: number };

export interface MediaState {
  isMuted: boolean;
  hasCamera: boolean;
  hasScreen: boolean;
}

/** Sent on the data channel, which works without the servers. */
export type DirectMessage = ({ type: "state" } & MediaState) | { type: "bye" };

/** With these limits, a signal fits into the gateway's 24 KiB. */
export const CANDIDATES_MAX = 40;
const CANDIDATE_LENGTH_MAX = 300;
const SDP_LENGTH_MAX = 11_000;
const DIRECT_LENGTH_MAX = 1_000;

/** Microphone, camera, screen and the data channel. */
const MEDIA_SECTIONS = "m=audio,m=video,m=video,m=application";

export function parseSignal(data: unknown): Signal | undefined {
  const { type, connection, round, sdp, candidates } = fieldsOf(data);
  if (type === "connect") return { type };
  if (!isCount(connection) || !isCount(round)) return undefined;
  if (type === "restart") return { type, connection, round };
  if (type !== "description" || typeof sdp !== "string" || !Array.isArray(candidates)) return undefined;
  if (sdp.length > SDP_LENGTH_MAX || sdp.match(/^m=\w*/gm)?.join() !== MEDIA_SECTIONS) return undefined;
  return {
    type,
    connection,
    round,
    sdp,
    candidates: candidates.slice(0, CANDIDATES_MAX).filter(isCandidate),
  };
}

export function parseDirectMessage(data: unknown): DirectMessage | undefined {
  if (typeof data !== "string" || data.length > DIRECT_LENGTH_MAX) return undefined;
  const { type, isMuted, hasCamera, hasScreen } = fieldsOf(data);
  if (type === "bye") return { type };
  if (type !== "state") return undefined;
  return { type, isMuted: isMuted === true, hasCamera: hasCamera === true, hasScreen: hasScreen === true };
}

function fieldsOf(data: unknown): Record<string, unknown> {
  try {
    return Object(JSON.parse(String(data)));
  } catch {
    return {};
  }
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isCandidate(value: unknown): value is string {
  return (
    typeof value === "string" && value.length <= CANDIDATE_LENGTH_MAX && /^candidate:[ -~]+$/.test(value)
  );
}
