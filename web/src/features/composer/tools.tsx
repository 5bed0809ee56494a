// What a message field offers beside typing: completion of names, emoji, mentions and formatting.
// Loaded on demand.

import { useSignal } from "@preact/signals";
import type { ComponentChild, RefObject } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";

import { type CommandName, COMMANDS } from "../slash-commands/commands.ts";
import { objectionTo } from "./objection.ts";
import type { Format } from "./formatting.ts";
import { withEmoji } from "../emoji/with-emoji.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { names } from "../../core/store/names.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { isShortcut } from "../../core/text/shortcut.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { SmileIcon } from "../../ui/icons.tsx";
import { AttachIcon, LinkIcon, ListIcon } from "../../ui/on-demand-icons.ts";
import { QuoteIcon } from "../later/icons.tsx";
import { PollButton } from "../polls/poll-button.tsx";
import { useLayer } from "../../ui/use-layer.ts";
import { fieldFor } from "../files/drop.ts";
import { isPhone, panelCoversRoom } from "../../ui/widths.ts";
import { EmojiPicker } from "../emoji/emoji-picker.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { CompletionList, useCompletion } from "./completion.tsx";
import { addFiles, filesIn, withPastedName } from "./add-files.ts";
import { LinkForm } from "./link-form.tsx";
import { continueList } from "./plain-input.ts";
import { inputOf, insertWord } from "./text-input.ts";
import "./composer-tools.css";

/** What the tools do while the user types. */
export interface Typing {
  /** Returns whether the tools used the key. */
  onKeyDown(event: KeyboardEvent): boolean;
  /** The editor passes an event only for typed text. */
  onInput(event: InputEvent | undefined): void;
  attach(files: readonly File[]): Promise<void> | undefined;
  /** While files are being read that the user has pasted or chosen. */
  adding(): Promise<void> | undefined;
  /** The user has clicked into the text. */
  onMove(): void;
  /** The editor's selection or its formats have changed. */
  onSelect(): void;
  /** The editor has replaced the plain field, or the reverse. */
  onReplace(): void;
  onBlur(): void;
  /** Returns the text to send. */
  completeNames(text: string): string;
  /** Why the room's controls do not allow this text. */
  objection(text: string): string | undefined;
}

/** `key`: the shortcut, together with Ctrl or Cmd. */
const FORMATS: readonly { format: Format; sign: ComponentChild; key: string; shift?: boolean }[] = [
  { format: "bold", sign: "B", key: "b" },
  { format: "italic", sign: "I", key: "i" },
  { format: "strike", sign: "S", key: "x", shift: true },
  { format: "code", sign: "<>", key: "e" },
  { format: "block", sign: "{ }", key: "e", shift: true },
  { format: "quote", sign: <QuoteIcon />, key: "9", shift: true },
  { format: "list", sign: <ListIcon />, key: "8", shift: true },
  { format: "link", sign: <LinkIcon />, key: "u", shift: true },
];

interface ToolsProps {
  room: RoomSync | undefined;
  field: RefObject<HTMLElement | null>;
  /** The text of the field. */
  value: string;
  typing: RefObject<Typing | undefined>;
  /** Takes files; absent: a message that is edited. */
  place: string | undefined;
  isEdit: boolean;
}

