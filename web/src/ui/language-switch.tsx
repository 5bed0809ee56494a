import { choose, LANGUAGES, language, nameOf, words, type Language } from "../core/i18n/language.ts";
import { settingsWords } from "../core/i18n/settings/words.ts";
import { reloadOnce } from "./not-loaded.tsx";
import { tell } from "./toast.tsx";

/** No native speaker has reviewed these yet. */
const MACHINE_TRANSLATED: readonly Language[] = ["de", "es", "fr", "ja", "pt-BR", "zh-Hans"];

export function languageLabel(one: Language): string {
  return MACHINE_TRANSLATED.includes(one) ? settingsWords.value.machineTranslated(nameOf(one)) : nameOf(one);
}

export function changeLanguage(chosen: Language): void {
  choose(chosen)
    .catch(reloadOnce)
    .then(() => {
      if (language.value !== chosen) tell(words.value.errors.internal, "failed");
    });
}

export function LanguageSwitch() {
  return (
    <select
      class="field languages"
      data-testid="language"
      aria-label={words.value.languages}
      value={language.value}
      onChange={({ currentTarget }) => changeLanguage(currentTarget.value as Language)}
    >
      {LANGUAGES.map((one) => (
        <option key={one} value={one} lang={one}>
          {languageLabel(one)}
        </option>
      ))}
    </select>
  );
}
