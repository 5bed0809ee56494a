// Picks an emoji: from the usual ones, by a word for it, or a pasted one.

import { useSignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";

import { words } from "../../../i18n/language.ts";
import { reloadOnce } from "../../elements/not-loaded.tsx";

const EMOJI = [
  ..."👍👎🙏👏🙌💪👀✅❌🎉🔥🚀💯💡🐛🚧😀😄😂🤣😊😍🥰😎🤔😮😢😭😡😅😉🙃🤯🥳😴🤝👋🫡💔⭐🍕🍰🍺🎂🌈🌱🐢🦀",
  "❤️",
  "☕",
  "⚠️",
];

const IS_EMOJI = /\p{Extended_Pictographic}|\p{Regional_Indicator}|\u20E3/u;

interface EmojiPickerProps {
  pick(emoji: string): void;
  cancel(): void;
}

export function EmojiPicker({ pick, cancel }: EmojiPickerProps) {
  const grid = useRef<HTMLDivElement>(null);
  // Focused before it is painted, so that no typed character goes elsewhere.
  useLayoutEffect(() => grid.current?.querySelector("button")?.focus(), []);
  const text = words.value.actions;
  /** What fits the typed text; undefined without one. */
  const found = useSignal<readonly string[] | undefined>(undefined);
  const find = async (typed: string): Promise<string | undefined> => {
    if (typed === "") found.value = undefined;
    else if (IS_EMOJI.test(typed)) found.value = [typed];
    else {
      const table = await import("../../../composer/emoji.ts").catch(reloadOnce);
      found.value = table?.findEmoji(typed) ?? [];
    }
    return found.value?.[0];
  };
  return (
    <div
      ref={grid}
      class="emoji-picker"
      role="group"
      aria-label={text.emoji}
      data-testid="emoji-picker"
      onKeyDown={(event) => {
        if (event.key === "Escape") {
          event.stopPropagation();
          // Keeps the menu that contains the picker open.
          event.preventDefault();
          cancel();
        }
        const buttons = [...(grid.current?.querySelectorAll("button") ?? [])];
        const columns = buttons.filter((one) => one.offsetTop === buttons[0]?.offsetTop).length;
        const steps = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns };
        const step = steps[event.key as keyof typeof steps];
        if (step === undefined) return;
        event.preventDefault();
        event.stopPropagation();
        const here = buttons.indexOf(document.activeElement as HTMLButtonElement);
        buttons[here < 0 ? 0 : here + step]?.focus();
      }}
    >
      <input
        class="field"
        data-testid="find-emoji"
        aria-label={text.findEmoji}
        placeholder={text.findEmoji}
        maxLength={32}
        autocomplete="off"
        spellcheck={false}
        onInput={(event) => void find(event.currentTarget.value.trim())}
        onKeyDown={(event) => {
          if (event.key === "Escape" || event.key === "ArrowDown") return;
          event.stopPropagation();
          if (event.key !== "Enter" || event.isComposing) return;
          event.preventDefault();
          void find(event.currentTarget.value.trim()).then((emoji) => {
            if (emoji !== undefined) pick(emoji);
          });
        }}
      />
      {(found.value ?? EMOJI).map((emoji) => (
        <button key={emoji} type="button" data-emoji={emoji} onClick={() => pick(emoji)}>
          {emoji}
        </button>
      ))}
      {found.value?.length === 0 && (
        <p class="browse-empty" role="status">
          {text.noEmoji}
        </p>
      )}
    </div>
  );
}
