// One `RTCPeerConnection`, and the playback of its audio.
//
// The three transceivers are negotiated once. Muting, the camera and the screen only swap tracks and send a message
// on the data channel, so they work while the servers are down.

import type { Negotiable } from "./link.ts";
import { CANDIDATES_MAX, type DirectMessage, type MediaState, parseDirectMessage } from "./messages.ts";
import { cameraEncoding, isPoor, type Sample, SpeechDetector, screenEncoding } from "./quality.ts";
import { type CallMedia, NO_MEDIA } from "./state.ts";

export interface Outgoing {
  microphone: MediaStreamTrack | undefined;
  camera: MediaStreamTrack | undefined;
  screen: MediaStreamTrack | undefined;
  isMuted: boolean;
  /** The number of peers that get these tracks. */
  peers: number;
}

export interface PeerConnectionOptions {
  /** Read again for each ICE restart, because TURN credentials expire. */
  configuration(): RTCConfiguration;
  outgoing(): Outgoing;
  described(): void;
  left(): void;
}

/** Every browser has these codecs. Offering all others would triple the size of the SDP. */
const CODECS = /\/(opus|vp8|rtx)$/i;
/** Closing a connection discards what it has not sent yet. */
const GOODBYE_MS = 500;
/** Quality is judged over this many calls of `measure`. */
const SAMPLES = 5;

export class PeerConnection implements Negotiable {
  local: Negotiable["local"];
  hasPoorConnection = false;

  private readonly options: PeerConnectionOptions;
  private readonly rtc: RTCPeerConnection;
  private readonly channel: RTCDataChannel;
  private readonly audio = new Audio();
  private readonly speech = new SpeechDetector();
  private readonly remoteCandidates = new Set<string>();
  private localCandidates: string[] = [];
  /** Microphone, camera and screen. */
  private streams: MediaStream[] = [];
  private remote: MediaState | undefined;
  private samples: Sample[] = [];
  private queue = Promise.resolve();

  constructor(options: PeerConnectionOptions) {
    this.options = options;
    this.rtc = new RTCPeerConnection(this.configuration);
    this.rtc.onicecandidate = ({ candidate }) => {
      if (!candidate?.candidate || this.localCandidates.length >= CANDIDATES_MAX) return;
      this.localCandidates.push(candidate.candidate);
      options.described();
    };
    this.channel = this.rtc.createDataChannel("state", { negotiated: true, id: 0 });
    this.channel.onopen = () => this.sendMedia();
    this.channel.onmessage = ({ data }) => {
      const message = parseDirectMessage(data);
      if (message?.type === "state") this.remote = message;
      if (message?.type === "bye") options.left();
    };
  }

  get state(): Negotiable["state"] {
    const { connectionState } = this.rtc;
    if (connectionState === "closed" || this.channel.readyState === "closed") return "closed";
    if (connectionState === "failed") return "failed";
    return connectionState === "connected" && this.channel.readyState === "open" ? "up" : "down";
  }

  get media(): CallMedia {
    if (this.remote === undefined) return NO_MEDIA;
    const { isMuted, hasCamera, hasScreen } = this.remote;
    const isAudible = !isMuted && this.state === "up";
    const level = this.rtc.getReceivers()[0]?.getSynchronizationSources()[0]?.audioLevel ?? 0;
    return {
      isMuted,
      isSpeaking: isAudible && this.speech.isSpeaking(level, performance.now()),
      camera: hasCamera ? this.streams[1] : undefined,
      screen: hasScreen ? this.streams[2] : undefined,
    };
  }

  offer(): void {
    this.negotiate(async () => {
      if (this.streams.length > 0) return this.rtc.restartIce();
      for (const kind of ["audio", "video", "video"]) {
        const codecs = RTCRtpReceiver.getCapabilities(kind)?.codecs.filter(({ mimeType }) =>
          CODECS.test(mimeType),
        );
        // Firefox has `setCodecPreferences` from version 128 on.
        this.rtc.addTransceiver(kind).setCodecPreferences?.(codecs ?? []);
      }
    });
  }

  accept(sdp: string): void {
    this.remoteCandidates.clear();
    if (this.rtc.signalingState === "have-local-offer")
      this.enqueue(() => this.rtc.setRemoteDescription({ type: "answer", sdp }));
    else this.negotiate(() => this.rtc.setRemoteDescription({ type: "offer", sdp }));
  }

