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
import { Dialog } from "../dialog.tsx";
import { Hooks } from "../programs/hooks.tsx";
import { RoomList } from "../rooms/browse-rooms.tsx";
import { AuditLog } from "./audit-log.tsx";
import { Bots } from "./bots.tsx";
import { Delivery } from "./delivery.tsx";
import { Invitations } from "./invitations.tsx";
import { People } from "./people.tsx";
import { Settings } from "./settings.tsx";
import { Storage } from "./storage.tsx";

interface AdministrationProps {
  close(): void;
}

const SECTIONS = {
  people: People,
  invitations: Invitations,
  rooms: RoomList,
  hooks: Hooks,
  bots: Bots,
  storage: Storage,
  delivery: Delivery,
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
  const { may_administer } = workspace;
  // Another admin may have changed the role meanwhile.
  useEffect(() => {
    if (may_administer) return;
    close();
    tell(text.noLonger);
  }, [may_administer]);

  const Section: ComponentType<AdministrationProps> = SECTIONS[open.value];
  const title = text.sections[open.value];
  return (
    <Dialog title={words.value.sidebar.administration} close={close} wide>
      <nav class="administration-sections" aria-label={text.section}>
        {NAMES.map((name) => (
          <button
            key={name}
            type="button"
            data-testid={`open-${name}`}
            aria-current={name === open.value ? "page" : undefined}
            onClick={() => {
              open.value = name;
            }}
          >
            {text.sections[name]}
          </button>
        ))}
      </nav>
      {/* Takes the place of the buttons on a phone. */}
      <select
        class="field administration-section"
        data-testid="administration-section"
        aria-label={text.section}
        value={open.value}
        onChange={(event) => {
          open.value = event.currentTarget.value as SectionName;
        }}
      >
        {NAMES.map((name) => (
          <option key={name} value={name}>
            {text.sections[name]}
          </option>
        ))}
      </select>
      {/* The keyboard scrolls it, also without a control inside. */}
      <section key={open.value} class="administration-content" aria-label={title} tabIndex={0}>
        <h3>{title}</h3>
        <Section {...props} />
      </section>
    </Dialog>
  );
}
