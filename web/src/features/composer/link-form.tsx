// Asks for the URL of a link in the editor, or removes the link.

import { useSignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import { safeAddress } from "../../core/markdown/address.ts";
import { composerWords } from "./texts/words.ts";

interface LinkFormProps {
  url: string | undefined;
  setLink(url: string | undefined): void;
  cancel(): void;
}

/** Not a form element, because the message field is inside of one. */
export function LinkForm({ url, setLink, cancel }: LinkFormProps) {
  const text = composerWords.value.link;
  const input = useRef<HTMLInputElement>(null);
  const isInvalid = useSignal(false);
  useLayoutEffect(() => {
    if (input.current === null) return;
    input.current.value = url ?? "";
    input.current.focus();
    input.current.select();
  }, [url]);
  const save = () => {
    const typed = input.current?.value.trim() ?? "";
    const address = safeAddress(/^(?:[a-z]+:\/\/|mailto:)/i.test(typed) ? typed : `https://${typed}`);
    if (address === undefined) isInvalid.value = true;
    else setLink(address);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const saves = event.key === "Enter" && event.target === input.current;
    if (event.isComposing || !(saves || event.key === "Escape")) return;
    event.preventDefault();
    event.stopPropagation();
    if (saves) save();
    else cancel();
  };
  return (
    <div class="composer-link">
      <input
        ref={input}
        class="field"
        inputMode="url"
        autocapitalize="off"
        spellcheck={false}
        data-testid="link-url"
        aria-label={text.url}
        aria-invalid={isInvalid.value}
        placeholder="https://"
        onKeyDown={onKeyDown}
      />
      <button type="button" class="button button-small button-primary" onClick={save} onKeyDown={onKeyDown}>
        {words.value.actions.save}
      </button>
      <button
        type="button"
        class="button button-small"
        onClick={url === undefined ? cancel : () => setLink(undefined)}
        onKeyDown={onKeyDown}
      >
        {url === undefined ? words.value.cancel : text.remove}
      </button>
      {isInvalid.value && (
        <p class="hint hint-error" role="alert">
          {text.invalid}
        </p>
      )}
    </div>
  );
}
