// Draws the blocks of a bot's message. All that the bot has written stays text. Loaded on demand.

import type { ComponentChildren } from "preact";

import type { Origin } from "./actions.ts";
import type { Block, BlockElement } from "../../generated/api.ts";
import { withEmojiPictures } from "../../ui/images.tsx";
import { Body } from "../message-body/message-body.tsx";
import "./blocks.css";
import { BlockButton } from "./button.tsx";
import { BlockPicture, type PictureSize } from "./image.tsx";
import { BlockSelect } from "./select.tsx";

/** A gateway may be newer than this page, and know more. */
const KNOWN: Record<Block["type"], true> = {
  header: true,
  section: true,
  context: true,
  image: true,
  actions: true,
  divider: true,
};

interface BlocksProps {
  blocks: readonly Block[];
  origin: Origin;
  /** Long texts are not collapsed. */
  isOpen: boolean;
  /** The text of the message, for what cannot be drawn. */
  fallback: ComponentChildren;
}

export function Blocks({ blocks, origin, isOpen, fallback }: BlocksProps) {
  return (
    <div class="message-body blocks" data-testid="blocks">
      {blocks.some(({ type }) => !KNOWN[type]) && fallback}
      {blocks.map((block) => blockView(block, origin, isOpen))}
    </div>
  );
}

function blockView(block: Block, origin: Origin, isOpen: boolean): ComponentChildren {
  switch (block.type) {
    case "header":
      // Not h1 to h6, which would add it to the outline of the page.
      return (
        <p class="message-heading block-header" dir="auto">
          {withEmojiPictures(block.text)}
        </p>
      );
    case "section":
      return (
        <div class="block-section">
          <div class="block-texts">
            {block.text !== "" && <Body text={block.text} isOpen={isOpen} />}
            {block.fields && (
              <div class="block-fields" data-testid="block-fields">
                {block.fields.map(fieldView)}
              </div>
            )}
          </div>
          {block.accessory && elementView(block.accessory, origin, "thumbnail")}
        </div>
      );
    case "context":
      return <div class="block-context">{block.elements.map((one) => elementView(one, origin, "icon"))}</div>;
    case "image":
      return (
        <figure class="block-figure">
          {block.title && <figcaption dir="auto">{withEmojiPictures(block.title)}</figcaption>}
          <BlockPicture key={block.image.id} image={block.image} origin={origin} size="large" />
        </figure>
      );
    case "actions":
      return <div class="block-actions">{block.elements.map((one) => elementView(one, origin, "icon"))}</div>;
    case "divider":
      return <hr />;
  }
}

function fieldView(text: string): ComponentChildren {
  return <Body text={text} />;
}

/** With keys, so that a control whose meaning the bot has changed takes over neither focus nor question. */
function elementView(element: BlockElement, origin: Origin, size: PictureSize): ComponentChildren {
  switch (element.type) {
    case "text":
      return <Body text={element.text} />;
    case "image":
      return <BlockPicture key={element.image.id} image={element.image} origin={origin} size={size} />;
    case "button":
      return <BlockButton key={element.id} button={element} origin={origin} />;
    case "select":
      return <BlockSelect key={`${element.id}/${element.selected}`} select={element} origin={origin} />;
  }
}
