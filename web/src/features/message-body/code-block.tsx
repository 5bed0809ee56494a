// A code block. Each piece of it is highlighted when it comes into view, and the first one loads the highlighter.

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import type { Block } from "../../core/markdown/parse.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { copy } from "../../ui/clipboard.ts";
import { CopyIcon } from "../../ui/icons.tsx";
import { piecesOf } from "./code-pieces.ts";
import type { Segment } from "./highlighter.ts";

/** Pieces are highlighted in turn, each in its own task, so that the browser can handle input between them. */
let queue: Promise<unknown> = Promise.resolve();

export function CodeBlock({ text, language, shownLength, isProse }: Extract<Block, { kind: "code" }>) {
  /** Undefined until the highlighter has seen a piece. */
  const [isKnown, setKnown] = useState<boolean>();
  const shown = text.slice(0, shownLength);
  const pieces = useMemo(() => piecesOf(shown), [shown]);
  const label = words.value.body;
  return (
    <div class="code-block" data-language={language} data-highlighted={isKnown === true}>
      {/* Perhaps not a language, but the first word of the text. */}
      {isKnown === false && language !== undefined && <p class="code-title">{language}</p>}
      {/* `tabIndex` allows scrolling wide code by keyboard. */}
      <pre dir="ltr" role="group" aria-label={label.code(language)} tabIndex={0}>
        <code class={isProse && "code-prose"}>
          {language === undefined
            ? shown
            : pieces.map((piece) => <Piece text={piece} language={language} setKnown={setKnown} />)}
          {shown !== text && <span hidden>{text.slice(shown.length)}</span>}
        </code>
      </pre>
      <IconButton class="code-copy" label={label.copyCode} onClick={() => void copy(text)}>
        <CopyIcon />
      </IconButton>
    </div>
  );
}

function Piece(props: { text: string; language: string; setKnown(isKnown: boolean): void }) {
  const { text, language, setKnown } = props;
  const element = useRef<HTMLSpanElement>(null);
  const [done, setDone] = useState<{ text: string; segments: readonly Segment[] | undefined }>();

  useLayoutEffect(() => {
    let isCurrent = true;
    const run = async () => {
      const { highlight } = await import("./highlighter.ts");
      if (!isCurrent) return;
      const segments = highlight(text, language.toLowerCase());
      setDone({ text, segments });
      setKnown(segments !== undefined);
      await new Promise((resolve) => setTimeout(resolve));
    };
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      queue = queue.then(run).catch(() => {
        // Offline, or the gateway serves a newer version of the page: the code stays plain.
      });
    });
    observer.observe(element.current as Element);
    return () => {
      isCurrent = false;
      observer.disconnect();
    };
  }, [text, language, setKnown]);

  const segments = done?.text === text ? done.segments : undefined;
  return useMemo(
    () => (
      <span ref={element}>
        {segments?.map(({ text: part, scope }) => (scope === "" ? part : <span class={scope}>{part}</span>)) ??
          text}
      </span>
    ),
    [text, segments],
  );
}
