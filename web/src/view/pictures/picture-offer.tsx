// Offers a new user to add a profile picture, on the device on which they signed up, until they add one
// or decline.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import { pictureWords } from "../../i18n/pictures/words.ts";
import { IconButton } from "../elements/buttons.tsx";
import { CloseIcon } from "../elements/icons.tsx";
import { useWorkspace } from "../use-workspace.ts";
import { OwnPicture } from "./own-picture.tsx";

/** `signUp` in store/session.ts sets it. */
const OFFER_KEY = "picture-offer";

export function PictureOffer() {
  const { storage, me } = useWorkspace();
  const text = pictureWords.value;
  const isDue = useSignal(storage.read(OFFER_KEY) !== undefined);
  const hasPicture = me.value.picture !== undefined;
  const end = () => {
    storage.write(OFFER_KEY, undefined);
    isDue.value = false;
  };
  useEffect(() => {
    if (hasPicture) end();
  }, [hasPicture]);
  if (!isDue.value || hasPicture) return null;
  return (
    <div class="picture-offer" data-testid="picture-offer">
      <p>{text.offer}</p>
      <OwnPicture testid="picture-offer-upload" />
      <IconButton label={text.decline} testid="picture-offer-decline" onClick={end}>
        <CloseIcon />
      </IconButton>
    </div>
  );
}
