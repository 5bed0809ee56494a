// The files of a message: pictures and videos in the flow, all others as cards. Sizes are known before
// the content arrives, so that nothing moves.

import { useSignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";

import { drawBlur } from "../../files/blur.ts";
import type { File } from "../../generated/api.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import { shown_image } from "../../store/view-state.ts";
import { FileIcon } from "../elements/icons.tsx";
import { fileAddress } from "./address.ts";
import { pictureBox } from "./picture-box.ts";
import { sizeText } from "./size.ts";
import { TextPreview } from "./text-preview.tsx";
import "../styles/on-demand/files.css";

export function MessageFiles({ files }: { files: readonly File[] }) {
  return (
    <div class="files" data-testid="files">
      {files.map((file) => (
        <FileView key={file.id} file={file} />
      ))}
    </div>
  );
}

function FileView({ file }: { file: File }) {
  const { id, name, type } = file;
  const address = fileAddress(id, name);
  if (type.startsWith("image/")) return <Picture file={file} address={address} />;
  if (type.startsWith("video/")) return <Video file={file} address={address} />;
  return (
    <div class="file">
      {type.startsWith("audio/") && (
        <audio data-testid="file-audio" src={address} aria-label={name} preload="none" controls />
      )}
      <FileCard file={file} address={address} />
      {type === "text/plain" && <TextPreview address={address} size={file.size} />}
    </div>
  );
}

interface FileProps {
  file: File;
  address: string;
}

/** A small copy of the picture. The viewer shows the original. */
function Picture({ file, address }: FileProps) {
  const { id, name, blurhash } = file;
  const is_broken = useSignal(false);
  const is_loaded = useSignal(false);
  const blur = useRef<HTMLCanvasElement>(null);
  useLayoutEffect(() => {
    if (blur.current !== null && blurhash !== undefined) drawBlur(blur.current, blurhash);
  }, [blurhash]);
  if (is_broken.value) return <FileCard file={file} address={address} />;
  return (
    <button
      type="button"
      class="file-image"
      data-testid="file-image"
      data-image={id}
      data-name={name}
      title={name}
      aria-label={allWords.value.files.open(name)}
      style={pictureBox(file)}
      onClick={() => {
        shown_image.value = { id, name };
      }}
    >
      {blurhash !== undefined && !is_loaded.value && <canvas ref={blur} aria-hidden="true" />}
      <img
        src={`${address}?preview`}
        alt=""
        loading="lazy"
        decoding="async"
        onLoad={() => {
          is_loaded.value = true;
        }}
        onError={() => {
          is_broken.value = true;
        }}
      />
    </button>
  );
}

/** Phones record in formats that not every browser plays. Such a video is shown as a file. */
function Video({ file, address }: FileProps) {
  const is_playable = useSignal(true);
  if (!is_playable.value) return <FileCard file={file} address={address} />;
  return (
    <video
      class="file-video"
      data-testid="file-video"
      src={address}
      style={pictureBox(file)}
      aria-label={file.name}
      preload="metadata"
      controls
      playsInline
      onLoadedMetadata={({ currentTarget }) => {
        // A browser that knows only the sound reports no error.
        is_playable.value = currentTarget.videoWidth > 0;
      }}
      onError={() => {
        is_playable.value = false;
      }}
    />
  );
}

function FileCard({ file: { name, size }, address }: FileProps) {
  return (
    <a class="file-card" data-testid="file-card" href={`${address}?save`} download={name} title={allWords.value.files.save(name)}>
      <FileIcon />
      <span class="file-name" dir="auto">
        {name}
      </span>
      <span class="file-size">{sizeText(size)}</span>
    </a>
  );
}
