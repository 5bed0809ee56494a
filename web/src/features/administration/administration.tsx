// Everything about the team in one place, for owners and admins.

import { useSignal } from "@preact/signals";
import type { ComponentType, VNode } from "preact";
import { Suspense } from "preact/compat";
import { useEffect } from "preact/hooks";

import { administration } from "../../core/i18n/administration/words.ts";
import { words } from "../../core/i18n/language.ts";
import { tell } from "../../ui/toast.tsx";
import "./administration.css";
import "../../ui/styles/lists.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Retention } from "../retention/retention.tsx";
import { Hooks } from "../integrations/hooks.tsx";
import { SectionsDialog } from "../../ui/sections-dialog.tsx";
import { useLeaving } from "../../ui/leaving.tsx";
import { onDemand } from "../../ui/on-demand.ts";
import { UnsavedForms } from "../../ui/unsaved.ts";
import { Delivery } from "./delivery.tsx";
import { Invitations } from "../invitations/invitations.tsx";
import { LinkPreviews } from "../link-previews/settings.tsx";
import { Overview } from "./overview.tsx";
import { SignIn } from "../sign-in/providers/sign-in.tsx";
import { Storage } from "./storage.tsx";

type Texts = typeof administration.value;
type SectionName = keyof Texts["sections"];

interface SectionProps {
  close(): void;
  show(section: SectionName): void;
}

/** Has no `close`, which would make a section that cannot be loaded appear as a dialog. */
interface LoadedProps {
  fallback: VNode;
  leave(): void;
}

/** A section that is loaded when it is opened, to stay within the byte limit of a first visit. */
function onUse<Name extends string>(
  load: () => Promise<Record<Name, ComponentType<LoadedProps>> & { loadWords?(): Promise<unknown> }>,
  name: Name,
): (props: SectionProps) => VNode {
  const loadWithWords = async () => {
    const file = await load();
    await file.loadWords?.();
    return file;
  };
  const Section = onDemand(loadWithWords, name, { preloaded: false }) as ComponentType<LoadedProps>;
  return ({ close }) => (
    <Suspense fallback={null}>
      <Section leave={close} fallback={<p class="hint hint-error">{words.value.recovery.notLoaded}</p>} />
    </Suspense>
  );
}

const AuditLog = onUse(() => import("./audit-log.tsx"), "AuditLog");
const Groups = onUse(() => import("../groups/groups.tsx"), "Groups");
const People = onUse(() => import("./people.tsx"), "People");
const Rooms = onUse(() => import("./rooms.tsx"), "Rooms");
const Settings = onUse(() => import("./settings.tsx"), "Settings");
const Bots = onUse(() => import("../integrations/bots.tsx"), "Bots");
const Export = onUse(() => import("../import-export/export.tsx"), "Export");
const Import = onUse(() => import("../import-export/import.tsx"), "Import");
const LegalHolds = onUse(() => import("../retention/legal-holds.tsx"), "LegalHolds");

const SECTIONS: Record<SectionName, [group: keyof Texts["groups"], view: ComponentType<SectionProps>]> = {
  overview: ["team", Overview],
  settings: ["team", Settings],
  rooms: ["team", Rooms],
  people: ["access", People],
  groups: ["access", Groups],
  invitations: ["access", Invitations],
  providers: ["access", SignIn],
  hooks: ["integrations", Hooks],
  bots: ["integrations", Bots],
  previews: ["integrations", LinkPreviews],
  delivery: ["integrations", Delivery],
  storage: ["data", Storage],
  import: ["data", Import],
  export: ["data", Export],
  retention: ["data", Retention],
  holds: ["data", LegalHolds],
  audit: ["data", AuditLog],
};

const NAMES = Object.keys(SECTIONS) as SectionName[];

export function Administration({ first = "overview", close }: { first?: SectionName; close(): void }) {
  const workspace = useWorkspace();
  const text = administration.value;
  const open = useSignal(first);
  const { leave, question, unsaved } = useLeaving(close);
  const { may_administer } = workspace;
  // Another admin may have changed the role meanwhile.
  useEffect(() => {
    if (may_administer) return;
    close();
    tell(text.noLonger);
  }, [may_administer]);

  const show = (name: SectionName): void => {
    if (name === open.value) return;
    leave(() => {
      open.value = name;
    });
  };
  const [, Section] = SECTIONS[open.value];
  return (
    <SectionsDialog
      title={words.value.sidebar.administration}
      label={text.section}
      testid="administration-section"
      sections={NAMES.map((name) => [name, text.sections[name], text.groups[SECTIONS[name][0]]])}
      open={open.value}
      choose={show}
      close={() => leave(close)}
    >
      {question}
      <UnsavedForms.Provider value={unsaved}>
        <Section close={close} show={show} />
      </UnsavedForms.Provider>
    </SectionsDialog>
  );
}
