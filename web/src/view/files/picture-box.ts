// The space that a picture or video takes in a message. Tests: test/view/picture-box.test.ts

/** As in files.css. */
const WIDTH_MAX = 400;
const HEIGHT_MAX = 300;
/** A very narrow picture must stay large enough to be hit. */
const WIDTH_MIN = 48;
/** The same for a very flat one: its box is at most this many times as wide as high. */
const RATIO_MAX = 8;

/** In pixels, if the author's client has reported it. */
interface Size {
  width?: number;
  height?: number;
}

/** The variables of files.css for a picture of this size, scaled down to fit. */
export function pictureBox({ width = 0, height = 0 }: Size): Record<string, string> {
  if (width === 0 || height === 0) return { "--width": `${WIDTH_MAX}px`, "--ratio": "4 / 3" };
  const scale = Math.min(1, WIDTH_MAX / width, HEIGHT_MAX / height);
  const boxWidth = Math.max(WIDTH_MIN, Math.round(width * scale));
  const shownHeight = Math.max(height, Math.ceil(width / RATIO_MAX));
  const isTooTall = (boxWidth * shownHeight) / width > HEIGHT_MAX;
  return {
    "--width": `${boxWidth}px`,
    "--ratio": isTooTall ? `${boxWidth} / ${HEIGHT_MAX}` : `${width} / ${shownHeight}`,
  };
}
