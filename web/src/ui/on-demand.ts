// Parts of the page that are not needed at first. They are loaded right after the page, so that
// they are available when the connection is lost later.

import { type ComponentType, createElement } from "preact";
import { lazy } from "preact/compat";
import { useState } from "preact/hooks";

import { withTexts } from "../core/i18n/language.ts";
import { NotLoaded, reloadOnce } from "./not-loaded.tsx";

const files: (() => Promise<unknown>)[] = [];

/**
 * A component whose file is loaded when it is shown for the first time, or by `loadAll`. Once it is
 * loaded, it is shown at once: what is typed after a shortcut must not end up in the message field.
 * `loadAll` omits a file that is not `preloaded`.
 */
export function onDemand<File, Name extends keyof File>(load: () => Promise<File>, name: Name, { preloaded = true } = {}) {
  let loaded: File[Name] | undefined;
  const loadPart = async () => {
    const file = await withTexts(load());
    loaded = file[name];
    return loaded;
  };
  if (preloaded) files.push(loadPart);
  const Loading = lazy(async () => ({
    // The placeholder replaces any component: it uses `close` or `fallback`, if there is one.
    default: (await loadPart().catch(reloadOnce)) ?? (NotLoaded as unknown as File[Name]),
  }));
  const Part = (props: object) => {
    // Stays the same while it is shown: another component would lose its state.
    const [Shown] = useState(() => (loaded ?? Loading) as ComponentType);
    return createElement(Shown, props);
  };
  return Part as unknown as typeof Loading;
}

/** `others`: files without a component. */
export function loadAll(others: typeof files): void {
  for (const load of [...others, ...files]) void load().catch(() => {});
}
