// The dialog for choosing a microphone, a speaker and a camera.

import { useId } from "preact/hooks";

import { teamSettings } from "../../../core/store/team.ts";
import { Dialog } from "../../../ui/dialog.tsx";
import { chooseDevice, chosenDevices, type DeviceKind, devices } from "../call/call.ts";
import { panelWords } from "./texts/words.ts";

export function DevicesDialog({ close }: { close(): void }) {
  return (
    <Dialog title={panelWords.value.controls.devices} close={close}>
      <div class="huddle-devices">
        <DeviceField kind="microphone" />
        {devices.value.speaker.length > 0 && <DeviceField kind="speaker" />}
        <DeviceField kind="camera" />
        <PrivacyNote />
      </div>
    </Dialog>
  );
}

export function PrivacyNote() {
  const text = panelWords.value.privacy;
  return (
    <p class="hint" data-testid="huddle-privacy">
      {teamSettings.value?.huddles === "relay_only" ? text.relayed : text.direct}
    </p>
  );
}

function DeviceField({ kind }: { kind: DeviceKind }) {
  const id = useId();
  const text = panelWords.value.devices;
  // Chromium lists the system's default as an extra device.
  const choices = devices.value[kind].filter((device) => device.id !== "default");
  return (
    <div>
      <label for={id}>{text[kind]}</label>
      <select
        id={id}
        class="field"
        data-testid={`huddle-device-${kind}`}
        value={chosenDevices.value[kind] ?? ""}
        onChange={({ currentTarget }) => chooseDevice(kind, currentTarget.value || undefined)}
      >
        <option value="">{text.default}</option>
        {choices.map((device, index) => (
          <option key={device.id} value={device.id}>
            {device.label || text.unnamed(index + 1)}
          </option>
        ))}
      </select>
    </div>
  );
}
