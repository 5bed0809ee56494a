// Lists who reacted to a message. Touch screens and keyboards cannot show a reaction's tooltip.

import { useLayoutEffect, useRef } from "preact/hooks";

import { listOf } from "../../../core/i18n/language.ts";
import { panelWords } from "../../../core/i18n/panels/words.ts";
import type { Reaction } from "../../../generated/api.ts";
import { labelledName } from "../../../ui/guest-label.tsx";
import { withEmojiPictures } from "../../../ui/images.tsx";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import "./reactors.css";

export function Reactors({ reactions }: { reactions: readonly Reaction[] }) {
  const workspace = useWorkspace();
  const section = useRef<HTMLElement>(null);
  const title = panelWords.value.whoReacted;
  // In a large team, only a loaded entry says who is a guest.
  for (const { id } of reactions.flatMap(({ people }) => people)) workspace.userCache.get(id);
  useLayoutEffect(() => section.current?.focus(), []);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: A long list scrolls by keyboard.
    <section ref={section} class="reactors" data-testid="reactors" aria-label={title} tabIndex={0}>
      <h2>{title}</h2>
      <dl>
        {reactions.map(({ emoji, people }) => (
          <div key={emoji}>
            <dt>{withEmojiPictures(emoji)}</dt>
            <dd>{listOf(people.map((person) => labelledName(workspace, person)))}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
