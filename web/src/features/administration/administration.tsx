// Everything about the team in one place, for owners and admins.

import { useSignal } from "@preact/signals";
import type { ComponentType } from "preact";
import { useEffect } from "preact/hooks";

import { administration } from "../../core/i18n/administration/words.ts";
import { words } from "../../core/i18n/language.ts";
import { tell } from "../../ui/toast.tsx";
import "./administration.css";
import "../../ui/styles/lists.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Export } from "../import-export/export.tsx";
import { Import } from "../import-export/import.tsx";
import { Retention } from "../import-export/retention.tsx";
import { Hooks } from "../integrations/hooks.tsx";
import { RoomList } from "../rooms/browse-rooms.tsx";
import { SectionsDialog } from "../../ui/sections-dialog.tsx";
import { useLeaving } from "../../ui/leaving.tsx";
import { UnsavedForms } from "../../ui/unsaved.ts";
import { AuditLog } from "./audit-log.tsx";
import { Bots } from "../integrations/bots.tsx";
import { Delivery } from "./delivery.tsx";
import { Groups } from "../groups/groups.tsx";
import { Invitations } from "../invitations/invitations.tsx";
import { LinkPreviews } from "../link-previews/settings.tsx";
import { People } from "./people.tsx";
import { Settings } from "./settings.tsx";
import { SignIn } from "../sign-in/providers/sign-in.tsx";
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
