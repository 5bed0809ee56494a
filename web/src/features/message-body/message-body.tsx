// Renders the text of a message. No string is ever interpreted as HTML.

import { type Signal, useSignal } from "@preact/signals";
import { type ComponentChildren, createContext } from "preact";
import { useContext, useId, useMemo } from "preact/hooks";

import { customEmoji, emojiPieces } from "../../core/store/custom-emoji.ts";
import { isOnlyEmoji } from "../emoji/only-emoji.ts";
import { words } from "../../core/i18n/language.ts";
import { type Inline, inlines as parseInlines } from "../../core/markdown/inline.ts";
import { type Direction, directionOf, proseOf, RIGHT_TO_LEFT, splitByDirection } from "../../core/markdown/direction.ts";
import { mentions } from "../../core/markdown/mentions.ts";
import { withoutMarks } from "../../core/markdown/marks.ts";
import type { Block } from "../../core/markdown/parse.ts";
import { names, roomNames } from "../../core/store/names.ts";
import { showMessage } from "../../ui/navigation/route.ts";
import { withEmojiPictures } from "../../ui/images.tsx";
import { Mention } from "../mentions/mention.tsx";
import { CodeBlock } from "./code-block.tsx";
import { fold, formatted, isLong } from "./fold.ts";

type BlockOf<Kind> = Extract<Block, { kind: Kind }>;

/** When the text inside was last changed, which decides the room that a reused `#name` means. */
export const WrittenAt = createContext<number | undefined>(undefined);
/** The room of the message inside, which decides between a public and a private room with one name. */
export const WrittenIn = createContext<number | undefined>(undefined);

/** `isOpen`: the text is not collapsed when it becomes long. */
export function Body({ text, isOpen = false }: { text: string; isOpen?: boolean }) {
  // Memoized, so that a new render of the history does not compare unchanged messages.
  return useMemo(() => {
    const blocks = formatted(text) ?? [
      { kind: "code", text: withoutMarks(text), language: undefined, isProse: true },
    ];
    if (isLong(blocks)) return <Folded blocks={blocks} isOpen={isOpen} />;
    const shown = <Blocks blocks={blocks} isOuter />;
    // A custom emoji counts like any standard one.
    const plain = emojiPieces(text).map((piece) => (typeof piece === "string" ? piece : "🎉"));
    return <div class={isOnlyEmoji(plain.join("")) ? "message-body message-emoji" : "message-body"}>{shown}</div>;
  }, [text, text.includes(":") && customEmoji.value]);
}

/** One line of Markdown without blocks, such as an option of a poll. */
export function Line({ text }: { text: string }) {
  return useMemo(() => <>{inlines(parseInlines(text))}</>, [text, text.includes(":") && customEmoji.value]);
}

/** Shows the beginning of a long text, and a button for the rest. */
function Folded({ blocks, isOpen }: { blocks: readonly Block[]; isOpen: boolean }) {
  const open = useSignal(isOpen);
  const id = useId();
  const { beginning, rest } = open.value ? { beginning: blocks, rest: "" } : fold(blocks);
  return (
    <div class="message-fold">
      <div id={id} class={open.value ? "message-body" : "message-body message-folded"}>
        <Blocks blocks={beginning} isOuter />
        {rest !== "" && <p hidden>{rest}</p>}
      </div>
      <ShowMore open={open} controls={id} />
    </div>
  );
}

export function ShowMore({ open, controls }: { open: Signal<boolean>; controls: string }) {
  const text = words.value.body;
  return (
    <button
      type="button"
      class="message-more"
      data-testid="show-more"
      aria-expanded={open.value}
      aria-controls={controls}
      onClick={() => {
        open.value = !open.value;
      }}
    >
      {open.value ? text.less : text.more}
    </button>
  );
}

/** Only outer lists and quotes have a direction of their own, so that all their bullets and bars are on one side. */
function Blocks({ blocks, isOuter = false }: { blocks: readonly Block[]; isOuter?: boolean }) {
  return (
    <>
      {blocks.map((block) => (
        <BlockView block={block} isOuter={isOuter} />
      ))}
    </>
  );
}

function blockDirection(block: Block): Direction | undefined {
  const prose = proseOf(block);
  // Reading the names renders the block again when they change, which most blocks do not need.
  return directionOf(prose, RIGHT_TO_LEFT.test(prose) ? names.value : undefined);
}

function BlockView({ block, isOuter }: { block: Block; isOuter: boolean }) {
  switch (block.kind) {
    case "paragraph":
    case "heading":
      return <Paragraph block={block} />;
    case "code":
      return <CodeBlock {...block} />;
    case "quote":
      return (
        <blockquote dir={isOuter ? blockDirection(block) : undefined}>
          <Blocks blocks={block.children} />
        </blockquote>
      );
    case "list":
      return <List block={block} dir={isOuter ? blockDirection(block) : undefined} />;
    case "table":
      return <Table block={block} />;
    case "rule":
      return <hr />;
    case "gap":
      return <div class="message-gap" />;
  }
}

