// The space that a picture or video takes in a message. Tests: test/features/files/image-box.test.ts

const ROW_HEIGHT = 180;
/** For the only picture of a message: enough to read a phone's screenshot. */
export const LONE_HEIGHT = 360;
/** A wider image becomes lower than its row, and a narrower one gets margins. */
const PICTURE_WIDTH_MAX = 540;
const PICTURE_WIDTH_MIN = 90;
/** A video needs room for its controls. */
const WIDTH_MAX = 400;
const HEIGHT_MAX = 300;
/** A very narrow picture must stay large enough to be hit. */
const WIDTH_MIN = 48;
/** The same for a very flat one: its box is at most this many times as wide as high. */
const RATIO_MAX = 8;
/** Just above 16:9, so that photos and screenshots do not count as wide. */
const WIDE_RATIO = 1.8;
/** More images than this would push the conversation off the screen if each had its own row. */
const STACKED_MAX = 3;

/** In pixels, if the author's client has reported it. */
export interface Size {
  width?: number;
  height?: number;
}

function hasSize({ width = 0, height = 0 }: Size): boolean {
  return width > 0 && height > 0;
}

export function isWide({ width = 0, height = 0 }: Size): boolean {
  return height > 0 && width / height > WIDE_RATIO;
}

/**
 * Whether each image gets its own row. There, an image without a size can widen when it has loaded. Beside
 * other images, it could wrap the row and move the history.
 */
export function isStacked(images: readonly Size[]): boolean {
  return images.length === 1 || (images.length <= STACKED_MAX && !images.every(hasSize));
}

/** The box of an image that shares its row. It does not change when the image has loaded. */
export function tileBox(image: Size): Record<string, string> {
  return pictureBox(hasSize(image) ? image : { width: 400, height: 300 });
}

/**
 * The variables of files.css for an image, which is scaled to fit its box and never cropped. An image without
 * a size has the height of the row from the start, and takes only its width from the `loaded` image.
 */
export function pictureBox(
  { width = 0, height = 0 }: Size,
  loaded: Size = {},
  heightMax: number = ROW_HEIGHT,
): Record<string, string> {
  const tallest = Math.min(heightMax, Math.max(ROW_HEIGHT, height));
  const ratioOf = (across = 0, down = 0) =>
    across > 0 && down > 0
      ? Math.min(RATIO_MAX, Math.max(PICTURE_WIDTH_MIN / tallest, across / down))
      : 4 / 3;
  const widthAt = (rowHeight: number, ratio: number) =>
    `${Math.round(Math.min(PICTURE_WIDTH_MAX, Math.max(WIDTH_MIN, rowHeight * ratio)))}px`;
  if (width === 0 || height === 0)
    return {
      "--width": widthAt(ROW_HEIGHT, ratioOf(loaded.width, loaded.height)),
      "--height": `${ROW_HEIGHT}px`,
    };
  const ratio = ratioOf(width, height);
  // A small picture is enlarged only as far as a finger needs it.
  return {
    "--width": widthAt(Math.min(tallest, Math.max(WIDTH_MIN, height)), ratio),
    "--ratio": `${ratio}`,
  };
}

/** The variables of files.css for a video of this size, scaled down to fit. */
export function videoBox({ width = 0, height = 0 }: Size): Record<string, string> {
  if (width === 0 || height === 0) return { "--width": `${WIDTH_MAX}px`, "--ratio": "16 / 9" };
  const scale = Math.min(1, WIDTH_MAX / width, HEIGHT_MAX / height);
  const boxWidth = Math.max(WIDTH_MIN, Math.round(width * scale));
  const shownHeight = Math.max(height, Math.ceil(width / RATIO_MAX));
  const isTooTall = (boxWidth * shownHeight) / width > HEIGHT_MAX;
  return {
    "--width": `${boxWidth}px`,
    "--ratio": isTooTall ? `${boxWidth} / ${HEIGHT_MAX}` : `${width} / ${shownHeight}`,
  };
}
