// The settings of the team. Only owners change its name and who can join; admins change the others too.

import { Suspense } from "preact/compat";

import { administration } from "../../core/i18n/administration/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { settings } from "../../core/store/session.ts";
import { changeTeam, loadTeam, teamSettings } from "../../core/store/team.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Failure } from "../../ui/failure.tsx";
import { onDemand } from "../../ui/on-demand.ts";
import { SettingSwitch } from "../../ui/setting-switch.tsx";
import { SignUpModes, TeamName, useSettings } from "../invitations/team-settings.tsx";
import { useLoaded } from "../../ui/use-request.ts";
import { DeviceHistorySetting } from "../device-history/setting.tsx";
import { PublicRooms } from "../public-rooms/setting.tsx";
import { CallAddress } from "../video-calls/call-address.tsx";
import { DefaultRooms } from "./default-rooms.tsx";
import { LogoSetting } from "./logo.tsx";
import { manageWords } from "./texts/words.ts";

export { loadWords } from "./texts/words.ts";

const HuddleSetting = onDemand(
  () => import("../huddles/admin/setting.tsx").then((file) => file.loadWords().then(() => file)),
  "HuddleSetting",
  { preloaded: false },
);

export function Settings() {
  const workspace = useWorkspace();
  const { failure, reload } = useLoaded(() => loadTeam(workspace));
  const team = teamSettings.value;
  const { webhooks } = manageWords.value;
  return (
    <>
      <OwnerSettings />
      <PublicRooms />
      <DeviceHistorySetting />
      {team?.manager_webhooks !== undefined && (
        <SettingSwitch
          testid="manager-webhooks"
          text={webhooks}
          hint={webhooks.hint}
          isOn={team.manager_webhooks}
          change={(manager_webhooks) => changeTeam({ manager_webhooks })}
        />
      )}
      {team !== undefined && <DefaultRooms chosen={team.default_rooms} />}
      {team?.huddles !== undefined && (
        <Suspense fallback={null}>
          <HuddleSetting mode={team.huddles} />
        </Suspense>
      )}
      {team !== undefined && <CallAddress saved={team.call_url ?? ""} />}
      {team === undefined && failure.value !== undefined && (
        <div class="dialog-part">
          <p class="hint hint-error">{administration.value.settings.notLoaded}</p>
          <button type="button" class="button button-small" onClick={reload}>
            {allWords.value.failed.retry}
          </button>
        </div>
      )}
    </>
  );
}

function OwnerSettings() {
  const workspace = useWorkspace();
  const failure = useSettings();
  const loaded = settings.value;
  if (loaded === undefined) return <Failure of={failure} />;
  if (workspace.me.value.role === "owner")
    return (
      <>
        <div class="dialog-part">
          <TeamName />
        </div>
        <LogoSetting />
        <div class="dialog-part">
          <SignUpModes />
        </div>
      </>
    );
  const { team, people } = allWords.value;
  const text = administration.value.settings;
  return (
    <div class="dialog-part">
      <p class="hint">{text.onlyOwners}</p>
      <dl class="administration-facts">
        <dt>{team.name}</dt>
        <dd>{loaded.team ?? text.noName}</dd>
        <dt>{people.signUps.who}</dt>
        <dd>{people.signUps.modes[loaded.sign_up]}</dd>
      </dl>
    </div>
  );
}
