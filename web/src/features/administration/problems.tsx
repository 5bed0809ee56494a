// The problems of the cluster with their remedies, as `chatterbox status` lists them.

import type { VNode } from "preact";

import { administration } from "../../core/i18n/administration/words.ts";
import type { Problem } from "../../generated/api.ts";

export function Problems({ problems }: { problems: readonly Problem[] }): VNode | null {
  const text = administration.value.overview;
  if (problems.length === 0) return null;
  return (
    <section class="overview-card overview-problems" data-testid="overview-problems">
      <h4>{text.problems}</h4>
      <ul>
        {problems.map(({ id, level, message, remedy }) => (
          <li key={id} data-level={level}>
            <span class="overview-level">{text.levels[level]}</span>
            <b lang="en">{withCode(message)}</b>
            <p lang="en">{withCode(remedy)}</p>
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Commands are in backticks. */
function withCode(text: string): (string | VNode)[] {
  return text.split("`").map((part, index) => (index % 2 === 0 ? part : <code key={part}>{part}</code>));
}
