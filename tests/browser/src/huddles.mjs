// Steps and checks for huddles. Pass `FAKE_DEVICES` to `setUp` as `chromium`.

import { expect } from "../../support/expect.mjs";
import { api } from "./http.mjs";

/** The microphone beeps, and the two cameras and the screen show an animation. No permission prompt opens. */
export const FAKE_DEVICES = {
  flags: [
    "--use-fake-device-for-media-stream=device-count=2,fps=5",
    "--use-fake-ui-for-media-stream",
    "--allow-loopback-in-peer-connection",
  ],
};

/** Long enough for a browser to notice that a peer has vanished, on a busy machine. */
export const PATIENT = { timeout: 45_000 };

/** Starts or joins the huddle of the open room. */
export async function joinHuddle(person) {
  await person.page.evaluate(recordMedia);
  await person.id("huddle-button").click();
  await expect(person.id("huddle-panel")).toHaveAttribute("data-state", "connected");
}

export async function leaveHuddle(person) {
  await person.id("huddle-leave").click();
  await expect(person.id("huddle-panel")).toHaveCount(0);
}

/** The tile that the panel of `person` has for `other`. */
export function tileOf(person, other) {
  return person.id("huddle-person").and(person.page.locator(`[data-name="${other.name}"][data-own="false"]`));
}

/** Waits until each of these people is connected to all of the others, and shows nobody else. */
export async function inOneHuddle(...people) {
  for (const person of people) {
    const shown = () =>
      person.page
        .locator('[data-testid="huddle-person"][data-own="false"]')
        .evaluateAll((tiles) => tiles.map(({ dataset }) => `${dataset.name} ${dataset.connection}`).sort());
    const others = people.filter((other) => other !== person).map(({ name }) => `${name} connected`);
    await expect.poll(shown, { message: `the peers of ${person.name}`, ...PATIENT }).toEqual(others.sort());
  }
}

/** Waits until the audio of this many peers gets louder than silence in the page's audio elements. */
export async function hears(person, peers = 1) {
  const before = await audioEnergies(person);
  const audible = async () =>
    (await audioEnergies(person)).filter((energy, index) => energy > (before[index] ?? 0) + 0.001).length;
  await expect.poll(audible, { message: `the peers that ${person.name} hears`, ...PATIENT }).toBe(peers);
}

/** Waits until a `<video>` has shown several new frames. */
export async function plays(video) {
  const frames = () => video.evaluate((element) => element.getVideoPlaybackQuality().totalVideoFrames);
  await expect.poll(frames, PATIENT).toBeGreaterThan((await frames()) + 2);
}

/** How many microphones, cameras and screens the page is capturing. */
export function liveTracks({ page }) {
  return page.evaluate(() => recorded.tracks.filter(({ readyState }) => readyState === "live").length);
}

/** The id of a room. */
export async function roomOf(person, name) {
  return (await api(person, "GET", "/rooms")).rooms.find((room) => room.name === name).id;
}

/** For each connection. Chromium counts only audio that it plays. */
function audioEnergies({ page }) {
  return page.evaluate(() =>
    Promise.all(
      globalThis.recorded.connections.map(async (connection) => {
        const entries = [...(await connection.getStats().catch(() => [])).values()];
        return (
          entries.find(({ type, kind }) => type === "inbound-rtp" && kind === "audio")?.totalAudioEnergy ?? 0
        );
      }),
    ),
  );
}

/** Runs in the page. Collects its peer connections and captured tracks in `recorded`. */
export function recordMedia() {
  if (globalThis.recorded !== undefined) return;
  const recorded = { connections: [], tracks: [] };
  globalThis.recorded = recorded;
  globalThis.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration) {
      super(configuration);
      recorded.connections.push(this);
    }
  };
  for (const method of ["getUserMedia", "getDisplayMedia"]) {
    const capture = navigator.mediaDevices[method].bind(navigator.mediaDevices);
    navigator.mediaDevices[method] = async (constraints) => {
      const stream = await capture(constraints);
      recorded.tracks.push(...stream.getTracks());
      return stream;
    };
  }
}
