// The first lines of a text file, below its card.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { File } from "../../generated/api.ts";
import { fileWords } from "./texts/words.ts";
import { words } from "../../core/i18n/language.ts";
import { fileAddress } from "./address.ts";

const PREVIEW_BYTES = 4_000;

type Preview = { text: string } | "loading" | "notText" | "notLoaded";

async function load({ id, name, size }: File): Promise<Preview> {
  const [answer, { textStart }] = await Promise.all([
    fetch(fileAddress(id, name), { headers: { Range: `bytes=0-${PREVIEW_BYTES - 1}` } }),
    import("./text-start.ts"),
  ]);
  if (!answer.ok) return "notLoaded";
  const isCut = size > PREVIEW_BYTES;
  // A proxy may ignore the range.
  const bytes = new Uint8Array(await answer.arrayBuffer()).subarray(0, PREVIEW_BYTES);
  const text = textStart(bytes, isCut)?.replace(/\r\n?/g, "\n");
  if (text === undefined) return "notText";
  return { text: isCut ? `${text.slice(0, text.lastIndexOf("\n") + 1 || undefined)}…` : text };
}

export function TextPreview({ file }: { file: File }) {
  const preview = useSignal<Preview>("loading");
  useEffect(() => {
    void load(file)
      .catch((): Preview => "notLoaded")
      .then((loaded) => {
        preview.value = loaded;
      });
  }, [file.id]);
  const shown = preview.value;
  if (typeof shown === "string")
    return (
      <p class="file-size" role="status">
        {shown === "loading" ? words.value.loading : fileWords.value[shown]}
      </p>
    );
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: The keyboard must be able to scroll the text.
    <pre class="file-text" data-testid="file-text" tabIndex={0}>
      {shown.text}
    </pre>
  );
}
