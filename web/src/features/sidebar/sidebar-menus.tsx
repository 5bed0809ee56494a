// Opens the context menus of the sidebar's rooms and sections, and the dialogs that they lead to. Also starts
// what else the first screen does not need: dragging rooms, and syncing the sections.

import type { Signal } from "@preact/signals";
import type { ComponentChildren, RefObject } from "preact";
import { createPortal } from "preact/compat";
import { useEffect, useRef, useState } from "preact/hooks";

import { below, ContextMenu, onContextMenu, type Point } from "../../ui/context-menu.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { enableRoomDragging } from "./drag-room.ts";
import { RoomActions } from "./room-actions.tsx";
import { SectionActions } from "./section-actions.tsx";
import { followSections } from "./section-sync.ts";

interface SidebarMenusProps {
  list: RefObject<HTMLElement | null>;
  isDragging: Signal<boolean>;
}

export function SidebarMenus({ list, isDragging }: SidebarMenusProps) {
  const workspace = useWorkspace();
  const [menu, setMenu] = useState<{ element: HTMLElement; at: Point } | undefined>(undefined);
  const [dialog, showDialog] = useState<ComponentChildren>(null);
  const opener = useRef<HTMLElement | null>(null);
  useEffect(() => {
    if (list.current === null) return;
    const lifetime = new AbortController();
    const { signal } = lifetime;
    const open = (element: HTMLElement, at: Point) => {
      opener.current = element;
      setMenu({ element, at });
    };
    const click = ({ target }: MouseEvent) => {
      const button = (target as Element).closest<HTMLElement>("button[data-section]");
      if (button !== null) open(button, below(button));
    };
    list.current.addEventListener("click", click, { signal });
    onContextMenu(list.current, "[data-room-id], [data-section]", open, signal);
    enableRoomDragging({ workspace, list: list.current, isDragging }, signal);
    followSections(workspace, signal);
    return () => lifetime.abort();
  }, [workspace, list]);

  // A row loses the focus when it moves, so restore it unless the user has gone elsewhere.
  void workspace.overview.value;
  useEffect(() => {
    const element = opener.current;
    if (element === null || menu || dialog || document.activeElement === element) return;
    opener.current = null;
    if (document.activeElement !== document.body) return;
    const find = (selector: string) => list.current?.querySelector<HTMLElement>(selector);
    const { roomId } = element.dataset;
    const moved = element.isConnected ? element : find(`[data-room-id="${roomId}"]`);
    (moved ?? find("[aria-current]"))?.focus({ preventScroll: true });
  });

  const { roomId, section } = menu?.element.dataset ?? {};
  const room = roomId === undefined ? undefined : workspace.room(Number(roomId));
  const title = room === undefined ? section : workspace.titleOf(room);
  // The user has lost the room while its menu was open.
  if (menu !== undefined && title === undefined) setMenu(undefined);
  // Turning a phone can hide the sidebar, and a hidden modal dialog would block the whole page.
  return createPortal(
    <>
      {menu !== undefined && title !== undefined && (
        <ContextMenu title={title} at={menu.at} close={() => setMenu(undefined)}>
          {room === undefined ? (
            <SectionActions name={title} showDialog={showDialog} />
          ) : (
            <RoomActions room={room} showDialog={showDialog} />
          )}
        </ContextMenu>
      )}
      {dialog}
    </>,
    document.body,
  );
}
