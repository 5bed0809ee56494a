// The files of a message: a row of pictures, then videos, cards and sounds. Heights are known before the
// content arrives, so that nothing moves.

import { useSignal, useSignalEffect } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";

import { drawBlur } from "./blur.ts";
import { hasPreview } from "./kind.ts";
import type { File, FileId } from "../../generated/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { shown_image } from "../../ui/navigation/view-state.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { fileAddress } from "./address.ts";
import { FileCard, Sound } from "./file-card.tsx";
import { isStacked, isWide, LONE_HEIGHT, pictureBox, type Size, tileBox, videoBox } from "./image-box.ts";
import { TextPreview } from "./text-preview.tsx";
import "./files.css";

export { HeldMessage } from "./held-message.tsx";
export { MissingFiles } from "./missing-files.tsx";
export { WaitingFiles } from "./waiting-files.tsx";

export function MessageFiles({ files }: { files: readonly File[] }) {
  /** Pictures and videos that this browser cannot show. They become cards. */
  const failed = useSignal<readonly FileId[]>([]);
  /** Videos that turned out to have only sound. The gateway cannot always tell, and earlier releases never did. */
  const soundOnly = useSignal<readonly FileId[]>([]);
  const previewed = useSignal<FileId | undefined>(undefined);
  const { status } = useWorkspace();
  const hasFailedOffline = useSignal(false);
  const fail = ({ id }: File) => {
    failed.value = [...failed.value, id];
    if (status.peek().kind !== "ready") hasFailedOffline.value = true;
  };
  useSignalEffect(() => {
    if (!hasFailedOffline.value || status.value.kind !== "ready") return;
    hasFailedOffline.value = false;
    failed.value = [];
  });
  const typeOf = ({ id, type }: File) => (soundOnly.value.includes(id) ? "audio/" : type);
  const shownAs = (kind: string) =>
    files.filter((file) => typeOf(file).startsWith(kind) && !failed.value.includes(file.id));
  const hasNoPicture = (file: File) => {
    // If the sender has measured a picture, this browser only lacks its codec.
    if (file.width) fail(file);
    else soundOnly.value = [...soundOnly.value, file.id];
  };
  const pictures = shownAs("image/").filter(hasPreview);
  const stacked = isStacked(pictures);
  const heightMax = pictures.length === 1 ? LONE_HEIGHT : undefined;
  const [videos, sounds] = [shownAs("video/"), shownAs("audio/")];
  const cards = files.filter((file) => ![pictures, videos, sounds].some((shown) => shown.includes(file)));
  const preview = cards.find(({ id }) => id === previewed.value);
  return (
    <div class="files" data-testid="files">
      {pictures.length > 0 && (
        <div class={stacked ? "file-row file-stack" : "file-row file-grid"}>
          {pictures.map((file) => (
            <Picture
              key={file.id}
              file={file}
              box={(loaded) => (stacked ? pictureBox(file, loaded, heightMax) : tileBox(file))}
              fail={() => fail(file)}
            />
          ))}
        </div>
      )}
      {videos.length > 0 && (
        <div class="file-row">
          {videos.map((file) => (
            <Video
              key={file.id}
              file={file}
              fail={() => fail(file)}
              hasNoPicture={() => hasNoPicture(file)}
            />
          ))}
        </div>
      )}
      {cards.length > 0 && (
        <div class="file-row">
          {cards.map((file) => (
            <FileCard
              key={file.id}
              file={file}
              isPreviewed={file === preview}
              togglePreview={() => {
                previewed.value = file === preview ? undefined : file.id;
              }}
            />
          ))}
        </div>
      )}
      {preview !== undefined && <TextPreview key={preview.id} file={preview} />}
      {sounds.map((file) => (
        <Sound key={file.id} file={file} />
      ))}
    </div>
  );
}

interface MediaProps {
  file: File;
  fail(): void;
}

interface PictureProps extends MediaProps {
  box(loaded: Size | undefined): Record<string, string>;
}

/** A small copy of the picture. The viewer shows the original. */
function Picture({ file, box, fail }: PictureProps) {
  const { id, name, blurhash } = file;
  const loaded = useSignal<Size | undefined>(undefined);
  const blur = useRef<HTMLCanvasElement>(null);
  useLayoutEffect(() => {
    if (blur.current !== null && blurhash !== undefined) drawBlur(blur.current, blurhash);
  }, [blurhash]);
  return (
    <button
      type="button"
      class={isWide(file) ? "file-image file-image-wide" : "file-image"}
      data-testid="file-image"
      data-image={id}
      data-name={name}
      data-type={file.type}
      title={name}
      aria-label={allWords.value.files.open(name)}
      style={box(loaded.value)}
      onClick={() => {
        shown_image.value = { id, name };
      }}
    >
      {blurhash !== undefined && loaded.value === undefined && <canvas ref={blur} />}
      <img
        src={`${fileAddress(id, name)}?preview`}
        alt=""
        loading="lazy"
        decoding="async"
        onLoad={({ currentTarget }) => {
          loaded.value = { width: currentTarget.naturalWidth, height: currentTarget.naturalHeight };
        }}
        onError={fail}
      />
    </button>
  );
}

function Video({ file, fail, hasNoPicture }: MediaProps & { hasNoPicture(): void }) {
  return (
    // biome-ignore lint/a11y/useMediaCaption: A user's recording comes without captions.
    <video
      class="file-video"
      data-testid="file-video"
      src={fileAddress(file.id, file.name)}
      style={videoBox(file)}
      aria-label={file.name}
      title={file.name}
      preload="metadata"
      controls
      playsInline
      onLoadedMetadata={({ currentTarget }) => {
        // A browser that knows only the sound reports no error.
        if (currentTarget.videoWidth === 0) hasNoPicture();
      }}
      onError={fail}
    />
  );
}
