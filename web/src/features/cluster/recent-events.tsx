// The latest cluster events: elections, silent replicas, changes of the voters.

import { language } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { serverWords } from "./texts/words.ts";
import { showFromSidebar } from "../../ui/navigation/open-list.ts";
import { panel } from "../../ui/navigation/view-state.ts";
import { fullDate, isoDate, timeOfDay } from "../../ui/dates.ts";
import { NextIcon } from "../../ui/on-demand-icons.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { clusterEventText } from "./event-text.ts";
import { clusterRoom, useClusterEvents } from "./events.ts";

const SHOWN_MAX = 8;

export function RecentEvents() {
  const workspace = useWorkspace();
  const text = serverWords.value;
  const room = clusterRoom(workspace);
  const events = useClusterEvents(workspace).slice(-SHOWN_MAX).reverse();
  if (room === undefined) return null;
  return (
    <section class="recent-events">
      <h3>{text.timeline}</h3>
      {room.head === 0 && <p>{allWords.value.timeline.nothing}</p>}
      <ol data-testid="cluster-timeline">
        {events.map((event) => (
          <li key={event.seq} data-what={event.notice.what}>
            <time dateTime={isoDate(event.ts)} title={fullDate(event.ts)}>
              {timeOfDay(event.ts)}
            </time>
            <span>{clusterEventText(event.notice, allWords.value.clusterEvents, language.value)}</span>
          </li>
        ))}
      </ol>
      <button
        type="button"
        class="safety-more"
        data-testid="cluster-room"
        onClick={() => {
          panel.value = undefined;
          showFromSidebar(room.id);
        }}
      >
        {text.allEvents(room.name)}
        <NextIcon />
      </button>
    </section>
  );
}
