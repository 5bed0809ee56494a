// Lets the user move and zoom a photo within a square, and saves that square as the profile picture.
// Only its pixels leave the device, without the place and the time at which the photo was taken.

import { type Signal, useSignal } from "@preact/signals";
import { useId, useLayoutEffect, useRef } from "preact/hooks";

import { type Crop, moved, wholeCrop, ZOOM_MAX, zoomed, zoomOf } from "./crop.ts";
import { setPicture } from "../../core/http/images.ts";
import { words } from "../../core/i18n/language.ts";
import { pictureWords } from "./texts/words.ts";
import { newCid } from "../../core/store/session.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { SubmitButton } from "../../ui/buttons.tsx";

/** Twice the stored size: it is sharp on a dense screen, and the gateway scales better than some browsers. */
const SIDE_PX = 512;
const JPEG_QUALITY = 0.92;
/** For one key press: a fraction of the square, and a factor. */
const MOVE_STEP = 0.05;
const ZOOM_STEP = 1.1;

export interface Photo {
  /** Already turned as its EXIF data demand. */
  image: ImageBitmap;
  type: string;
}

interface CropDialogProps {
  photo: Photo;
  saved(): void;
  close(): void;
}

export function CropDialog({ photo: { image, type }, saved, close }: CropDialogProps) {
  const text = pictureWords.value;
  const canvas = useRef<HTMLCanvasElement>(null);
  const hintId = useId();
  const crop = useSignal(wholeCrop(image));
  const gestures = useGestures(crop);
  const { busy, failure, send } = useRequest({ too_large: text.noSpace });
  const { left, top, side } = crop.value;
  useLayoutEffect(() => {
    const context = canvas.current?.getContext("2d");
    if (!context) return;
    context.imageSmoothingQuality = "high";
    context.clearRect(0, 0, SIDE_PX, SIDE_PX);
    context.drawImage(image, left, top, side, side, 0, 0, SIDE_PX, SIDE_PX);
  }, [image, left, top, side]);

  const upload = async () => {
    // Any other format may be transparent.
    const format = type === "image/jpeg" ? type : "image/png";
    const square = await new Promise<Blob | null>((resolve) =>
      canvas.current?.toBlob(resolve, format, JPEG_QUALITY),
    );
    if (square === null) throw new Error(text.unreadable);
    await setPicture(newCid(), square);
  };
  return (
    <Dialog title={text.crop} close={close}>
      <form
        class="crop"
        onSubmit={(event) => {
          event.preventDefault();
          void send(upload, saved);
        }}
      >
        <div
          class="crop-square"
          // This role makes screen readers pass the arrow keys on.
          role="application"
          // biome-ignore lint/a11y/noNoninteractiveTabindex: The arrow keys move the photo.
          tabIndex={0}
          data-autofocus
          data-testid="crop"
          aria-label={text.photo}
          aria-describedby={hintId}
          {...gestures}
        >
          <canvas ref={canvas} width={SIDE_PX} height={SIDE_PX} />
        </div>
        <label class="crop-zoom">
          {text.zoom}
          <input
            type="range"
            data-testid="crop-zoom"
            min={1}
            max={ZOOM_MAX}
            step={0.1}
            value={zoomOf(crop.value)}
            onInput={({ currentTarget }) => {
              crop.value = zoomed(crop.value, currentTarget.valueAsNumber);
            }}
          />
        </label>
        <p id={hintId} class="hint">
          {text.cropHint}
        </p>
        <Failure of={failure} />
        <div class="dialog-actions">
          <button type="button" class="button" onClick={close}>
            {words.value.cancel}
          </button>
          <SubmitButton class="button-primary" testid="crop-save" isBusy={busy.value}>
            {text.save}
          </SubmitButton>
        </div>
      </form>
    </Dialog>
  );
}

/** One pointer and the arrow keys move the photo; two fingers, the wheel, `+` and `-` zoom it. */
function useGestures(crop: Signal<Crop>) {
  const pointers = useRef(new Map<number, PointerEvent>()).current;
  const zoomBy = (factor: number) => {
    crop.value = zoomed(crop.value, zoomOf(crop.value) * factor);
  };
  const moveBy = (right: number, down: number) => {
    crop.value = moved(crop.value, right, down);
  };
  const release = ({ pointerId }: PointerEvent) => void pointers.delete(pointerId);
  const keys: Record<string, () => void> = {
    ArrowLeft: () => moveBy(-MOVE_STEP, 0),
    ArrowRight: () => moveBy(MOVE_STEP, 0),
    ArrowUp: () => moveBy(0, -MOVE_STEP),
    ArrowDown: () => moveBy(0, MOVE_STEP),
    "+": () => zoomBy(ZOOM_STEP),
    "=": () => zoomBy(ZOOM_STEP),
    "-": () => zoomBy(1 / ZOOM_STEP),
  };
  return {
    onPointerDown(event: PointerEvent) {
      if (event.button !== 0) return;
      (event.currentTarget as Element).setPointerCapture(event.pointerId);
      pointers.set(event.pointerId, event);
    },
    onPointerMove(event: PointerEvent) {
      const before = pointers.get(event.pointerId);
      if (before === undefined) return;
      pointers.set(event.pointerId, event);
      const other = [...pointers.values()].find((one) => one !== event);
      if (other !== undefined) zoomBy(distance(event, other) / distance(before, other));
      // With two fingers, the photo follows the point between them.
      const scale = (event.currentTarget as Element).clientWidth * pointers.size;
      moveBy((event.clientX - before.clientX) / scale, (event.clientY - before.clientY) / scale);
    },
    onPointerUp: release,
    onPointerCancel: release,
    onWheel(event: WheelEvent) {
      event.preventDefault();
      // A mouse reports about 100 per notch, a touchpad many small steps.
      zoomBy(ZOOM_STEP ** Math.max(-1, Math.min(1, -event.deltaY / 40)));
    },
    onKeyDown(event: KeyboardEvent) {
      const action = keys[event.key];
      // With these keys, the browser zooms the page or goes back.
      if (action === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
      event.preventDefault();
      action();
    },
  };
}

/** At least 1, because it is a divisor. */
function distance(a: PointerEvent, b: PointerEvent): number {
  return Math.max(1, Math.hypot(a.clientX - b.clientX, a.clientY - b.clientY));
}
