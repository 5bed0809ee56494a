// Decides which message field takes a dropped or pasted file, and answers a drop that none takes.

import { fileWords } from "./texts/words.ts";
import { composerField } from "../../ui/composer-field.ts";
import { tell } from "../../ui/toast.tsx";

/** That of the thread for a file on its panel, and that of the room everywhere else. */
export function fieldFor({ target }: Event): HTMLElement | null {
  return composerField(target instanceof Element ? target : undefined);
}

const hasFiles = (event: DragEvent) => event.dataTransfer?.types.includes("Files") === true;

// Without these listeners, the browser would replace the page by the file.
addEventListener("dragover", (event) => {
  if (hasFiles(event)) event.preventDefault();
});
addEventListener("drop", (event) => {
  if (!hasFiles(event) || event.defaultPrevented) return;
  const field = fieldFor(event);
  if (field === null) {
    event.preventDefault();
    tell(fileWords.value.noField, "failed");
  } else if (isCovered(field)) tell(fileWords.value.addedToRoom);
});

/** In a narrow window a panel covers the field, so the user would not see the file arrive. */
function isCovered(field: HTMLElement): boolean {
  const { x, y, width, height } = field.getBoundingClientRect();
  return !field.contains(document.elementFromPoint(x + width / 2, y + height / 2));
}
