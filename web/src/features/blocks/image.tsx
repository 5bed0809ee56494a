// A picture of a bot's message. The gateway fetches it, so its server does not learn who reads along.

import { useSignal } from "@preact/signals";

import type { Origin } from "./actions.ts";
import { destinationOf } from "./destination.ts";
import type { BlockImage } from "../../generated/api.ts";
import { blockImageAddress } from "../../core/http/integrations.ts";
import { blockWords } from "./texts/words.ts";
import { Link } from "../message-body/message-body.tsx";

export type PictureSize = "icon" | "thumbnail" | "large";

interface BlockPictureProps {
  image: BlockImage;
  origin: Origin;
  size: PictureSize;
}

export function BlockPicture({ image, origin: { room, seq }, size }: BlockPictureProps) {
  const hasFailed = useSignal(false);
  const name = image.alt || blockWords.value.picture;
  // The gateway fetches pictures only for stored messages.
  if (seq === undefined || hasFailed.value) {
    const destination = destinationOf(image.url);
    return (
      <span class="block-picture-link" data-testid="block-picture-link">
        {destination === undefined ? (
          name
        ) : (
          <Link address={destination.address}>
            <bdi>{name}</bdi> ({destination.host})
          </Link>
        )}
      </span>
    );
  }
  const address = blockImageAddress(room, seq, image.id);
  const picture = (
    <img
      class={`block-picture block-picture-${size}`}
      data-testid="block-picture"
      loading="lazy"
      src={address}
      alt={name}
      onError={() => {
        hasFailed.value = true;
      }}
    />
  );
  if (size !== "large") return picture;
  return (
    <a href={address} target="_blank" rel="noopener">
      {picture}
    </a>
  );
}
