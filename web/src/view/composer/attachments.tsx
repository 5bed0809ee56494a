// The files that wait in a message field.

import { useEffect, useMemo } from "preact/hooks";

import type { Attachment } from "../../files/attachments.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import { IconButton } from "../elements/buttons.tsx";
import { CloseIcon, FileIcon } from "../elements/icons.tsx";
import { sizeText } from "../files/size.ts";
import "../styles/on-demand/files.css";
import { useWorkspace } from "../use-workspace.ts";

export function AttachmentList({ place }: { place: string }) {
  const workspace = useWorkspace();
  const attachments = workspace.attachments.value.filter((one) => one.place === place);
  if (attachments.length === 0) return null;
  return (
    <ul class="attachments" data-testid="attachments">
      {attachments.map((attachment) => (
        <AttachmentItem key={attachment.cid} attachment={attachment} />
      ))}
    </ul>
  );
}

function AttachmentItem({ attachment }: { attachment: Attachment }) {
  const workspace = useWorkspace();
  const { cid, file, content, original, sent, is_complete, failure } = attachment;
  const { files } = workspace;
  const text = allWords.value;
  const share = file.size === 0 ? 1 : sent / file.size;
  return (
    <li class="attachment" data-testid="attachment" data-complete={is_complete} data-failed={failure !== undefined}>
      <Thumbnail content={content} />
      <span class="attachment-about">
        <span class="file-name" dir="auto" title={file.name}>
          {file.name}
        </span>
        {failure !== undefined ? (
          <span class="hint hint-error" role="alert">
            {text.errors[failure.code]}{" "}
            <button type="button" class="button-text" data-testid="attachment-retry" onClick={() => files.retry(cid)}>
              {text.failed.retry}
            </button>
          </span>
        ) : is_complete ? (
          <span class="file-size">{sizeText(file.size)}</span>
        ) : (
          <progress value={share} aria-label={text.files.uploading(file.name)} />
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

function Thumbnail({ content }: { content: Blob }) {
  const is_image = content.type.startsWith("image/");
  const address = useMemo(() => (is_image ? URL.createObjectURL(content) : undefined), [content]);
  useEffect(() => () => {
    if (address !== undefined) URL.revokeObjectURL(address);
  }, [address]);
  return address === undefined ? <FileIcon /> : <img src={address} alt="" />;
}
