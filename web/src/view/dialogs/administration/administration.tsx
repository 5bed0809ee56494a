// Everything about the team in one place, for owners and admins.

import { useSignal } from "@preact/signals";
import type { ComponentType } from "preact";
import { useEffect } from "preact/hooks";

import { administration } from "../../../i18n/administration/words.ts";
import { words } from "../../../i18n/language.ts";
import { tell } from "../../elements/toast.tsx";
import "../../styles/on-demand/administration.css";
import "../../styles/on-demand/lists.css";
import { useWorkspace } from "../../use-workspace.ts";
import { Export } from "../moving/export.tsx";
import { Import } from "../moving/import.tsx";
import { Retention } from "../moving/retention.tsx";
import { Hooks } from "../programs/hooks.tsx";
import { RoomList } from "../rooms/browse-rooms.tsx";
import { SectionsDialog } from "../sections-dialog.tsx";
import { useLeaving } from "../settings/leaving.tsx";
import { UnsavedForms } from "../settings/unsaved.ts";
import { AuditLog } from "./audit-log.tsx";
import { Bots } from "./bots.tsx";
import { Delivery } from "./delivery.tsx";
import { Groups } from "./groups.tsx";
import { Invitations } from "./invitations.tsx";
import { LinkPreviews } from "./link-previews.tsx";
import { People } from "./people.tsx";
import { Settings } from "./settings.tsx";
import { SignIn } from "./sign-in/sign-in.tsx";
import { Storage } from "./storage.tsx";

interface AdministrationProps {
  close(): void;
}

const SECTIONS = {
  people: People,
  groups: Groups,
  invitations: Invitations,
  providers: SignIn,
  rooms: RoomList,
  hooks: Hooks,
  bots: Bots,
  storage: Storage,
  previews: LinkPreviews,
  delivery: Delivery,
  import: Import,
  export: Export,
  retention: Retention,
  audit: AuditLog,
  settings: Settings,
} satisfies Record<string, ComponentType<AdministrationProps>>;

type SectionName = keyof typeof SECTIONS;
const NAMES = Object.keys(SECTIONS) as SectionName[];

export function Administration(props: AdministrationProps) {
  const workspace = useWorkspace();
  const { close } = props;
  const text = administration.value;
  const open = useSignal<SectionName>("people");
  const { leave, question, unsaved } = useLeaving(close);
  const { may_administer } = workspace;
  // Another admin may have changed the role meanwhile.
  useEffect(() => {
    if (may_administer) return;
    close();
    tell(text.noLonger);
  }, [may_administer]);

  const Section: ComponentType<AdministrationProps> = SECTIONS[open.value];
  return (
    <SectionsDialog
      title={words.value.sidebar.administration}
      label={text.section}
      testid="administration-section"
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
      <UnsavedForms.Provider value={unsaved}>
        <Section {...props} />
      </UnsavedForms.Provider>
    </SectionsDialog>
  );
}
