// A section of the sidebar: a heading that collapses it, and its rooms. Quiet rooms are behind their number.

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useId, useRef } from "preact/hooks";

import type { Entry } from "../../core/store/overview.ts";
import { collapse, type Section } from "../../core/store/sections.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import { RoomItem } from "../rooms/room-item.tsx";
import { BackIcon } from "../../ui/icons.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import type { SectionId } from "./placement.ts";

/** Of longer lists, only the blocks near the visible part are in the document. */
const BLOCK_ROOMS = 20;
/** Shorter lists are in the document as a whole. */
const WHOLE_ROOMS_MAX = 100;
const NEAR = "400px";

interface RoomsProps {
  open_id: RoomId | undefined;
}

interface RoomSectionProps extends RoomsProps {
  /** The key under which this device remembers whether the section is collapsed. */
  id: SectionId;
  /** The user has created the section, so it has a context menu. */
  isOwn?: boolean;
  title: string;
  section: Section<Entry>;
  /** The label of the quiet rooms. */
  fold?(count: number): string;
  hidesWhenEmpty?: boolean;
  /** Buttons beside the title. */
  children?: ComponentChildren;
}

export function RoomSection({ id, isOwn, title, section, fold, hidesWhenEmpty, children, ...rest }: RoomSectionProps) {
  const { storage } = useWorkspace();
  const isCollapsed = useSignal(storage.read(`collapsed.${id}`) !== undefined);
  const toggle = () => {
    isCollapsed.value = !isCollapsed.value;
    storage.write(`collapsed.${id}`, isCollapsed.value ? "yes" : undefined);
  };
  const { shown, quiet } = isCollapsed.value
    ? collapse(section, ({ room }) => room.id === rest.open_id)
    : section;
  const title_id = useId();
  const is_unfolded = useSignal(false);
  if (section.shown.length + section.quiet.length === 0 && hidesWhenEmpty) return null;
  // The open room is shown even if it is quiet.
  const open = is_unfolded.value ? [] : quiet.filter(({ room }) => room.id === rest.open_id);
  return (
    <section aria-labelledby={title_id} data-section-id={id}>
      <div class="room-section">
        <h2 id={title_id} data-section={isOwn && title}>
          <button type="button" data-testid="section-toggle" aria-expanded={!isCollapsed.value} onClick={toggle}>
            <BackIcon />
            <bdi class="room-item-name">{title}</bdi>
          </button>
        </h2>
        {children}
      </div>
      <Rooms {...rest} entries={open.length === 0 ? shown : [...shown, ...open]} />
      {quiet.length > open.length && (
        <button
          type="button"
          class="room-section-fold"
          data-testid="quiet-rooms"
          aria-expanded={is_unfolded.value}
          onClick={() => {
            is_unfolded.value = !is_unfolded.value;
          }}
        >
          {fold?.(quiet.length - open.length)}
        </button>
      )}
      {is_unfolded.value && <Rooms {...rest} entries={quiet} />}
    </section>
  );
}

function Rooms({ entries, ...rest }: RoomsProps & { entries: readonly Entry[] }) {
  if (entries.length <= WHOLE_ROOMS_MAX) return <Block {...rest} entries={entries} />;
  const count = Math.ceil(entries.length / BLOCK_ROOMS);
  return Array.from({ length: count }, (_, index) => (
    <NearBlock
      key={index}
      {...rest}
      entries={entries.slice(index * BLOCK_ROOMS, (index + 1) * BLOCK_ROOMS)}
    />
  ));
}

function Block({ open_id, entries }: RoomsProps & { entries: readonly Entry[] }) {
  return (
    <ul>
      {entries.map(({ room }) => (
        <RoomItem key={room.id} room={room} is_open={room.id === open_id} />
      ))}
    </ul>
  );
}

function NearBlock(props: RoomsProps & { entries: readonly Entry[] }) {
  const place = useRef<HTMLDivElement>(null);
  const is_near = useSignal(false);
  useEffect(() => {
    if (place.current === null) return;
    const observer = new IntersectionObserver(
      (changes) => {
        is_near.value = changes.at(-1)?.isIntersecting ?? false;
      },
      { root: place.current.closest(".room-list"), rootMargin: NEAR },
    );
    observer.observe(place.current);
    return () => observer.disconnect();
  }, []);
  const { entries } = props;
  return (
    <div
      ref={place}
      class="room-block"
      data-unread-rooms={entries.filter((entry) => entry.is_unread).length}
      style={{ "--rooms": entries.length }}
    >
      {is_near.value && <Block {...props} />}
    </div>
  );
}
