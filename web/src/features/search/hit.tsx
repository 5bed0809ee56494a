// A search result: the message, with the matching words highlighted.

import { useLayoutEffect, useRef } from "preact/hooks";

import type { MessageEvent } from "../../core/protocol/event.ts";
import { directionOf } from "../../core/markdown/direction.ts";
import { parse } from "../../core/markdown/parse.ts";
import { plainSnippet } from "../../core/markdown/snippet.ts";
import type { SearchHit } from "../../generated/api.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { isLong } from "../message-body/fold.ts";
import { MessageView, withChanges } from "../message-view/message-view.tsx";
import { highlight, patternOf } from "./highlight.ts";

export function Hit({ hit }: { hit: SearchHit }) {
  const element = useRef<HTMLDivElement>(null);
  const event = hit.message as MessageEvent;
  const { body } = withChanges(useWorkspace(), hit.room, event).current;
  // A long message is collapsed, which may hide the match.
  const hasExcerpt = body === event.body && hit.snippet[0]?.text === "…" && isLong(parse(body));
  const excerpt = hasExcerpt ? plainSnippet(hit.snippet).map(({ text }) => text) : [];
  useLayoutEffect(() => {
    const content = element.current?.querySelector(".message-view-content");
    const pattern = patternOf(hit.snippet);
    return content && pattern ? highlight(content, pattern) : undefined;
  }, [hit]);
  return (
    <div ref={element} class="search-hit">
      <MessageView room={hit.room} roomName={hit.room_name} event={event} testid="search-hit">
        {hasExcerpt && (
          <p class="search-excerpt" dir={directionOf(excerpt.join(""))}>
            {excerpt}
          </p>
        )}
      </MessageView>
    </div>
  );
}
