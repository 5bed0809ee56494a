// The own account: profile, appearance, language, people, help and signing out.

import { allWords } from "../../i18n/on-demand/words.ts";
import { appearance, APPEARANCES, chooseAppearance } from "../../store/appearance.ts";
import { openDialog } from "../../store/view-state.ts";
import { BellIcon, HelpIcon, LeaveIcon, PeopleIcon, PersonIcon } from "../elements/icons.tsx";
import { LanguageSwitch } from "../elements/language-switch.tsx";
import { Menu, MenuItem } from "../elements/menu.tsx";
import { useWorkspace } from "../use-workspace.ts";

export function AccountMenu() {
  const workspace = useWorkspace();
  const text = allWords.value;
  return (
    <Menu>
      <MenuItem icon={PersonIcon} testid="account" run={() => openDialog("account")}>
        {text.sidebar.profile}
      </MenuItem>
      <MenuItem icon={BellIcon} testid="notifications" run={() => openDialog("notifications")}>
        {text.notifications.title}
      </MenuItem>
      {workspace.may_administer && (
        <MenuItem
          icon={PeopleIcon}
          testid="administration"
          run={() => openDialog("administration")}
        >
          {text.sidebar.administration}
        </MenuItem>
      )}
      <MenuItem icon={HelpIcon} testid="open-help" run={() => openDialog("help")}>
        {text.help.title}
      </MenuItem>
      <div class="menu-choice">
        <span>{text.sidebar.appearance}</span>
        <div class="segments" role="group" aria-label={text.sidebar.appearance}>
          {APPEARANCES.map((one) => (
            <button
              key={one}
              type="button"
              data-testid={`appearance-${one}`}
              aria-pressed={one === appearance.value}
              onClick={() => chooseAppearance(one)}
            >
              {text.sidebar.appearances[one]}
            </button>
          ))}
        </div>
      </div>
      <div class="menu-choice">
        <span>{text.languages}</span>
        <LanguageSwitch />
      </div>
      <MenuItem icon={LeaveIcon} testid="sign-out" run={() => openDialog("sign-out")}>
        {text.signOut.open}
      </MenuItem>
    </Menu>
  );
}
