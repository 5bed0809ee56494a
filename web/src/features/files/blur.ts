// A few characters that stand for a picture until it is loaded: https://blurha.sh.

import { decode, encode } from "blurhash";

/** In pixels. More would make no difference. */
const SIDE = 32;

/** `undefined`: this browser cannot tell. */
export function blurhashOf(image: ImageBitmap): string | undefined {
  const canvas = document.createElement("canvas");
  const scale = Math.min(1, SIDE / Math.max(image.width, image.height));
  canvas.width = Math.max(1, Math.round(image.width * scale));
  canvas.height = Math.max(1, Math.round(image.height * scale));
  const context = canvas.getContext("2d");
  if (context === null) return undefined;
  // Transparent pictures are shown on paper.
  context.fillStyle = "#fff";
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  const { data, width, height } = context.getImageData(0, 0, canvas.width, canvas.height);
  return encode(data, width, height, 4, 3);
}

/** Draws nothing if the hash is damaged: it comes from another user. */
export function drawBlur(canvas: HTMLCanvasElement, hash: string): void {
  try {
    const pixels = decode(hash, SIDE, SIDE);
    canvas.width = canvas.height = SIDE;
    canvas.getContext("2d")?.putImageData(new ImageData(new Uint8ClampedArray(pixels), SIDE, SIDE), 0, 0);
  } catch {
    // The space stays empty until the picture is there.
  }
}
