// Lets a mouse drag a room to another section of the sidebar. A finger scrolls or opens the menu instead.
//
// Uses pointer events, because the browser's drag and drop would offer the room to the message field and to
// other apps, and because some versions of Firefox cannot start it on a button.

import type { Signal } from "@preact/signals";

import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { moveToSection, reportFailedMove } from "./move-room.ts";
import { destinationOf, type SectionId } from "./placement.ts";
import "./drag-room.css";

/** A pointer that moves less is clicking. */
const START_PX = 8;
/** The list scrolls while the pointer is this close to its top or bottom. */
const EDGE_PX = 32;
const SCROLL_PX_PER_FRAME = 10;

interface DragArea {
  workspace: Workspace;
  list: HTMLElement;
  isDragging: Signal<boolean>;
}

export function enableRoomDragging(area: DragArea, signal: AbortSignal): void {
  const press = (event: PointerEvent) => {
    // Ctrl and a click open the context menu on macOS.
    if (event.pointerType !== "mouse" || event.button !== 0 || event.ctrlKey) return;
    const row = (event.target as Element).closest<HTMLElement>("[data-room-id]");
    const room = row === null ? undefined : area.workspace.room(Number(row.getAttribute("data-room-id")));
    if (room !== undefined) followPress(area, room, event, signal);
  };
  area.list.addEventListener("pointerdown", press, { signal });
}

function followPress(area: DragArea, room: RoomSync, start: PointerEvent, until: AbortSignal): void {
  const press = new AbortController();
  const options = { signal: AbortSignal.any([press.signal, until]), capture: true };
  let drag: Drag | undefined;
  const end = () => press.abort();
  options.signal.addEventListener("abort", () => drag?.cancel());

  const move = (event: PointerEvent) => {
    // The button was released outside the window.
    if (event.buttons !== 1) return end();
    if (Math.hypot(event.x - start.x, event.y - start.y) >= START_PX) drag ??= new Drag(area, room);
    drag?.moveTo(event);
  };
  const release = (event: PointerEvent) => {
    drag?.drop(event);
    if (drag !== undefined) ignoreClick();
    end();
  };
  const cancelWithEscape = (event: KeyboardEvent) => {
    if (event.key !== "Escape" || drag === undefined) return;
    // Esc would also mark the open room as read.
    event.preventDefault();
    event.stopPropagation();
    drag.cancel();
  };
  addEventListener("pointermove", move, options);
  addEventListener("pointerup", release, options);
  addEventListener("pointercancel", end, options);
  addEventListener("keydown", cancelWithEscape, options);
  // Without `capture`, so that only the window's own loss of focus counts.
  addEventListener("blur", end, { signal: options.signal });
}

/** Releasing the button on the row where the drag began also clicks that row. */
function ignoreClick(): void {
  const ignore = (event: Event) => event.stopPropagation();
  addEventListener("click", ignore, true);
  setTimeout(() => removeEventListener("click", ignore, true));
}

/** Shows the room's name at the pointer, and highlights the section that the room would move to. */
class Drag {
  private readonly label = document.createElement("div");
  private pointer = { x: 0, y: 0 };
  private highlighted: HTMLElement | undefined;
  /** Undefined once the drag has ended. */
  private frame: number | undefined = requestAnimationFrame(() => this.render());

  constructor(
    private readonly area: DragArea,
    private readonly room: RoomSync,
  ) {
    this.label.className = "dragged-room";
    this.label.dir = "auto";
    this.label.ariaHidden = "true";
    this.label.textContent = area.workspace.titleOf(room);
    document.body.append(this.label);
    area.isDragging.value = true;
  }

  moveTo({ x, y }: PointerEvent): void {
    this.pointer = { x, y };
    this.label.style.translate = `${x}px ${y}px`;
  }

  drop(event: PointerEvent): void {
    if (this.frame === undefined) return;
    this.moveTo(event);
    const section = this.destination();
    if (section !== undefined) moveToSection(this.area.workspace, this.room, section).catch(reportFailedMove);
  }

  cancel(): void {
    if (this.frame !== undefined) cancelAnimationFrame(this.frame);
    this.frame = undefined;
    this.label.remove();
    this.highlighted?.removeAttribute("data-drop-target");
    this.area.isDragging.value = false;
  }

  /** Runs in every frame, because the list also scrolls and changes under a pointer that rests. */
  private render(): void {
    const { list } = this.area;
    const { x, y } = this.pointer;
    const { top, bottom, left, right } = list.getBoundingClientRect();
    const direction = y < top + EDGE_PX ? -1 : y > bottom - EDGE_PX ? 1 : 0;
    if (direction !== 0 && x >= left && x <= right)
      list.scrollBy({ top: direction * SCROLL_PX_PER_FRAME, behavior: "instant" });

    const destination = this.destination();
    const section = this.sections().find((one) => idOf(one) === destination);
    if (section !== this.highlighted) this.highlighted?.removeAttribute("data-drop-target");
    section?.toggleAttribute("data-drop-target", true);
    this.highlighted = section;
    this.frame = requestAnimationFrame(() => this.render());
  }

  private destination(): SectionId | undefined {
    const { list, workspace } = this.area;
    const { x, y } = this.pointer;
    if (!list.contains(document.elementFromPoint(x, y))) return undefined;
    // The space below a section belongs to that section.
    const target = this.sections().findLast((one) => one.getBoundingClientRect().top <= y);
    return target && destinationOf(this.room, idOf(target), workspace.sections.value);
  }

  private sections(): HTMLElement[] {
    return [...this.area.list.querySelectorAll<HTMLElement>("[data-section-id]")];
  }
}

function idOf(section: HTMLElement): SectionId {
  return section.getAttribute("data-section-id") as SectionId;
}
