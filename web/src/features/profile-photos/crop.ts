// The square of a photo that becomes a profile picture. Tests: test/features/profile-photos/crop.test.ts

export const ZOOM_MAX = 5;

/** In pixels of the upright photo. */
export interface Crop {
  width: number;
  height: number;
  left: number;
  top: number;
  side: number;
}

/** The largest square, in the middle. */
export function wholeCrop({ width, height }: { width: number; height: number }): Crop {
  const side = Math.min(width, height);
  return { width, height, side, left: (width - side) / 2, top: (height - side) / 2 };
}

export function zoomOf({ width, height, side }: Crop): number {
  return Math.min(width, height) / side;
}

/** Moves the photo below the square, by fractions of the square's side. The square never leaves the photo. */
export function moved(crop: Crop, right: number, down: number): Crop {
  const { width, height, left, top, side } = crop;
  return {
    ...crop,
    left: within(left - right * side, 0, width - side),
    top: within(top - down * side, 0, height - side),
  };
}

/** Keeps the middle of the square, as far as the edges of the photo allow it. */
export function zoomed(crop: Crop, zoom: number): Crop {
  const side = Math.min(crop.width, crop.height) / within(zoom, 1, ZOOM_MAX);
  const inset = (crop.side - side) / 2;
  return moved({ ...crop, side, left: crop.left + inset, top: crop.top + inset }, 0, 0);
}

function within(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, value));
}
