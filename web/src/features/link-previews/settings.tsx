// The switch for previews of links to other sites.

import { arePreviewsEnabled, enablePreviews } from "../../core/http/images.ts";
import { linkWords } from "./texts/words.ts";
import { newCid } from "../../core/store/session.ts";
import { SettingSwitch } from "../../ui/setting-switch.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useLoaded } from "../../ui/use-request.ts";

export function LinkPreviews() {
  const text = linkWords.value.setting;
  const { found: isEnabled, failure: notLoaded } = useLoaded(arePreviewsEnabled);
  if (isEnabled.value === undefined) return <Failure of={notLoaded} />;
  const change = async (enabled: boolean) => {
    await enablePreviews({ cid: newCid(), enabled });
    isEnabled.value = enabled;
  };
  return (
    <SettingSwitch
      testid="link-previews"
      text={text}
      hint={text.reveals}
      isOn={isEnabled.value}
      change={change}
    >
      <p class="hint">{text.always}</p>
    </SettingSwitch>
  );
}
