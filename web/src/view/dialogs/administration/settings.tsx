// The settings of the team. Admins see them, owners change them.

import { administration } from "../../../i18n/administration/words.ts";
import { allWords } from "../../../i18n/on-demand/words.ts";
import { settings } from "../../../store/session.ts";
import { useWorkspace } from "../../use-workspace.ts";
import { Failure } from "../failure.tsx";
import { SignUpModes, TeamName, useSettings } from "../team-settings.tsx";

export function Settings() {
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
        <div class="dialog-part">
          <SignUpModes />
        </div>
      </>
    );
  const { team, people } = allWords.value;
  const text = administration.value.settings;
  return (
    <>
      <p class="hint">{text.onlyOwners}</p>
      <dl class="administration-facts">
        <dt>{team.name}</dt>
        <dd>{loaded.team ?? text.noName}</dd>
        <dt>{people.signUps.who}</dt>
        <dd>{people.signUps.modes[loaded.sign_up]}</dd>
      </dl>
    </>
  );
}
