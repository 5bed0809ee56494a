// The help (Ctrl+/): keyboard shortcuts, formatting, and the link to the user guide.

import { allWords } from "../../i18n/on-demand/words.ts";
import { Dialog } from "./dialog.tsx";

/** The notation and the key of its description. */
const NOTATION = [
  ["**bold**", "bold"],
  ["*italic*", "italic"],
  ["~~strike~~", "strike"],
  ["`code`", "code"],
  ["```rust ⏎ … ⏎ ```", "block"],
  ["> …", "quote"],
  ["- …", "list"],
  ["[…](https://…)", "link"],
  ["@… #… :…", "names"],
  ["/…", "commands"],
] as const;

export function Help({ close }: { close(): void }) {
  const text = allWords.value.help;
  return (
    <Dialog title={text.title} close={close}>
      <div class="help" data-testid="help">
        <a href="help/index.html" hreflang="en" target="_blank" rel="noopener" data-testid="user-guide">
          {text.guide}
        </a>
        <h3>{text.keysTitle}</h3>
        <dl>
          {(Object.keys(text.keys) as (keyof typeof text.keys)[]).map((key) => (
            <div key={key}>
              <dt>
                <kbd>{text.keys[key]}</kbd>
              </dt>
              <dd>{text.meaning[key]}</dd>
            </div>
          ))}
        </dl>
        <h3>{text.writing}</h3>
        <dl>
          {NOTATION.map(([typed, what]) => (
            <div key={what}>
              <dt>
                <code>{typed}</code>
              </dt>
              <dd>{text.notation[what]}</dd>
            </div>
          ))}
        </dl>
      </div>
    </Dialog>
  );
}
