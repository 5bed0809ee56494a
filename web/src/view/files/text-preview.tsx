// The first lines of a text file, when the user asks for them.

import { useSignal } from "@preact/signals";

import { textStart } from "../../files/text-start.ts";
import { allWords } from "../../i18n/on-demand/words.ts";

const BYTES = 4_000;

export function TextPreview({ address, size }: { address: string; size: number }) {
  const shown = useSignal<string | undefined>(undefined);
  const text = allWords.value.files;
  const load = async () => {
    const answer = await fetch(address, { headers: { Range: `bytes=0-${BYTES - 1}` } });
    if (!answer.ok) return;
    const start = textStart(await answer.arrayBuffer());
    shown.value = size > BYTES ? `${start.slice(0, start.lastIndexOf("\n") + 1 || undefined)}…` : start;
  };
  if (shown.value !== undefined)
    return (
      <pre class="file-text" data-testid="file-text" tabIndex={0}>
        {shown.value}
      </pre>
    );
  return (
    <button type="button" class="button-text" data-testid="file-preview" onClick={() => void load().catch(() => {})}>
      {text.preview}
    </button>
  );
}
