// A cluster event as a sentence. Loaded on demand, because only the cluster room needs it.

import { language } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { ClusterEvent } from "../../core/protocol/event.ts";
import { clusterEventText } from "./event-text.ts";

export function EventLine({ event }: { event: ClusterEvent }) {
  return <>{clusterEventText(event, allWords.value.clusterEvents, language.value)}</>;
}
