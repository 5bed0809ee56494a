// Chooses between light, dark and the system's appearance.

import { words } from "../core/i18n/language.ts";
import { APPEARANCES, appearance, chooseAppearance } from "./appearance.ts";

export function AppearanceSwitch() {
  const text = words.value;
  return (
    // biome-ignore lint/a11y/useSemanticElements: A fieldset would bring the frame and the margins of a form.
    <div class="segments" role="group" aria-label={text.sidebar.appearance}>
      {APPEARANCES.map((one) => (
        <button
          key={one}
          type="button"
          data-testid={`appearance-${one}`}
          aria-pressed={one === appearance.value}
          onClick={() => chooseAppearance(one)}
        >
          {text.sidebar.appearances[one]}
        </button>
      ))}
    </div>
  );
}
