// The voters of one option of a named poll: the first few below the option, and all of them in a dialog.

import { useSignal } from "@preact/signals";
import { createPortal } from "preact/compat";

import { plainText } from "../../core/markdown/plain-text.ts";
import type { RoomId, Seq } from "../../core/protocol/event.ts";
import type { Person, UserId } from "../../generated/api.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { GuestLabel, labelledName } from "../../ui/guest-label.tsx";
import { Pages } from "../../ui/pages.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { getPoll } from "./http.ts";
import { pollWords } from "./texts/words.ts";

const PAGE_VOTERS = 100;

interface VotersProps {
  room: RoomId;
  seq: Seq;
  option: string;
  index: number;
  count: number;
  /** The voters that the poll's result lists. */
  first: readonly Person[];
}

export function Voters({ room, seq, option, index, count, first }: VotersProps) {
  const workspace = useWorkspace();
  const text = pollWords.value.card;
  const showsAll = useSignal(false);
  const load = async (after: UserId | undefined) => {
    const { people } = await getPoll(room, seq, workspace.engine.seen_slot, { after, limit: PAGE_VOTERS });
    const items = people?.[index] ?? [];
    return { items, next: items.length === PAGE_VOTERS ? items.at(-1)?.id : undefined };
  };
  return (
    <div class="poll-voters" data-testid="poll-voters">
      {first.map((person, place) => (
        <span key={person.id}>
          {place > 0 && ", "}
          <bdi>{labelledName(workspace, person)}</bdi>
        </span>
      ))}{" "}
      {count > first.length && (
        <button
          type="button"
          data-testid="poll-all-voters"
          onClick={() => {
            showsAll.value = true;
          }}
        >
          {text.allVoters(count)}
        </button>
      )}
      {showsAll.value &&
        // Outside of the history, which would treat the dialog's clicks and keys as its own.
        createPortal(
          <Dialog
            title={text.votersOf(plainText(option))}
            close={() => {
              showsAll.value = false;
            }}
          >
            <div class="poll-voter-list" data-testid="poll-voter-list">
              <Pages
                load={load}
                empty={text.voters(0)}
                row={(person: Person) => (
                  <li key={person.id}>
                    <bdi>{workspace.named(person).name}</bdi>
                    <GuestLabel of={person.id} />
                  </li>
                )}
              />
            </div>
          </Dialog>,
          document.body,
        )}
    </div>
  );
}
