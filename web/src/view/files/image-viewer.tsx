// A picture at full size. The arrow keys go to the other pictures of the room; a click or Enter switches
// between the whole picture and its real size.

import { useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";

import { allWords } from "../../i18n/on-demand/words.ts";
import { shown_image } from "../../store/view-state.ts";
import { CloseIcon, DownIcon } from "../elements/icons.tsx";
import { fileAddress } from "./address.ts";
import "../styles/on-demand/files.css";

export function ImageViewer() {
  const dialog = useRef<HTMLDialogElement>(null);
  const is_zoomed = useSignal(false);
  const image = shown_image.value;
  const text = allWords.value.files;

  useLayoutEffect(() => {
    const focused_before = document.activeElement;
    dialog.current?.showModal();
    return () => {
      if (focused_before instanceof HTMLElement) focused_before.focus();
    };
  }, []);
  useEffect(() => {
    is_zoomed.value = false;
  }, [image?.id]);

  if (image === undefined) return null;
  const { id, name } = image;
  const close = () => {
    shown_image.value = undefined;
  };
  const toggleZoom = () => {
    is_zoomed.value = !is_zoomed.value;
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (step !== undefined && !is_zoomed.value) show(id, step);
    else if (["+", "-", "0"].includes(event.key)) toggleZoom();
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  return (
    <dialog
      ref={dialog}
      class="image-viewer"
      data-testid="image-viewer"
      aria-label={name}
      onKeyDown={onKeyDown}
      onCancel={(event) => {
        event.preventDefault();
        close();
      }}
      onClick={(event) => {
        if (event.target === event.currentTarget) close();
      }}
    >
      <header>
        <span class="file-name" dir="auto">
          {name}
        </span>
        <a
          class="button-icon"
          href={`${fileAddress(id, name)}?save`}
          download={name}
          aria-label={text.save(name)}
          title={text.save(name)}
        >
          <DownIcon />
        </a>
        <button type="button" class="button-icon" aria-label={allWords.value.close} onClick={close}>
          <CloseIcon />
        </button>
      </header>
      <button
        type="button"
        class="image-viewer-image"
        data-zoomed={is_zoomed.value}
        aria-label={text.zoom}
        aria-pressed={is_zoomed.value}
        onClick={toggleZoom}
      >
        <img src={fileAddress(id, name)} alt={name} />
      </button>
    </dialog>
  );
}

/** The next picture in the order of the page. */
function show(id: string, step: number): void {
  const images = [...document.querySelectorAll<HTMLElement>("[data-image]")];
  const next = images[images.findIndex((image) => image.dataset["image"] === id) + step];
  const { image, name } = next?.dataset ?? {};
  if (image !== undefined && name !== undefined) shown_image.value = { id: image, name };
}
