// Offers a new user to add a profile picture, on the device on which they signed up, until they add one
// or decline.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import { pictureWords } from "./texts/words.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { OwnPicture } from "./own-photo.tsx";

/** `prepareWelcome` in features/sign-in/state.ts sets it. */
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
