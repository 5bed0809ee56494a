// The user's settings in one window. It asks before changes are lost.

import { useSignal } from "@preact/signals";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { settingsWords } from "../../core/i18n/settings/words.ts";
import { AppearanceSwitch } from "../../ui/appearance-switch.tsx";
import { LanguageSwitch } from "../../ui/language-switch.tsx";
import { BlockedPeople } from "../blocking/blocked-people.tsx";
import { FieldSetting } from "../composer/field-setting.tsx";
import { SignInSettings } from "../sign-in/account/section.tsx";
import "../../ui/styles/settings.css";
import { OwnData } from "../import-export/own-data.tsx";
import { NotificationSettings } from "../notifications/settings.tsx";
import { Sessions } from "../integrations/sessions.tsx";
import { SectionsDialog } from "../../ui/sections-dialog.tsx";
import { useLeaving } from "../../ui/leaving.tsx";
import { Profile } from "./profile.tsx";
import { Security } from "./security.tsx";
import { UnsavedForms } from "../../ui/unsaved.ts";

const SECTIONS = {
  profile: Profile,
  notifications: NotificationSettings,
  blocked: BlockedPeople,
  appearance: Appearance,
  "sign-in": SignInSettings,
  security: Security,
  tokens: Tokens,
  data: OwnData,
};

type SectionName = keyof typeof SECTIONS;
const NAMES = Object.keys(SECTIONS) as SectionName[];

export function Notifications({ close }: { close(): void }) {
  return <Account first="notifications" close={close} />;
}

export function Account({ first = "profile", close }: { first?: SectionName; close(): void }) {
  const text = settingsWords.value;
  const open = useSignal(first);
  const { leave, question, unsaved } = useLeaving(close);
  const Section = SECTIONS[open.value];
  return (
    <SectionsDialog
      title={text.title}
      label={text.section}
      testid="settings-section"
      sections={NAMES.map((name) => [name, text.sections[name]])}
      open={open.value}
      choose={(name) => {
        if (name === open.value) return;
        leave(() => {
          open.value = name;
        });
      }}
      close={() => leave(close)}
    >
      {question}
      <div class="settings">
        <UnsavedForms.Provider value={unsaved}>
          <Section />
        </UnsavedForms.Provider>
      </div>
    </SectionsDialog>
  );
}

function Appearance() {
  const text = allWords.value;
  return (
    <>
      <p class="hint">{settingsWords.value.thisDevice}</p>
      <h4>{settingsWords.value.theme}</h4>
      <AppearanceSwitch />
      <h4>{text.languages}</h4>
      <LanguageSwitch />
      <FieldSetting />
    </>
  );
}

function Tokens() {
  const text = settingsWords.value;
  return (
    <>
      <p class="hint">{text.tokensLead}</p>
      <Sessions title={text.tokens} only_tokens />
    </>
  );
}
