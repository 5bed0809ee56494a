// The first lines of a text file, below its card.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { File } from "../../generated/api.ts";
import { fileWords } from "./texts/words.ts";
import { words } from "../../core/i18n/language.ts";
import { fileAddress } from "./address.ts";

/** Above this share of control characters and undecodable bytes, a file is not text. */
const UNREADABLE_SHARE_MAX = 0.05;

type Preview = { text: string } | "loading" | "notText" | "notLoaded";

async function load({ id, name }: File): Promise<Preview> {
  // COMPAT(1.1): delete the header. Its gateways ignore `text`, and would send the whole file.
  const answer = await fetch(`${fileAddress(id, name)}?text`, { headers: { Range: "bytes=0-3999" } });
  if (!answer.ok) return "notLoaded";
  const text = (await answer.text()).replace(/\r\n?/g, "\n");
  // The escape character begins the colours of a log.
  const unreadable = text.replaceAll("\x1b", "").match(/[^\P{Cc}\s]|\ufffd/gu)?.length ?? 0;
  return unreadable > Math.max(1, text.length * UNREADABLE_SHARE_MAX) ? "notText" : { text };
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
