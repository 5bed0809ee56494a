// Takes files from the file picker, from the clipboard and by drag and drop.

import { blurhashOf } from "../files/blur.ts";
import { withoutDetails } from "../files/photo.ts";
import type { NewFile } from "../../core/http/uploads.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { tell } from "../../ui/toast.tsx";
import { sizeText } from "../files/size.ts";

/** What a message can have. */
const FILES_MAX = 10;

export async function addFiles(
  workspace: Workspace,
  place: string,
  chosen: readonly File[],
): Promise<void> {
  const text = allWords.value.files;
  const { max_file } = workspace.engine;
  const waiting = workspace.files.all.filter((attachment) => attachment.place === place).length;
  const fitting = chosen.filter((file) => file.size <= max_file);
  const too_large = chosen.find((file) => file.size > max_file);
  if (max_file === 0) return tell(text.none, "failed");
  if (too_large !== undefined) tell(text.tooLarge({ name: too_large.name, size: sizeText(max_file) }), "failed");
  if (fitting.length + waiting > FILES_MAX) tell(text.tooMany(FILES_MAX), "failed");
  for (const file of fitting.slice(0, Math.max(0, FILES_MAX - waiting))) {
    // A folder looks like a file until it is read.
    const readable = await file.slice(0, 1).arrayBuffer().catch(() => undefined);
    if (readable === undefined) {
      tell(text.unreadable(file.name), "failed");
      continue;
    }
    const clean = await withoutDetails(file).catch(() => undefined);
    const content = clean ?? file;
    const size = await pixels(content);
    workspace.files.add(
      place,
      { name: file.name, size: content.size, ...size },
      content,
      clean === undefined ? undefined : file,
    );
  }
}

/** Browsers call every pasted screenshot "image.png", so it is named after its time instead. */
export function withPastedName(file: File): File {
  if (file.name !== "" && file.name !== "image.png") return file;
  const time = new Date(file.lastModified - new Date().getTimezoneOffset() * 60_000).toISOString();
  const extension = file.type === "text/plain" ? "txt" : (file.type.split("/").at(-1) ?? "png");
  const name = `${time.slice(0, 19).replace("T", " ").replaceAll(":", ".")}.${extension}`;
  return new File([file], name, { type: file.type });
}

/** `undefined`: not a picture or video that this browser knows. */
async function pixels(content: Blob): Promise<Omit<NewFile, "name" | "size"> | undefined> {
  if (content.type.startsWith("image/")) {
    const image = await createImageBitmap(content).catch(() => undefined);
    if (image === undefined) return undefined;
    const { width, height } = image;
    const blurhash = blurhashOf(image);
    image.close();
    return { width, height, ...(blurhash !== undefined && { blurhash }) };
  }
  if (!content.type.startsWith("video/")) return undefined;
  const video = document.createElement("video");
  const address = URL.createObjectURL(content);
  try {
    return await new Promise((resolve) => {
      video.onloadedmetadata = () => resolve({ width: video.videoWidth, height: video.videoHeight });
      video.onerror = () => resolve(undefined);
      setTimeout(() => resolve(undefined), 2_000);
      video.src = address;
    });
  } finally {
    URL.revokeObjectURL(address);
  }
}

/** The files of a paste or a drop, unless it has a text, too. */
export function filesIn(data: DataTransfer | null): readonly File[] {
  if (data === null || !data.types.includes("Files")) return [];
  const files = [...data.files];
  const lines = data.getData("text/plain").split(/[\r\n]+/).filter((line) => line !== "");
  // Office programs add a picture of the text that they copy. File managers add the names of the files.
  const names = new Set(files.map((file) => file.name));
  return lines.every((line) => names.has(line.slice(line.lastIndexOf("/") + 1))) ? files : [];
}
