// The pictures that belong to no message: their address, and custom emoji within a text.

import type { ComponentChildren } from "preact";

import { emojiPieces } from "../core/store/custom-emoji.ts";
import type { FileId } from "../generated/api.ts";

/** Of a profile picture, a custom emoji or a preview. Browsers cache it for good. */
export function pictureAddress(id: FileId): string {
  return `api/v1/files/${id}`;
}

/** `show` renders the text between the emoji. The calling component follows the list of emoji. */
export function withEmojiPictures(text: string, show = (plain: string): ComponentChildren => plain) {
  return emojiPieces(text).map((piece) => {
    if (typeof piece === "string") return show(piece);
    const name = `:${piece.name}:`;
    return (
      <img class="custom-emoji" loading="lazy" src={pictureAddress(piece.picture)} alt={name} title={name} />
    );
  });
}
