// The parts that name a file on any card: the coloured tile of its type, and its name.

import { extensionOf, kindOf, nameParts } from "./kind.ts";
import { FileIcon } from "../../ui/on-demand-icons.ts";
import "./files.css";

/** More letters do not fit on the tile. */
const TILE_LETTERS_MAX = 4;

export function FileTile({ name }: { name: string }) {
  const extension = extensionOf(name);
  const fits = extension !== "" && extension.length <= TILE_LETTERS_MAX;
  // The style sheet draws the letters, so that they are not copied with a message.
  return (
    <span class="file-tile" data-kind={kindOf(name)} data-letters={fits ? extension : ""} aria-hidden="true">
      {!fits && <FileIcon />}
    </span>
  );
}

export function FileName({ name }: { name: string }) {
  const [start, end] = nameParts(name);
  return (
    <span class="file-name file-name-parts" title={name}>
      <bdi>{start}</bdi>
      <span>{end}</span>
    </span>
  );
}
