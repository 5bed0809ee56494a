// The user's microphones, cameras and speakers, and which ones they have chosen in this browser.

import { signal } from "@preact/signals";

import { storedName } from "../../../core/store/stored-name.ts";

export type DeviceKind = "microphone" | "camera" | "speaker";

export interface Device {
  id: string;
  /** Empty until the user has allowed access to this kind of device. */
  label: string;
}

type PerKind<Value> = Readonly<Record<DeviceKind, Value>>;

/** Current during a call. `speaker` is empty if the browser cannot choose one. */
export const devices = signal<PerKind<readonly Device[]>>({ microphone: [], camera: [], speaker: [] });

/** The ids of the devices to use. Undefined means the system's default, also while the chosen device is unplugged. */
export const chosenDevices = signal<PerKind<string | undefined>>({
  microphone: stored("microphone"),
  camera: stored("camera"),
  speaker: stored("speaker"),
});

function stored(kind: DeviceKind): string | undefined {
  return localStorage.getItem(storedName(kind)) || undefined;
}

export function chooseDevice(kind: DeviceKind, id: string | undefined): void {
  chosenDevices.value = { ...chosenDevices.peek(), [kind]: id };
  try {
    localStorage.setItem(storedName(kind), id ?? "");
  } catch {
    // The quota is exceeded, so the choice lasts only until the devices change.
  }
}

export async function listDevices(): Promise<void> {
  const all = await navigator.mediaDevices.enumerateDevices().catch(() => []);
  const list = (kind: MediaDeviceKind) =>
    all
      .filter((one) => one.kind === kind && one.deviceId !== "")
      .map(({ deviceId: id, label }) => ({ id, label }));
  const lists = {
    microphone: list("audioinput"),
    camera: list("videoinput"),
    speaker: "setSinkId" in HTMLMediaElement.prototype ? list("audiooutput") : [],
  };
  // Browsers hide a kind's ids until access is allowed, so an empty list does not show that a device is gone.
  const available = (kind: DeviceKind) =>
    lists[kind].length === 0 || lists[kind].some(({ id }) => id === stored(kind)) ? stored(kind) : undefined;
  devices.value = lists;
  chosenDevices.value = {
    microphone: available("microphone"),
    camera: available("camera"),
    speaker: available("speaker"),
  };
}
