// Observes a call from inside the page, using only browser APIs.

/** Runs in the page before the call starts, and defines `window.probe`. */
export function installProbe() {
  const connections = [];
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(...args) {
      super(...args);
      connections.push(this);
    }
  };

  const players = new Set();
  const source = Object.getOwnPropertyDescriptor(HTMLMediaElement.prototype, "srcObject");
  Object.defineProperty(HTMLMediaElement.prototype, "srcObject", {
    ...source,
    set(stream) {
      players.add(this);
      source.set.call(this, stream);
    },
  });

  // Noise suppression and echo cancellation would remove a steady tone.
  const capture = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  const unprocessed = { echoCancellation: false, noiseSuppression: false, autoGainControl: false };
  navigator.mediaDevices.getUserMedia = ({ audio, video }) =>
    capture({ video, audio: audio ? { ...audio, ...unprocessed } : false });

  const audibleTracks = () =>
    [...players]
      .filter((player) => !player.paused && !player.muted && player.volume > 0)
      .flatMap((player) => player.srcObject?.getAudioTracks() ?? [])
      .filter((track) => track.readyState === "live");

  /** The amplitude of one frequency, from 0 to 1. */
  function amplitude(samples, rate, hertz) {
    let [real, imaginary] = [0, 0];
    for (let index = 0; index < samples.length; index += 1) {
      real += samples[index] * Math.cos((2 * Math.PI * hertz * index) / rate);
      imaginary += samples[index] * Math.sin((2 * Math.PI * hertz * index) / rate);
    }
    return (2 * Math.hypot(real, imaginary)) / samples.length;
  }
  /** Chromium's fake microphone sends 0.5, and Firefox's 0.1. */
  const AUDIBLE = 0.05;

  const RATE = 48_000;

  /** Returns 50 ms of samples. Firefox does not run an AudioContext on a machine without speakers. */
  async function record(track) {
    const recorder = new MediaRecorder(new MediaStream([track]));
    const recorded = new Promise((resolve) => recorder.addEventListener("dataavailable", resolve));
    recorder.start();
    setTimeout(() => recorder.stop(), 500);
    const bytes = await (await recorded).data.arrayBuffer();
    const audio = await new OfflineAudioContext(1, 1, RATE).decodeAudioData(bytes);
    return audio.getChannelData(0).slice(-0.15 * RATE, -0.1 * RATE);
  }

  let meter;
  window.probe = {
    /** Returns those of the frequencies that the page is playing, once for each track that has them. */
    async tones(frequencies) {
      const recordings = await Promise.all(audibleTracks().map(record));
      return recordings.flatMap((samples) =>
        frequencies.filter((hertz) => amplitude(samples, RATE, hertz) > AUDIBLE),
      );
    },

    /** The selected candidates and the decoded video frames of each open connection. */
    connections: () =>
      Promise.all(
        connections
          .filter((connection) => connection.connectionState !== "closed")
          .map(async (connection) => {
            const stats = new Map(await connection.getStats());
            const all = [...stats.values()];
            const selected = all.find((one) => one.selectedCandidatePairId)?.selectedCandidatePairId;
            const pair = stats.get(selected);
            return {
              local: stats.get(pair?.localCandidateId),
              remote: stats.get(pair?.remoteCandidateId),
              frames: all.reduce(
                (sum, one) => sum + (one.type === "inbound-rtp" ? (one.framesDecoded ?? 0) : 0),
                0,
              ),
            };
          }),
      ),

    /** The peer with the lower id makes the offer. Joins again until the random id is in the right half. */
    setOfferer(isOfferer) {
      const send = window.fetch;
      window.fetch = async (url, options) => {
        for (;;) {
          const response = await send(url, options);
          if (!String(url).endsWith("/huddle") || !response.ok) return response;
          const isLow = (await response.clone().json()).peer < "8";
          if (isLow === isOfferer) return response;
        }
      };
    },

    /** Everything that the other browsers have said about their addresses. */
    remoteDescriptions: () => connections.map((connection) => connection.remoteDescription?.sdp).join("\n"),

    /** The number of videos on the screen, including the user's own. */
    videos: () =>
      [...document.querySelectorAll("video")].filter(
        (one) => one.videoWidth > 0 && !one.paused && one.checkVisibility(),
      ).length,

    /** Starts to examine every 10 ms of the one track that is playing. Only Chromium has this API. */
    startGapMeter(hertz) {
      const [track] = audibleTracks();
      meter = { longestMs: 0, blocks: 0 };
      let lastHeard;
      const write = (block) => {
        const samples = new Float32Array(block.numberOfFrames);
        block.copyTo(samples, { planeIndex: 0, format: "f32-planar" });
        if (amplitude(samples, block.sampleRate, hertz) > AUDIBLE) {
          const gapMs = (block.timestamp - (lastHeard ?? block.timestamp)) / 1000;
          meter.longestMs = Math.max(meter.longestMs, Math.round(gapMs));
          meter.blocks += 1;
          lastHeard = block.timestamp + block.duration;
        }
        block.close();
      };
      // The buffer keeps a busy main thread from losing blocks.
      new MediaStreamTrackProcessor({ track, maxBufferSize: 3000 }).readable.pipeTo(
        new WritableStream({ write }),
      );
    },

    /** `blocks` counts those with the tone. A gap is included in `longestMs` once the tone is back. */
    gapMeter: () => meter,
  };
}