export function Tools({ room, field, value, typing, place, isEdit }: ToolsProps) {
  const workspace = useWorkspace();
  const open = useSignal<"formats" | "emoji" | undefined>(undefined);
  const isLinkOpen = useSignal(false);
  /** The formats of the selection, separated by spaces. The plain field has none. */
  const active = useSignal<string | undefined>(undefined);
  const adding = useRef<Promise<void> | undefined>(undefined);
  const isGuest = workspace.me.value.role === "guest";
  const completion = useCompletion({ field, room, isEdit, commands: commandsAt(place, room, isGuest) });
  const text = allWords.value;

  const apply = (format: Format) => {
    const input = inputOf(field.current);
    if (format === "link" && input?.rich !== undefined) isLinkOpen.value = true;
    else input?.format(format);
  };
  const insert = (word: string) => insertWord(field.current, word);
  const showActive = () => {
    const rich = inputOf(field.current)?.rich;
    active.value = rich && FORMATS.flatMap(({ format }) => (rich.hasFormat(format) ? format : [])).join(" ");
  };
  const onMove = () => {
    if (open.value === "emoji") open.value = undefined;
    isLinkOpen.value = false;
    completion.update();
  };

  useLayoutEffect(() => {
    typing.current = {
      onKeyDown: (event) => {
        if (completion.onKeyDown(event)) return true;
        const found = FORMATS.find(({ key, shift }) => isShortcut(event, key, shift));
        if (found !== undefined) apply(found.format);
        return found !== undefined;
      },
      onInput: (event) => {
        if (event?.inputType === "insertLineBreak") continueList(event.target as HTMLTextAreaElement);
        if (event?.inputType === "insertText" && event.data === ":") void replaceEmojiName(field.current);
        onMove();
      },
      attach: (files) => add(files),
      adding: () => adding.current,
      onMove,
      onSelect: () => {
        showActive();
        selection.update();
      },
      onReplace: () => {
        if (completion.shown.peek() !== undefined) completion.update();
        showActive();
      },
      onBlur: completion.close,
      completeNames: completion.completeNames,
      // An edit may keep a mention, which only the server can check.
      objection: (typed) =>
        place === undefined || room === undefined
          ? undefined
          : objectionTo(typed, names.value, workspace.me.value, room, place !== `${room.id}`),
    };
  });

  const picker = useRef<HTMLInputElement>(null);
  const add = (files: readonly File[]) => {
    if (place === undefined) return undefined;
    const added = Promise.allSettled([adding.current, addFiles(workspace, place, files)]).then(() => {
      if (adding.current === added) adding.current = undefined;
    });
    adding.current = added;
    return added;
  };
  useFiles(field, add);
  const selection = useSelectionOnPhone(field, value);

  const toggle = (what: "formats" | "emoji") => {
    open.value = open.value === what ? undefined : what;
    showActive();
  };
  useLayer(() => toggle("emoji"), open.value === "emoji" && panelCoversRoom.value);
  // Keeps the focus, and with it the keyboard of a phone.
  const keepFocus = (event: PointerEvent) => event.preventDefault();
  return (
    <>
      <CompletionList completion={completion} />
      {isLinkOpen.value && (
        <LinkForm
          url={inputOf(field.current)?.rich?.url()}
          setLink={(url) => {
            isLinkOpen.value = false;
            inputOf(field.current)?.rich?.setLink(url);
          }}
          cancel={() => {
            isLinkOpen.value = false;
            field.current?.focus();
          }}
        />
      )}
      {open.value === "emoji" && (
        <div class="composer-emoji">
          <EmojiPicker
            pick={(emoji) => {
              open.value = undefined;
              insert(`${emoji} `);
            }}
            cancel={() => {
              open.value = undefined;
              field.current?.focus();
            }}
          />
        </div>
      )}
      <div class="composer-tools" onPointerDown={keepFocus}>
        {place !== undefined && (
          <>
            <input
              ref={picker}
              type="file"
              multiple
              hidden
              data-testid="file-picker"
              onChange={({ currentTarget }) => {
                add([...(currentTarget.files ?? [])]);
                // The same file can be chosen again.
                currentTarget.value = "";
              }}
            />
            <IconButton label={text.files.attach} testid="attach" onClick={() => picker.current?.click()}>
              <AttachIcon />
            </IconButton>
          </>
        )}
        <IconButton
          label={text.help.writing}
          testid="composer-format"
          aria-expanded={open.value === "formats"}
          onClick={() => toggle("formats")}
        >
          Aa
        </IconButton>
        <IconButton
          label={text.actions.emoji}
          testid="composer-emoji"
          aria-expanded={open.value === "emoji"}
          onClick={() => toggle("emoji")}
        >
          <SmileIcon />
        </IconButton>
        <IconButton label={text.composer.mention} testid="composer-mention" onClick={() => insert("@")}>
          @
        </IconButton>
        {place !== undefined && room !== undefined && <PollButton room={room.id} thread={threadAt(place)} />}
      </div>
      {(open.value === "formats" || selection.isShown) && (
        <div class="composer-formats" role="toolbar" aria-label={text.help.writing} onPointerDown={keepFocus}>
          {FORMATS.map(({ format, sign, key, shift }) => {
            const keys = `Ctrl ${shift === true ? "Shift " : ""}${key.toUpperCase()}`;
            const label = text.help.notation[format].replace(/^./, (first) => first.toUpperCase());
            return (
              <button
                key={format}
                type="button"
                class="button-icon"
                data-format={format}
                aria-label={label}
                aria-pressed={active.value?.split(" ").includes(format)}
                title={`${label} (${keys})`}
                onClick={() => apply(format)}
              >
                {sign}
              </button>
            );
          })}
        </div>
      )}
    </>
  );
}

