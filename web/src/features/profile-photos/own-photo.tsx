// The buttons with which users set and remove their own profile picture.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import { removePicture, setPicture } from "../../core/http/images.ts";
import { pictureWords } from "./texts/words.ts";
import { newCid } from "../../core/store/session.ts";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { tell } from "../../ui/toast.tsx";
import "../../ui/styles/images.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ChooseFile } from "../../ui/choose-file.tsx";
import { CropDialog, type Photo } from "./crop-dialog.tsx";

/** For a file that is sent as it is. A cropped photo is small, whatever the size of its file. */
const UNCROPPED_MIB_MAX = 10;

/** `testid`: that of the button which chooses a photo. */
export function OwnPicture({ testid }: { testid: string }) {
  const workspace = useWorkspace();
  const text = pictureWords.value;
  const me = workspace.me.value;
  const buttons = useRef<HTMLDivElement>(null);
  const photo = useSignal<Photo | undefined>(undefined);
  const tooLarge = text.tooLarge(UNCROPPED_MIB_MAX);
  const { busy, failure, send, refuse } = useRequest({ bad_request: text.unreadable, too_large: tooLarge });
  const image = photo.value?.image;
  useEffect(() => () => image?.close(), [image]);

  const close = () => {
    photo.value = undefined;
  };
  const changed = (result: string) => {
    close();
    tell(result);
    void workspace.loadProfile();
  };
  const open = async (file: File) => {
    const decoded = await createImageBitmap(file).catch(() => undefined);
    if (decoded !== undefined) photo.value = { image: decoded, type: file.type };
    else if (file.size > UNCROPPED_MIB_MAX * 2 ** 20) refuse(tooLarge);
    else {
      // The gateway reads TIFF, which most browsers do not, and takes the middle square.
      await setPicture(newCid(), file);
      changed(text.saved);
    }
  };
  const remove = () =>
    send(
      () => removePicture(me.id),
      () => {
        // The button that has the focus disappears.
        buttons.current?.querySelector("button")?.focus();
        changed(text.removed);
      },
    );
  return (
    <>
      <div ref={buttons} class="picture-buttons">
        <ChooseFile
          testid={testid}
          accept="image/*"
          isBusy={busy.value}
          chosen={(file) => void send(() => open(file))}
        >
          {text.upload}
        </ChooseFile>
        {me.picture !== undefined && (
          <button
            type="button"
            class="button button-small"
            data-testid="picture-remove"
            aria-disabled={busy.value}
            onClick={() => void remove()}
          >
            {text.remove}
          </button>
        )}
      </div>
      <Failure of={failure} />
      {photo.value !== undefined && (
        <CropDialog photo={photo.value} saved={() => changed(text.saved)} close={close} />
      )}
    </>
  );
}
