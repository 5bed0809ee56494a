import { choose, LANGUAGES, language, nameOf, words, type Language } from "../core/i18n/language.ts";
import { reloadOnce } from "./not-loaded.tsx";
import { tell } from "./toast.tsx";

export function changeLanguage(chosen: Language): void {
  choose(chosen)
    .catch(reloadOnce)
    .then(() => {
      if (language.value !== chosen) tell(words.value.errors.internal, "failed");
    });
}

export function LanguageSwitch() {
  return (
    <div class="languages" role="group" aria-label={words.value.languages}>
      {LANGUAGES.map((one) => (
        <button
          key={one}
          type="button"
          class="language"
          lang={one}
          aria-pressed={one === language.value}
          aria-label={`${one.toUpperCase()}, ${nameOf(one)}`}
          title={nameOf(one)}
          onClick={() => changeLanguage(one)}
        >
          {one.toUpperCase()}
        </button>
      ))}
    </div>
  );
}
