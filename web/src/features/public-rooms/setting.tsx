// The team setting for reading public rooms without joining. Admins see it, and owners change it.

import { changeSettings } from "../../core/http/accounts.ts";
import { newCid } from "../../core/store/session.ts";
import { teamSettings } from "../../core/store/team.ts";
import { SettingSwitch } from "../../ui/setting-switch.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { publicRoomWords } from "./texts/words.ts";

export function PublicRooms() {
  const { role } = useWorkspace().me.value;
  const text = publicRoomWords.value.setting;
  if (teamSettings.value === undefined) return null;
  const change = async (public_rooms_readable: boolean) => {
    await changeSettings({ cid: newCid(), public_rooms_readable });
    teamSettings.value &&= { ...teamSettings.value, public_rooms_readable };
  };
  return (
    <SettingSwitch
      testid="public-rooms-readable"
      text={text}
      hint={text.hint}
      isOn={teamSettings.value.public_rooms_readable === true}
      isReadOnly={role !== "owner"}
      change={change}
    />
  );
}
