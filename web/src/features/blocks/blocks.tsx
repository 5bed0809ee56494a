// Draws the blocks of a bot's message or view. All that the bot has written stays text. Loaded on demand.

import { type Signal, useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useId, useLayoutEffect, useMemo } from "preact/hooks";

import { directionOf } from "../../core/markdown/direction.ts";
import type { Origin, ViewOrigin } from "./actions.ts";
import type { Block, BlockElement } from "../../generated/api.ts";
import { withEmojiPictures } from "../../ui/images.tsx";
import { Body, ShowMore } from "../message-body/message-body.tsx";
import "./blocks.css";
import { BlockButton } from "./button.tsx";
import { FormField } from "./field.tsx";
import type { Form } from "./form.ts";
import { BlockPicture, type PictureSize } from "./image.tsx";
import { portionEnds } from "./portions.ts";
import { BlockSelect } from "./select.tsx";
import { keyOf, pruned, selectAsField, toWire, type Values } from "./values.ts";

/** A gateway may be newer than this page, and know more. */
const KNOWN: Record<Block["type"], true> = {
  header: true,
  section: true,
  context: true,
  image: true,
  actions: true,
  divider: true,
  input: true,
};

interface BlocksProps {
  blocks: readonly Block[];
  origin: Origin | ViewOrigin;
  /** Without it, the values last as long as the component. */
  values?: Signal<Values>;
  /** By field id. */
  errors?: Readonly<Record<string, string>>;
  onEdit?(id: string): void;
  /** Nothing is collapsed. */
  isOpen?: boolean;
  /** The text of the message, for what cannot be drawn. */
  fallback?: ComponentChildren;
}

export function Blocks(props: BlocksProps) {
  const ownValues = useSignal<Values>({});
  const { blocks, origin, values = ownValues, errors = {}, onEdit, isOpen = true, fallback } = props;
  useLayoutEffect(() => {
    values.value = pruned(blocks, values.peek());
  }, [blocks, values]);
  const id = useId();
  const ends = useMemo(() => portionEnds(blocks), [blocks]);
  const open = useSignal(false);
  const showsAll = isOpen || open.value;
  // One more portion after each paint.
  const portions = useSignal(1);
  useEffect(() => {
    portions.value = showsAll ? Math.min(portions.value + 1, ends.length) : 1;
  }, [showsAll, portions.value, ends.length]);
  const form: Form = {
    origin,
    values,
    errors,
    set(field, items) {
      values.value = { ...values.peek(), [keyOf(field)]: items };
      onEdit?.(field.id);
    },
    toWire: () => toWire(blocks, values.peek()),
  };
  // Memoized, so that a further portion does not render the earlier ones again.
  const views = useMemo(
    () =>
      blocks.map((block) => (
        <BlockView key={block.type === "input" ? block.field.id : undefined} {...{ block, form, isOpen }} />
      )),
    [props],
  );
  return (
    <div id={id} class="message-body blocks" data-testid="blocks">
      {blocks.some(({ type }) => !KNOWN[type]) && fallback}
      {views.slice(0, ends[showsAll ? portions.value - 1 : 0])}
      {!isOpen && ends.length > 1 && <ShowMore key="more" open={open} controls={id} />}
    </div>
  );
}

function BlockView({
  block,
  form,
  isOpen,
}: {
  block: Block;
  form: Form;
  isOpen: boolean;
}): ComponentChildren {
  switch (block.type) {
    case "header":
      // Not h1 to h6, which would add it to the outline of the page.
      return (
        <p class="message-heading block-header" dir={directionOf(block.text)}>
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
          {block.accessory && elementView(block.accessory, form, "thumbnail")}
        </div>
      );
    case "context":
      return <div class="block-context">{block.elements.map((one) => elementView(one, form, "icon"))}</div>;
    case "image":
      return (
        <figure class="block-figure">
          {block.title && (
            <figcaption dir={directionOf(block.title)}>{withEmojiPictures(block.title)}</figcaption>
          )}
          <BlockPicture key={block.image.id} image={block.image} origin={form.origin} size="large" />
        </figure>
      );
    case "actions":
      return <div class="block-actions">{block.elements.map((one) => elementView(one, form, "icon"))}</div>;
    case "divider":
      return <hr />;
    case "input":
      return <FormField field={block.field} input={block} form={form} />;
  }
}

function fieldView(text: string): ComponentChildren {
  return <Body text={text} />;
}

/** With keys, so that a control whose meaning the bot has changed takes over neither focus nor question. */
function elementView(element: BlockElement, form: Form, size: PictureSize): ComponentChildren {
  switch (element.type) {
    case "text":
      return <Body text={element.text} />;
    case "image":
      return <BlockPicture key={element.image.id} image={element.image} origin={form.origin} size={size} />;
    case "button":
      return <BlockButton key={element.id} button={element} form={form} />;
    case "field":
      return <FormField key={element.field.id} field={element.field} form={form} />;
    case "select": {
      const field = selectAsField(element);
      if (element.radio) return <FormField key={field.key} field={field} form={form} />;
      return <BlockSelect key={field.key} select={element} form={form} />;
    }
  }
}
