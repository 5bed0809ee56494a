// The team setting for keeping recent messages on devices. Admins and owners change it.

import { changeTeam, teamSettings } from "../../core/store/team.ts";
import { SettingSwitch } from "../../ui/setting-switch.tsx";
import { deviceHistoryWords } from "./texts/words.ts";

export function DeviceHistorySetting() {
  const text = deviceHistoryWords.value;
  const isOn = teamSettings.value?.device_history;
  if (isOn === undefined) return null;
  const change = (device_history: boolean) => changeTeam({ device_history });
  return <SettingSwitch testid="device-history" text={text} hint={text.hint} isOn={isOn} change={change} />;
}
