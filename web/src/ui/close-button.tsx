// Closes a layer that fills the screen of a phone: "‹" there, and "×" elsewhere.

import { words } from "../core/i18n/language.ts";
import { isPhone } from "./widths.ts";
import { IconButton } from "./buttons.tsx";
import { BackIcon, CloseIcon } from "./icons.tsx";

export function CloseButton({ testid, close }: { testid: string; close(): void }) {
  return (
    <IconButton class="panel-close" label={words.value.close} testid={testid} onClick={close}>
      {isPhone.value ? <BackIcon /> : <CloseIcon />}
    </IconButton>
  );
}
