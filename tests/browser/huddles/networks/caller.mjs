// A user whose Chromium runs on a host of its own, with a microphone that plays the user's tone.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";

import { chromium } from "@playwright/test";

import { Cluster, gatewayEnv } from "../../../support/cluster.mjs";
import { eventually } from "../../../support/waiting.mjs";
import { findChromium, OUTPUT, Person } from "../../src/page.mjs";
import { SERVER_ADDRESS } from "./network.mjs";
import { installProbe } from "./probe.mjs";

/** In hertz. No tone is a harmonic of another. */
export const TONES = { Ada: 500, Bob: 700, Cleo: 1100, Dan: 1300 };

/** One second of a sine wave as a WAV file: 16 bits, mono. */
function toneFile(hertz) {
  const rate = 48_000;
  const samples = Int16Array.from(
    { length: rate },
    (_, at) => 16_384 * Math.sin((2 * Math.PI * hertz * at) / rate),
  );
  const numbers = (Type, ...values) => Buffer.from(Type.from(values).buffer);
  return Buffer.concat([
    ...[Buffer.from("RIFF"), numbers(Uint32Array, 36 + samples.byteLength), Buffer.from("WAVEfmt ")],
    ...[numbers(Uint32Array, 16), numbers(Uint16Array, 1, 1), numbers(Uint32Array, rate, 2 * rate)],
    ...[numbers(Uint16Array, 2, 16), Buffer.from("data"), numbers(Uint32Array, samples.byteLength)],
    Buffer.from(samples.buffer),
  ]);
}

/** A small, slow video, so that two cores can run twelve encoders. */
const VIDEO_FILE = Buffer.concat([
  Buffer.from("YUV4MPEG2 W160 H120 F5:1 Ip A1:1 C420jpeg\n"),
  ...[60, 180].flatMap((shade) => [Buffer.from("FRAME\n"), Buffer.alloc(160 * 120 * 1.5, shade)]),
]);

/**
 * Starts a cluster for the test `t`, and a caller on each host, named in the order of `TONES`.
 * @param {import("node:test").TestContext} t
 * @param {import("./network.mjs").Host[]} hosts
 * @param {{settings?: object, replicas?: number, gateways?: number}} [options] `settings`: those of the gateways
 */
export async function startCallers(t, hosts, { settings = {}, ...sizes } = {}) {
  const cluster = await Cluster.start({ ...sizes, env: gatewayEnv(settings) });
  const folder = await mkdtemp(path.join(tmpdir(), "chatterbox-callers-"));
  const callers = [];
  t.after(async () => {
    for (const caller of callers) await caller.stop(t);
    await rm(folder, { recursive: true });
    await cluster.stop();
    assert.deepEqual(
      callers.flatMap(({ person }) => person?.errors ?? []),
      [],
    );
  });
  for (const [index, host] of hosts.entries()) {
    const caller = Object.assign(new Caller(), { host, name: Object.keys(TONES)[index] });
    callers.push(caller);
    await caller.start(cluster, index % cluster.urls.length, folder);
  }
  return { cluster, callers };
}

class Caller {
  async start(cluster, gateway, folder) {
    const [program, audio, video] = ["sh", "wav", "y4m"].map((ending) =>
      path.join(folder, `${this.name}.${ending}`),
    );
    await writeFile(program, `#!/bin/sh\nexec ${this.host.wrapper.join(" ")} '${findChromium()}' "$@"\n`, {
      mode: 0o755,
    });
    await writeFile(audio, toneFile(TONES[this.name]));
    await writeFile(video, VIDEO_FILE);
    const args = [
      ...["--disable-gpu", "--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream"],
      ...[`--use-file-for-fake-audio-capture=${audio}`, `--use-file-for-fake-video-capture=${video}`],
      // Only HTTPS and localhost may use a microphone.
      `--host-resolver-rules=MAP localhost ${SERVER_ADDRESS}`,
    ];
    this.browser = await chromium.launch({ executablePath: program, args });
    // With these permissions, Chromium binds its sockets to the host's address and reveals it, as for a real user.
    const context = { permissions: ["microphone", "camera"], reducedMotion: "reduce" };
    this.person = await Person.open(this.browser, cluster, this.name, { gateway, ...context });
    await this.person.page.evaluate(installProbe);
  }

  async stop(t) {
    const file = path.join(OUTPUT, `${`huddle ${t.name} ${this.name}`.replace(/\W+/g, "-")}.png`);
    if (!t.passed) await this.person?.page.screenshot({ path: file, timeout: 5_000 }).catch(() => undefined);
    await this.browser?.close();
  }

  click(testId) {
    return this.person.id(testId).click();
  }

  /** Calls a function of probe.mjs. */
  probe(name, argument) {
    return this.person.page.evaluate(([one, value]) => window.probe[one](value), [name, argument]);
  }
}

/** Waits until each caller hears the tones of all the others, and not their own. */
export async function allHearEachOther(callers) {
  for (const caller of callers) {
    const expected = callers.filter((other) => other !== caller).map(({ name }) => TONES[name]);
    await eventually(async () => {
      const heard = await caller.probe("tones", Object.values(TONES));
      assert.deepEqual(
        heard.sort(),
        expected.sort(),
        `${caller.name} hears [${heard}] instead of [${expected}] Hz`,
      );
    });
  }
}

/** Waits until each caller shows everyone's video, and has decoded new frames from all the others. */
export async function allSeeEachOther(callers) {
  for (const caller of callers) {
    const before = await caller.probe("connections");
    await eventually(async () => {
      const frames = (await caller.probe("connections")).map(
        (now, at) => now.frames - (before[at]?.frames ?? 0),
      );
      assert.equal(
        frames.filter((count) => count >= 3).length,
        callers.length - 1,
        `${caller.name} decoded [${frames}]`,
      );
      assert.equal(await caller.probe("videos"), callers.length, `the videos of ${caller.name}`);
    });
  }
}

/** Everyone joins and turns the camera on, and then hears and sees all the others. */
export async function holdHuddle(callers) {
  for (const caller of callers) await caller.click("huddle-button");
  await allHearEachOther(callers);
  for (const caller of callers) await caller.click("huddle-camera");
  await allSeeEachOther(callers);
}
