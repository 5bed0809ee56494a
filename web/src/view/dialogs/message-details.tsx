// How a message was committed: its slot, its ballot, the replicas that have it, and how long each
// stage took. Only the page that sent the message knows the times.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { CopyState, SlotCopy } from "../../generated/api.ts";
import * as api from "../../http/api.ts";
import { language } from "../../i18n/language.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import type { MessageEvent } from "../../sync/event.ts";
import type { SendTimes } from "../../sync/latency.ts";
import { exactDate } from "../elements/dates.ts";
import { useWorkspace } from "../use-workspace.ts";
import { Dialog } from "./dialog.tsx";

interface MessageDetailsProps {
  event: MessageEvent;
  close(): void;
}

export function MessageDetails({ event, close }: MessageDetailsProps) {
  const workspace = useWorkspace();
  const text = allWords.value.messageDetails;
  const copies = useSignal<SlotCopy[]>([]);
  useEffect(() => {
    void api.slot(event.slot).then(
      (answer) => {
        copies.value = answer.copies;
      },
      () => {},
    );
  }, [event]);
  const number = (value: number) => value.toLocaleString(language.value);
  const times =
    event.author.id === workspace.user.id ? workspace.engine.latency.of(event.cid) : undefined;
  const copiesIn = (state: CopyState) => copies.value.filter((copy) => copy.state === state);
  const names = (some: SlotCopy[]) => some.map((copy) => copy.name).join(", ");
  const [here, compacted, silent] = [copiesIn("here"), copiesIn("compacted"), copiesIn("silent")];
  const applied = copies.value.filter((copy) => copy.applied);
  const missing = copies.value.filter((copy) => !copy.applied && copy.state !== "silent");
  // A new leader repeats undecided entries with its own ballot, so the copies may differ: show the
  // latest.
  const ballot = here.map((copy) => copy.ballot ?? "").sort(byRound).at(-1);
  return (
    <Dialog title={text.title} close={close}>
      <p class="hint">{text.lead}</p>
      <dl class="message-details" data-testid="xray" data-slot={event.slot} data-seq={event.seq}>
        <Fact name={text.place} value={text.placeText(number(event.slot), number(event.seq))} />
        <Fact name={text.when} value={exactDate(event.ts)} />
        {stagesOf(times).map(([stage, ms]) => (
          <Fact
            key={stage}
            name={text[stage]}
            value={text.after(`${ms.toLocaleString(language.value)} ms`)}
          />
        ))}
        {ballot !== undefined && (
          <Fact name={text.ballot} value={text.ballotText(ballot, `r${ballot.split(".").at(-1)}`)} />
        )}
        {here.length > 0 && <Fact name={text.acceptedBy} value={names(here)} />}
        {compacted.length > 0 && (
          <Fact name={text.compacted} value={text.compactedText(names(compacted))} />
        )}
        <Fact
          name={text.appliedBy}
          value={applied.length === 0 ? text.unknown : names(applied)}
        />
        {missing.length > 0 && <Fact name={text.notYet} value={names(missing)} />}
        {silent.length > 0 && <Fact name={text.silent} value={names(silent)} />}
        <Fact name={text.id} value={event.cid} />
      </dl>
      {times === undefined && <p class="hint">{text.notMeasured}</p>}
    </Dialog>
  );
}

/** Ballots are written `round.node`. */
function byRound(a: string, b: string): number {
  const [[first = 0, one = 0], [second = 0, other = 0]] = [a, b].map((ballot) =>
    ballot.split(".").map(Number),
  ) as [number[], number[]];
  return first - second || one - other;
}

function Fact({ name, value }: { name: string; value: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  );
}

function stagesOf(times: SendTimes | undefined): ["proposed" | "chosen" | "applied", number][] {
  if (times === undefined) return [];
  return (["proposed", "chosen", "applied"] as const).flatMap((stage) => {
    const ms = times[`${stage}_ms`];
    return ms === undefined ? [] : [[stage, ms] as ["proposed" | "chosen" | "applied", number]];
  });
}
