// The files that wait in a message field.

import type { Attachment } from "../../core/uploads/attachments.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { FileName } from "../files/file-label.tsx";
import { Thumbnail, UploadProgress } from "../files/upload-parts.tsx";
import "../files/files.css";
import { useWorkspace } from "../../ui/use-workspace.ts";

export function AttachmentList({ place }: { place: string }) {
  const workspace = useWorkspace();
  const attachments = workspace.attachments.value.filter((one) => one.place === place);
  if (attachments.length === 0) return null;
  return (
    <ul class="file-row attachments" data-testid="attachments">
      {attachments.map((attachment) => (
        <AttachmentItem key={attachment.cid} attachment={attachment} />
      ))}
    </ul>
  );
}

function AttachmentItem({ attachment }: { attachment: Attachment }) {
  const workspace = useWorkspace();
  const { cid, file, original, is_complete, failure } = attachment;
  const { files } = workspace;
  const text = allWords.value;
  return (
    <li class="file file-upload attachment" data-testid="attachment" data-complete={is_complete} data-failed={failure !== undefined}>
      <Thumbnail attachment={attachment} />
      <span class="file-about">
        <FileName name={file.name} />
        {failure !== undefined ? (
          <span class="hint hint-error" role="alert">
            {text.errors[failure.code]}{" "}
            <button type="button" class="button-text" data-testid="attachment-retry" onClick={() => files.retry(cid)}>
              {text.failed.retry}
            </button>
          </span>
        ) : (
          <UploadProgress attachment={attachment} />
        )}
        {original !== undefined && failure === undefined && (
          <span class="file-size">
            {text.files.withoutDetails}{" "}
            <button type="button" class="button-text" data-testid="keep-details" onClick={() => files.restoreOriginal(cid)}>
              {text.files.keepDetails}
            </button>
          </span>
        )}
      </span>
      <IconButton
        label={text.files.remove(file.name)}
        testid="attachment-remove"
        onClick={() => files.remove(cid)}
      >
        <CloseIcon />
      </IconButton>
    </li>
  );
}
