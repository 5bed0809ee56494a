// The user's microphone, camera and screen during one call.

import { effect, signal, untracked } from "@preact/signals";

import { chosenDevices, listDevices } from "./devices.ts";
import { SpeechDetector } from "./quality.ts";
import { type CallMedia, type DeviceProblem, problem } from "./state.ts";

type Input = "microphone" | "camera";
type Source = Input | "screen";

const CAMERA = { width: { ideal: 1280 }, height: { ideal: 720 }, frameRate: { ideal: 30 } };
const SCREEN = { width: { max: 2560 }, height: { max: 1440 }, frameRate: { max: 15 } };

export function problemOf<Kind extends Input>(
  kind: Kind,
  error: unknown,
): DeviceProblem & `${Kind}_${string}` {
  const { name } = error as DOMException;
  const isDenied = name === "NotAllowedError" || name === "SecurityError";
  const isMissing = name === "NotFoundError" || name === "OverconstrainedError";
  return `${kind}_${isDenied ? "denied" : isMissing ? "missing" : "busy"}` as DeviceProblem &
    `${Kind}_${string}`;
}

export class Capture {
  /** Each stream has one track. */
  readonly streams = signal<Partial<Record<Source, MediaStream | undefined>>>({});
  readonly isMuted = signal(false);

  private readonly until: AbortSignal;
  /** A permission prompt can stay open for long, so only the latest request for a source counts. */
  private readonly requests = { microphone: 0, camera: 0, screen: 0 };
  private readonly context = new AudioContext();
  private readonly analyser = new AnalyserNode(this.context, { fftSize: 4096 });
  private readonly speech = new SpeechDetector();
  private meter: AudioNode | undefined;

  constructor(until: AbortSignal) {
    this.until = until;
    navigator.mediaDevices.addEventListener("devicechange", () => void listDevices(), { signal: until });
    let previous = chosenDevices.peek();
    const stopFollowing = effect(() => {
      const chosen = chosenDevices.value;
      for (const kind of ["microphone", "camera"] as const)
        if (chosen[kind] !== previous[kind] && this.streams.peek()[kind]) untracked(() => this.turnOn(kind));
      previous = chosen;
    });
    until.addEventListener("abort", () => {
      stopFollowing();
      for (const source of ["microphone", "camera", "screen"] as const) this.turnOff(source);
      void this.context.close();
    });
  }

  get media(): CallMedia {
    const samples = new Float32Array(this.analyser.fftSize);
    this.analyser.getFloatTimeDomainData(samples);
    const level = Math.sqrt(samples.reduce((sum, sample) => sum + sample * sample, 0) / samples.length);
    const { camera, screen } = this.streams.peek();
    const isMuted = this.isMuted.peek();
    return {
      isMuted,
      isSpeaking: !isMuted && this.speech.isSpeaking(level, performance.now()),
      camera,
      screen,
    };
  }

  /** The track stays live while muted. Browsers then keep running the timers of a hidden tab, and so the heartbeat. */
  setMuted(isMuted: boolean): void {
    const track = this.streams.peek().microphone?.getTracks()[0];
    if (track !== undefined) track.enabled = !isMuted;
    this.isMuted.value = isMuted;
    if (track === undefined && !isMuted) this.turnOn("microphone");
  }

  /** Reports a failure in `problem`. */
  turnOn(source: Source): void {
    this.open(source).catch((error: DOMException) => {
      if (source === "microphone") this.isMuted.value = true;
      if (source !== "screen") problem.value = problemOf(source, error);
      // Closing the browser's picker gives the same error as a denial, except for the message.
      else if (error.name !== "NotAllowedError" || /system/i.test(error.message))
        problem.value = "screen_denied";
    });
  }

  turnOff(source: Source): void {
    this.requests[source] += 1;
    this.streams.peek()[source]?.getTracks()[0]?.stop();
    this.streams.value = { ...this.streams.peek(), [source]: undefined };
  }

  /** Rejects with the browser's error. */
  async open(source: Source): Promise<void> {
    // Phones cannot open a second camera or microphone while the first one is in use.
    this.turnOff(source);
    const request = this.requests[source];
    const isCurrent = () => request === this.requests[source] && !this.until.aborted;
    const stream = await (source === "screen"
      ? navigator.mediaDevices.getDisplayMedia({ video: SCREEN })
      : openDevice(source, chosenDevices.peek()[source])
    ).catch((error) => {
      if (isCurrent()) throw error;
    });
    const track = stream?.getTracks()[0];
    if (stream === undefined || track === undefined || !isCurrent()) return track?.stop();
    // The device was unplugged, or the user has stopped sharing in the browser's own bar. Another camera might
    // show something that the user does not expect, so only the microphone is replaced.
    track.onended = () => (source === "microphone" ? this.turnOn(source) : this.turnOff(source));
    if (source === "screen") track.contentHint = "detail";
    if (source === "microphone") {
      track.enabled = !this.isMuted.peek();
      this.meter?.disconnect();
      this.meter = this.context.createMediaStreamSource(stream);
      this.meter.connect(this.analyser);
      this.context.resume().catch(() => {});
    }
    this.streams.value = { ...this.streams.peek(), [source]: stream };
    if (problem.peek()?.startsWith(source)) problem.value = undefined;
    // Browsers reveal the names of devices only after access is allowed.
    void listDevices();
  }
}

/** Falls back to the default device if the chosen one is gone. */
async function openDevice(kind: Input, id: string | undefined): Promise<MediaStream> {
  const device = id === undefined ? {} : { deviceId: { exact: id } };
  try {
    const constraints = kind === "camera" ? { video: { ...CAMERA, ...device } } : { audio: device };
    return await navigator.mediaDevices.getUserMedia(constraints);
  } catch (error) {
    if (id === undefined || !problemOf(kind, error).endsWith("missing")) throw error;
    return openDevice(kind, undefined);
  }
}
