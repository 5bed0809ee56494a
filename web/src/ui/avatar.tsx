// An avatar: the person's picture, or letters of the name on a colour, which the user chose or which
// is derived from the account's id.

import { useState } from "preact/hooks";

import { emojiPieces } from "../core/store/custom-emoji.ts";
import { useWorkspace } from "./use-workspace.ts";
import { pictureAddress } from "./images.tsx";

/** The golden angle: consecutive ids get very different hues. */
const HUE_STEP = 137.508;
const HUE_FIRST = 40;

/** The colours that a user can choose. */
export const COLOURS: readonly number[] = Array.from({ length: 12 }, (_, index) => index + 1);

export function hueOf(id: number, colour = 0): number {
  if (colour > 0) return Math.round(((colour - 1) * 360) / COLOURS.length);
  return Math.round((id * HUE_STEP + HUE_FIRST) % 360);
}

/** "NL" for Nora Lind, "AD" for ada. */
export function initials(name: string): string {
  const parts = name.trim().split(/\s+/).map((part) => [...part]);
  const second = parts.length > 1 ? parts.at(-1)?.[0] : parts[0]?.[1];
  return `${parts[0]?.[0] ?? "?"}${second ?? ""}`.toLocaleUpperCase();
}

interface AvatarProps {
  id: number;
  name: string;
  colour?: number;
  /** Instead of the picture and the letters; may be the `:name:` of a custom emoji. */
  emoji?: string | undefined;
  /** 20 px high, with one letter. */
  small?: boolean;
}

export function Avatar({ id, name, colour, emoji, small = false }: AvatarProps) {
  const own = useWorkspace().pictureOf(id);
  const [failed, setFailed] = useState<string>();
  const [piece] = emojiPieces(emoji ?? "");
  const symbol = emoji?.startsWith(":") ? undefined : emoji;
  const picture = typeof piece === "object" ? piece.picture : symbol ? undefined : own;
  const letters = symbol ?? initials(name);
  return (
    <span
      class={small ? "avatar avatar-small" : "avatar"}
      aria-hidden="true"
      style={{ "--hue": String(hueOf(id, colour)) }}
      // Not as text: it would be a part of the visible label of a button.
      data-letters={small ? [...letters][0] : letters}
    >
      {picture && picture !== failed && (
        <img loading="lazy" src={pictureAddress(picture)} alt="" onError={() => setFailed(picture)} />
      )}
    </span>
  );
}