  addCandidates(candidates: readonly string[]): void {
    for (const candidate of candidates) {
      if (this.remoteCandidates.has(candidate) || this.remoteCandidates.size >= CANDIDATES_MAX) continue;
      this.remoteCandidates.add(candidate);
      // One candidate that this browser cannot use must not end the connection.
      this.enqueue(() => this.rtc.addIceCandidate({ candidate, sdpMLineIndex: 0 }).catch(() => {}));
    }
  }

  /** Call it when the result of `outgoing` changes. */
  sendMedia(): void {
    this.enqueue(async () => {
      const { microphone, camera, screen, isMuted, peers } = this.options.outgoing();
      const tracks = [microphone, camera, screen];
      const encodings = [{}, cameraEncoding(peers, camera?.getSettings() ?? {}), screenEncoding(peers)];
      for (const [index, { sender }] of this.rtc.getTransceivers().entries()) {
        await sender.replaceTrack(tracks[index] ?? null);
        const parameters = sender.getParameters();
        Object.assign(parameters.encodings[0] ?? {}, encodings[index]);
        // The call is still usable in a browser that rejects a limit.
        await sender.setParameters(parameters).catch(() => {});
      }
      this.send({ type: "state", isMuted, hasCamera: camera !== undefined, hasScreen: screen !== undefined });
    });
  }

  setSpeaker(id: string | undefined): void {
    // If the speaker has just been unplugged, the previous one stays in use.
    this.audio.setSinkId?.(id ?? "").catch(() => {});
  }

  async measure(): Promise<void> {
    if (this.state !== "up") return;
    const sample = { received: 0, lost: 0, roundTripMs: 0 };
    const report = await this.rtc.getStats().catch(() => undefined);
    report?.forEach((entry) => {
      if (entry.kind !== "audio") return;
      if (entry.type === "remote-inbound-rtp") sample.roundTripMs = (entry.roundTripTime ?? 0) * 1_000;
      if (entry.type !== "inbound-rtp") return;
      sample.received = entry.packetsReceived;
      sample.lost = entry.packetsLost;
    });
    this.samples = [...this.samples, sample].slice(-SAMPLES);
    this.hasPoorConnection = isPoor(this.samples[0] ?? sample, sample);
  }

  /** Tells the peer that this user has left, and closes the connection. */
  leave(): void {
    this.send({ type: "bye" });
    this.audio.srcObject = null;
    setTimeout(() => this.close(), GOODBYE_MS);
  }

  close(): void {
    this.audio.srcObject = null;
    this.rtc.close();
  }

  private get configuration(): RTCConfiguration {
    return { ...this.options.configuration(), bundlePolicy: "max-bundle" };
  }

  /** Creates the local description of a new round, after `prepare`. */
  private negotiate(prepare: () => Promise<void>): void {
    this.local = undefined;
    this.enqueue(async () => {
      const isFirst = this.streams.length === 0;
      if (!isFirst) this.renewCredentials();
      await prepare();
      if (isFirst) this.startMedia();
      this.localCandidates = [];
      await this.rtc.setLocalDescription();
      const sdp = withoutStrayFeedback(this.rtc.localDescription?.sdp ?? "");
      this.local = { sdp, candidates: this.localCandidates };
      this.options.described();
    });
  }

  private renewCredentials(): void {
    try {
      this.rtc.setConfiguration(this.configuration);
    } catch {
      // Some browsers cannot change their ICE servers. If the restart then fails, the link opens a new connection.
    }
  }

  private startMedia(): void {
    const transceivers = this.rtc.getTransceivers();
    for (const transceiver of transceivers) transceiver.direction = "sendrecv";
    this.streams = transceivers.map(({ receiver }) => new MediaStream([receiver.track]));
    // Browsers allow autoplay while the page captures the microphone.
    this.audio.autoplay = true;
    this.audio.srcObject = this.streams[0] ?? null;
  }

  /** Runs the steps in order. After a failure, such as an invalid SDP, the link opens a new connection. */
  private enqueue(step: () => Promise<void>): void {
    this.queue = this.queue.then(step).catch(() => this.close());
  }

  private send(message: DirectMessage): void {
    if (this.channel.readyState === "open") this.channel.send(JSON.stringify(message));
  }
}

/** Firefox keeps the `rtcp-fb` lines of codecs that it does not offer, and Chromium rejects such an offer. */
function withoutStrayFeedback(sdp: string): string {
  return sdp.replace(/^a=rtcp-fb:(\d+) .*\r\n/gm, (line, type) =>
    sdp.includes(`a=rtpmap:${type} `) ? line : "",
  );
}
