// The team setting for keeping recent messages on devices. Admins and owners change it.

import { changeTeam, teamSettings } from "../../core/store/team.ts";
import { Failure } from "../../ui/failure.tsx";
import { tell } from "../../ui/toast.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { deviceHistoryWords } from "./texts/words.ts";

export function DeviceHistorySetting() {
  const text = deviceHistoryWords.value;
  const { busy, failure, send } = useRequest();
  const isOn = teamSettings.value?.device_history;
  // An older gateway does not have the setting.
  if (isOn === undefined) return null;
  const toggle = () =>
    send(
      () => changeTeam({ device_history: !isOn }),
      () => tell(isOn ? text.disabled : text.enabled),
    );
  return (
    <div class="dialog-part">
      <label class="choice">
        <input
          type="checkbox"
          data-testid="device-history"
          aria-describedby="device-history-hint"
          aria-disabled={busy.value}
          checked={isOn}
          onClick={(event) => {
            // The box changes only once the server has accepted the change.
            event.preventDefault();
            void toggle();
          }}
        />
        {text.label}
      </label>
      <p id="device-history-hint" class="hint">
        {text.hint}
      </p>
      <Failure of={failure} />
    </div>
  );
}
