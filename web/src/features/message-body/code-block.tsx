// A code block. The highlighter is loaded when the first block with a language is shown.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { copy } from "../../ui/clipboard.ts";
import { CopyIcon } from "../../ui/icons.tsx";
import type { Segment } from "./highlighter.ts";

export function CodeBlock({ text, language }: { text: string; language: string | undefined }) {
  const segments = useSignal<readonly Segment[] | undefined>(undefined);
  const is_unknown = useSignal(false);
  const label = words.value.body;

  useEffect(() => {
    segments.value = undefined;
    is_unknown.value = false;
    if (language === undefined) return;
    let is_mounted = true;
    import("./highlighter.ts").then(
      ({ highlight }) => {
        if (!is_mounted) return;
        segments.value = highlight(text, language.toLowerCase());
        is_unknown.value = segments.value === undefined;
      },
      () => {
        // Offline, or the gateway serves a newer version of the page: the code stays plain.
      },
    );
    return () => {
      is_mounted = false;
    };
  }, [text, language]);

  return (
    <div class="code-block" data-language={language} data-highlighted={segments.value !== undefined}>
      {/* Perhaps not a language, but the first word of the text. */}
      {is_unknown.value && <p class="code-title">{language}</p>}
      {/* `tabIndex` allows scrolling wide code by keyboard. */}
      <pre dir="ltr" role="group" aria-label={label.code(language)} tabIndex={0}>
        <code>
          {segments.value?.map(({ text: piece, scope }) =>
            scope === "" ? piece : <span class={scope}>{piece}</span>,
          ) ?? text}
        </code>
      </pre>
      <IconButton class="code-copy" label={label.copyCode} onClick={() => void copy(text)}>
        <CopyIcon />
      </IconButton>
    </div>
  );
}
