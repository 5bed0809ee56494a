// Makes a dialog, sheet or menu a layer: Back closes it, and what lies behind it does not count as
// seen. `Dialog`, `Sheet` and `Popover` do this for their contents.

import { useLayoutEffect, useRef } from "preact/hooks";

import { addLayer } from "./navigation/browser-history.ts";

export function useLayer(close: () => void, isOpen = true): void {
  const latest = useRef(close);
  latest.current = close;
  useLayoutEffect(() => (isOpen ? addLayer(() => latest.current()) : undefined), [isOpen]);
}