/** Each line has the direction of its own text. A heading is not h1 to h6, which would add it to the outline of the page. */
function Paragraph({ block }: { block: BlockOf<"paragraph" | "heading"> }) {
  const prose = proseOf(block);
  const runs = RIGHT_TO_LEFT.test(prose) ? splitByDirection(block.children, names.value) : [];
  return (
    <p dir={runs[0]?.direction ?? directionOf(prose)} class={block.kind === "heading" ? "message-heading" : undefined}>
      {runs.length < 2
        ? inlines(block.children)
        : runs.map(({ direction, children }) => (
            <span class="message-lines" dir={direction}>
              {inlines(children)}
            </span>
          ))}
    </p>
  );
}

function List({ block, dir }: { block: BlockOf<"list">; dir: Direction | undefined }) {
  const text = words.value.body;
  const items = block.items.map((item, index) => (
    <li
      class={item.checked === undefined ? undefined : "task"}
      // A copied part of the list keeps its numbers.
      value={block.start === undefined ? undefined : block.start + index}
    >
      {item.checked !== undefined && (
        <span role="img" class="task-box" aria-label={item.checked ? text.done : text.open}>
          {item.checked ? "☑" : "☐"}
        </span>
      )}
      <Blocks blocks={item.children} />
    </li>
  ));
  return block.start === undefined ? (
    <ul dir={dir}>{items}</ul>
  ) : (
    <ol dir={dir} start={block.start} class={block.is_bracketed ? "bracketed" : undefined}>
      {items}
    </ol>
  );
}

function Table({ block }: { block: BlockOf<"table"> }) {
  const dir = blockDirection(block);
  const row = (cells: readonly (readonly Inline[])[], Cell: "th" | "td") => (
    <tr>
      {cells.map((cell, column) => {
        const side = block.align[column];
        return (
          <Cell
            dir={blockDirection({ kind: "paragraph", children: cell }) ?? "ltr"}
            scope={Cell === "th" ? "col" : undefined}
            class={side === undefined ? undefined : `align-${side}`}
          >
            {inlines(cell)}
          </Cell>
        );
      })}
    </tr>
  );
  return (
    // `tabIndex` allows scrolling a wide table by keyboard.
    <div class="message-table" dir={dir} role="group" aria-label={words.value.body.table} tabIndex={0}>
      <table dir={dir}>
        {block.head !== undefined && <thead>{row(block.head, "th")}</thead>}
        <tbody>{block.rows.map((cells) => row(cells, "td"))}</tbody>
      </table>
    </div>
  );
}

function inlines(parts: readonly Inline[], is_link = false): ComponentChildren {
  return parts.map((part) => {
    switch (part.kind) {
      case "text":
        // No link contains another one, and an address contains no mention.
        return is_link ? part.text : withEmojiPictures(part.text, (text) => <Text text={text} />);
      case "code":
        return <code dir="auto">{part.text}</code>;
      case "emphasis":
        return <em>{inlines(part.children, is_link)}</em>;
      case "strong":
        return <strong>{inlines(part.children, is_link)}</strong>;
      case "strike":
        return <del>{inlines(part.children, is_link)}</del>;
      case "link":
        return <Link address={part.address}>{inlines(part.children, true)}</Link>;
    }
  });
}

export function Link({ address, children }: { address: string; children: ComponentChildren }) {
  const [own, room, seq] = /#\/rooms\/(\d+)(?:\/(\d+)|\/threads[/\d]+)?$/.exec(address) ?? [];
  // A link into this chat stays in this tab.
  if (own !== undefined && (address === own || address === new URL(own, location.href).href))
    return (
      <a
        href={own}
        dir="auto"
        onClick={(event) => {
          if (seq === undefined || event.ctrlKey || event.metaKey || event.shiftKey) return;
          // The browser ignores a second click on the same address.
          event.preventDefault();
          showMessage(Number(room), Number(seq));
        }}
      >
        {children}
      </a>
    );
  return (
    <a
      href={address}
      dir="auto"
      target="_blank"
      rel="noopener noreferrer nofollow"
      // The text of a link may show another address.
      title={address}
    >
      {children}
    </a>
  );
}

/** Text with highlighted mentions. */
export function Text({ text, onlyRooms = false }: { text: string; onlyRooms?: boolean }) {
  const written = [useContext(WrittenAt), useContext(WrittenIn)] as const;
  if (!/[@＠#＃]/.test(text)) return <>{text}</>;
  const findRoom = (name: string, isPublic: boolean) => roomNames.value?.find(name, isPublic, ...written);
  return (
    <>
      {mentions(text, { ...names.value, findRoom }).map((part) => {
        switch (part.kind) {
          case "text":
            return part.text;
          case "person":
            return onlyRooms ? part.text : <Mention {...part} />;
          case "room":
            return (
              <a
                class="mention"
                dir="auto"
                data-testid="mention-room"
                href={`#/rooms/${part.room}`}
              >
                {part.name === undefined ? part.text : `#${part.name}`}
              </a>
            );
        }
      })}
    </>
  );
}
