// The messages that the quick switcher shows while the user types.

import { useEffect, useLayoutEffect, useMemo } from "preact/hooks";

import type { MessageEvent } from "../../core/protocol/event.ts";
import { browserClock } from "../../core/clock/clock.ts";
import { plainSnippet } from "../../core/markdown/snippet.ts";
import type { SearchHit } from "../../generated/api.ts";
import { announce } from "../../ui/announcer.tsx";
import { reasonOf } from "../../ui/attempt.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { shortDay } from "../../ui/dates.ts";
import { GuestLabel } from "../../ui/guest-label.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { contentOf } from "../message-view/summary.ts";
import { search } from "./http.ts";
import { LiveSearch } from "./live-search.ts";
import { searchWords } from "./texts/words.ts";
import "./live-hits.css";

const HITS_MAX = 5;

/** `failure` says why there are no hits. An empty query sends no request. */
export function useLiveHits(query: string): { hits: readonly SearchHit[]; failure: string | undefined } {
  const { engine, status } = useWorkspace();
  const live = useMemo(
    () =>
      new LiveSearch(
        browserClock,
        async (text) => (await search(text, "newest", undefined, engine.seen_slot, HITS_MAX)).hits,
      ),
    [engine],
  );
  const isConnected = status.value.kind === "ready";
  useLayoutEffect(() => () => live.stop(), [live]);
  // A failed search is repeated when the connection returns.
  useLayoutEffect(() => live.search(query), [live, query, isConnected]);

  const result = live.result.value?.query === query ? live.result.value : undefined;
  const hits = result?.hits ?? [];
  const text = searchWords.value;
  let failure: string | undefined;
  if (result?.error !== undefined) failure = navigator.onLine ? reasonOf(result.error) : text.offline;
  useEffect(() => {
    if (failure !== undefined || hits.length > 0) announce(failure ?? text.shown(hits.length));
  }, [result]);
  return { hits, failure };
}

/** Has no links or buttons, because it is the content of an option. */
export function LiveHit({ hit }: { hit: SearchHit }) {
  const workspace = useWorkspace();
  const event = hit.message as MessageEvent;
  const author = workspace.authorOf(event);
  const room = workspace.readableRoom(hit.room);
  const snippet = event.huddle ? [] : plainSnippet(hit.snippet);
  return (
    <>
      <Avatar {...author} colour={workspace.colourOf(author.id)} small />
      <div class="live-hit" data-testid="palette-hit">
        <p class="live-hit-heading">
          <bdi>{author.name}</bdi>
          <GuestLabel of={author.id} />{" "}
          <bdi>{room === undefined ? `#${hit.room_name}` : workspace.titleOf(room)}</bdi>{" "}
          <span class="completion-note">{shortDay(hit.ts)}</span>
        </p>
        <p class="live-hit-text" dir="auto">
          {snippet.length === 0 &&
            (event.huddle ? contentOf(event) : event.files?.map(({ name }) => name).join(", "))}
          {snippet.map(({ text, hit: isMatch }) => (isMatch ? <mark>{text}</mark> : text))}
        </p>
      </div>
    </>
  );
}
