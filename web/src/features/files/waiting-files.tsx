// The files of a message in the outbox, with the progress of their uploads and a button that stops one.

import { fileWords } from "./texts/words.ts";
import type { SentFile, StoredMessage } from "../../core/outbox/storage.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { composerField } from "../../ui/composer-field.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { FileName, FileTile } from "./file-label.tsx";
import { sizeText } from "./size.ts";
import { Thumbnail, UploadProgress } from "./upload-parts.tsx";

export function WaitingFiles({ message }: { message: StoredMessage }) {
  const workspace = useWorkspace();
  const isWaiting = message.failure === undefined && message.wasSent !== true;
  return (
    <ul class="files file-row" data-testid="waiting-files">
      {message.files?.map((file) => {
        const attachment = workspace.attachments.value.find(({ cid }) => cid === file.cid);
        const isUploading = isWaiting && attachment?.is_complete === false;
        return (
          <li key={file.cid} class="file file-upload">
            {attachment === undefined ? <FileTile name={file.name} /> : <Thumbnail attachment={attachment} />}
            <span class="file-about">
              <FileName name={file.name} />
              {isUploading ? (
                <UploadProgress attachment={attachment} />
              ) : (
                <span class="file-size">{sizeText(file.size)}</span>
              )}
            </span>
            {isUploading && (
              <IconButton
                label={fileWords.value.stop(file.name)}
                testid="stop-upload"
                onClick={() => stop(workspace, message, file)}
              >
                <CloseIcon />
              </IconButton>
            )}
          </li>
        );
      })}
    </ul>
  );
}

/** The text may speak of the file, so the rest of the message returns to its field instead of being sent. */
function stop(workspace: Workspace, message: StoredMessage, stopped: SentFile): void {
  const { cid, room, body, reply_to: thread, files = [] } = message;
  if (!workspace.engine.outbox.withdraw(cid)) return;
  const place = thread === undefined ? `${room}` : `${room}.${thread}.reply`;
  const draft = workspace.storage.drafts.open(place);
  draft.write([body, draft.text.value].filter((part) => part !== "").join("\n"));
  workspace.files.remove(stopped.cid);
  for (const file of files) workspace.files.move(file.cid, place);
  const text = fileWords.value;
  tell(body !== "" || files.length > 1 ? text.stoppedWithRest : text.stopped);
  const panel = thread === undefined ? null : document.querySelector('[data-region="panel"]');
  composerField(panel ?? undefined)?.focus();
}
