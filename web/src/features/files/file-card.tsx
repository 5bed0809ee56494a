// A file that is neither a picture nor a video: a card that saves or opens it, or a player.

import { useSignal } from "@preact/signals";

import { mayBeText } from "./kind.ts";
import type { File } from "../../generated/api.ts";
import { fileWords } from "./texts/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { NextIcon } from "../../ui/on-demand-icons.ts";
import { fileAddress } from "./address.ts";
import { FileName, FileTile } from "./file-label.tsx";
import { sizeText } from "./size.ts";

interface FileCardProps {
  file: File;
  isPreviewed: boolean;
  togglePreview(): void;
}

export function FileCard({ file, isPreviewed, togglePreview }: FileCardProps) {
  return (
    <div class="file" data-testid="file">
      <FileLink file={file} />
      {mayBeText(file) && file.size > 0 && (
        <IconButton
          label={allWords.value.files.preview}
          testid="file-preview"
          aria-expanded={isPreviewed}
          onClick={togglePreview}
        >
          <NextIcon />
        </IconButton>
      )}
    </div>
  );
}

export function Sound({ file }: { file: File }) {
  const isPlayable = useSignal(true);
  return (
    <div class={isPlayable.value ? "file file-sound" : "file"} data-testid="file">
      <FileLink file={file} />
      {isPlayable.value && (
        // biome-ignore lint/a11y/useMediaCaption: A user's recording comes without captions.
        <audio
          data-testid="file-audio"
          src={fileAddress(file.id, file.name)}
          aria-label={file.name}
          preload="none"
          controls
          onError={() => {
            isPlayable.value = false;
          }}
        />
      )}
    </div>
  );
}

function FileLink({ file: { id, name, size, type } }: { file: File }) {
  const address = fileAddress(id, name);
  const opens = type === "application/pdf";
  const action = opens ? fileWords.value.openInTab(name) : allWords.value.files.save(name);
  const link = opens
    ? { href: address, target: "_blank", rel: "noopener" }
    : { href: `${address}?save`, download: name };
  return (
    <a class="file-card" data-testid="file-card" title={action} {...link}>
      <FileTile name={name} />
      <span class="file-about">
        <FileName name={name} />
        <span class="file-size">{sizeText(size)}</span>
      </span>
    </a>
  );
}
