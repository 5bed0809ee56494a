// Chooses between the editor and the plain field on this device.

import { CheckField } from "../../ui/labelled-controls.tsx";
import { preferPlainField, prefersPlainField } from "./editor-choice.ts";
import { composerWords } from "./texts/words.ts";

export function FieldSetting() {
  const text = composerWords.value.setting;
  return (
    <>
      <h4>{text.title}</h4>
      <CheckField
        label={text.label}
        hint={text.hint}
        testid="show-formatting"
        isChecked={!prefersPlainField.value}
        change={(isChecked) => preferPlainField(!isChecked)}
      />
    </>
  );
}