/** A phone hides "Aa" while the field has text, so selecting text shows the formatting buttons there. */
function useSelectionOnPhone(field: RefObject<HTMLElement | null>, value: string) {
  const hasSelection = useSignal(false);
  const update = () => {
    const around = isPhone.peek() ? inputOf(field.current)?.surroundings() : undefined;
    hasSelection.value = around?.from !== around?.to;
  };
  useEffect(() => {
    // Sending or deleting the selected text causes no `selectionchange`.
    update();
    document.addEventListener("selectionchange", update, true);
    return () => document.removeEventListener("selectionchange", update, true);
  }, [value]);
  return { isShown: hasSelection.value, update };
}

/** Those that make sense there: an edited message has none. */
function commandsAt(place: string | undefined, room: RoomSync | undefined, isGuest: boolean): readonly CommandName[] {
  if (place === undefined || room === undefined) return [];
  const isFixed = room.kind === "direct" || isGuest;
  const is_thread = place !== `${room.id}`;
  return COMMANDS.filter(
    (name) => !(name === "invite" && isFixed) && !(name === "topic" && (isFixed || is_thread)),
  );
}

/**
 * Adds pasted and dropped files to the field below or around them: that of the thread in the panel, that
 * of the room everywhere else.
 */
function useFiles(field: RefObject<HTMLElement | null>, add: (files: readonly File[]) => void): void {
  useEffect(() => {
    const until = new AbortController();
    const options = { signal: until.signal };
    const isHere = (event: Event) => fieldFor(event) === field.current;
    const listen = (type: "paste" | "drop", take: (event: Event) => DataTransfer | null) =>
      addEventListener(type, (event) => {
        const files = filesIn(take(event));
        if (files.length === 0 || event.defaultPrevented || !isHere(event)) return;
        event.preventDefault();
        add(type === "paste" ? files.map(withPastedName) : files);
      }, options);
    listen("paste", (event) => (event as ClipboardEvent).clipboardData);
    listen("drop", (event) => (event as DragEvent).dataTransfer);
    return () => until.abort();
  }, []);
}

/** Replaces `:tada:` when its last colon is typed. */
async function replaceEmojiName(field: HTMLElement | null): Promise<void> {
  const before = inputOf(field)?.surroundings();
  if (before === undefined || before.isInCode) return;
  const typed = before.text.slice(0, before.from);
  // Only the last name: replacing the text since an earlier one would remove its formatting.
  const start = typed.search(/:[a-z0-9_+-]+:$/);
  if (start < 0) return;
  const [replaced, emoji] = await Promise.all([withEmoji(typed), withEmoji(typed.slice(start))]);
  if (replaced === typed || !replaced.endsWith(emoji) || emoji === typed.slice(start)) return;
  // Checked after the last `await`: replacing moves the caret and takes the focus, and keys may have arrived meanwhile.
  const input = field === document.activeElement ? inputOf(field) : undefined;
  const now = input?.surroundings();
  if (now?.text === before.text && now.from === before.from && now.to === before.to)
    input?.replace(start, before.from, emoji);
}

/** The place of a thread's field is `ROOM.THREAD.reply`. */
function threadAt(place: string): number | undefined {
  return Number(place.split(".")[1]) || undefined;
}
