// How much video to send, and when a connection counts as poor or a person as speaking.

/** In a mesh, each peer gets its own encoding, so the upload and the CPU are divided among the peers. */
export function cameraEncoding(
  peers: number,
  { width = 0, height = 0 }: { width?: number; height?: number },
) {
  const lines = peers <= 1 ? 720 : peers <= 3 ? 360 : 240;
  return {
    maxBitrate: Math.min(1_200_000, Math.floor(1_800_000 / peers)),
    maxFramerate: peers <= 3 ? 30 : 15,
    // The shorter side, because a phone's image is upright.
    scaleResolutionDownBy: Math.max(1, Math.min(width, height) / lines),
  };
}

/** A screen loses frames instead of pixels, so that its text stays readable. */
export function screenEncoding(peers: number) {
  return {
    maxBitrate: Math.min(2_000_000, Math.floor(3_500_000 / peers)),
    maxFramerate: peers <= 3 ? 15 : 5,
  };
}

/** The packet counts are totals for the received audio. */
export interface Sample {
  received: number;
  lost: number;
  roundTripMs: number;
}

const LOSS_MAX = 0.08;
const ROUND_TRIP_MS_MAX = 600;

export function isPoor(earlier: Sample, latest: Sample): boolean {
  const lost = latest.lost - earlier.lost;
  const sent = lost + latest.received - earlier.received;
  return lost > sent * LOSS_MAX || latest.roundTripMs > ROUND_TRIP_MS_MAX;
}

/** About -40 dBFS. */
const SPEECH_LEVEL_MIN = 0.01;
/** Bridges the pauses between words. */
const SPEECH_HOLD_MS = 700;

export class SpeechDetector {
  private heardAtMs = Number.NEGATIVE_INFINITY;

  /** `level` is linear, from 0 to 1. */
  isSpeaking(level: number, nowMs: number): boolean {
    if (level >= SPEECH_LEVEL_MIN) this.heardAtMs = nowMs;
    return nowMs - this.heardAtMs < SPEECH_HOLD_MS;
  }
}
