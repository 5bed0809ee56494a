// Keeps the browser's history in step with the page, so that Back closes the top layer.
//
// A place (a room, a message or a list) has one entry. The panel has one more above it, and so has
// each dialog, sheet or menu. The page changes first and `sync` follows, because going back in the
// history is asynchronous.
// Tests: tests/browser/page/back.test.mjs

import { batch, effect, signal } from "@preact/signals";

import { storedName } from "../../core/store/stored-name.ts";
import { type Panel, panel } from "./view-state.ts";

/** The `history.state` of an entry. An address that the user has typed or clicked has none. */
interface Entry {
  place: string;
  /** The number of entries down to that of the place. */
  depth: number;
  panel?: Panel | undefined;
}

type Move = "push" | "replace";

/** How to close each open dialog, sheet and menu, the lowest first. */
export const layers = signal<readonly (() => void)[]>([]);

/** The place that the browser went to: at the start, by Back or Forward, or by a link. */
export const arrival = signal({ place: "" });

/** Where the tab notes its place while it is at an OpenID provider. */
export const PLACE_KEY = storedName("place");

/** What the gateway reports when the browser returns from such a provider. */
export const signInResult = new URLSearchParams(location.search).get("sign_in");
/** That sign-in has claimed an imported account. */
export const hasClaimed = location.search.endsWith("&claimed");
if (signInResult !== null) history.replaceState(null, "", `./${sessionStorage.getItem(PLACE_KEY) ?? ""}`);

let place = "";
/** How `place` enters the history, until it has. */
let move: Move | undefined;
/** The page has called `history.go` and waits for the result. */
let isReturning = false;
/** The current entry is known to be the last one, so overwriting it leaves no orphans above it. */
let isLast = false;
/** The place whose entry lies directly below that of the current place, if the page knows it. */
let placeBelow: string | undefined;

/** Records the place that the page shows. */
export function moveTo(address: string, how: Move = "push"): void {
  if (address !== place) move ??= how;
  place = address;
  syncSoon();
}

/** Back calls `close` until the returned function is called. Components use `useLayer`. */
export function addLayer(close: () => void): () => void {
  layers.value = [...layers.peek(), close];
  return () => {
    layers.value = layers.peek().filter((other) => other !== close);
  };
}

export function threadAddress({ room, seq, reply }: Extract<Panel, { kind: "thread" }>): string {
  return `#/rooms/${room}/threads/${seq}${reply ? `/${reply}` : ""}`;
}

/** Waits for the render, in which one layer may replace another. Preact renders in a microtask. */
function syncSoon(): void {
  queueMicrotask(() => queueMicrotask(sync));
}

function sync(): void {
  if (isReturning) return;
  const entry: Entry | null = history.state;
  const shown = panel.peek();
  const wanted = layers.peek().length + (shown ? 1 : 0);
  const write = (how: Move, depth: number) => {
    const top = depth > 0 ? shown : undefined;
    const state: Entry = { place, depth, panel: top };
    if (how === "replace" && isSame(state, history.state)) return;
    history[`${how}State`](state, "", top?.kind === "thread" ? threadAddress(top) : place);
    isLast ||= how === "push";
  };

  // Back from a new place returns to the panel that the user has left, but never to a dialog. A panel
  // that stays open, like the search beside its hits, takes its entry along.
  const keepsPanel = move === "push" && entry?.panel && !isSame(entry.panel, shown);
  let kept = move ? (keepsPanel ? 1 : 0) : wanted;
  // Two entries in a row for one place would make Back do nothing.
  if (move === "replace" && place === placeBelow) {
    kept = -1;
    move = placeBelow = undefined;
  }
  let depth = entry?.depth ?? 0;
  const overwrites = move === "push" && isLast && depth === kept + 1;
  if (depth > kept && !overwrites) {
    isReturning = true;
    history.go(kept - depth);
    return;
  }
  if (move === "push") placeBelow = keepsPanel ? undefined : entry?.place;
  if (move) depth = 0;
  write(move === "push" && !overwrites ? "push" : "replace", depth);
  move = undefined;
  while (depth < wanted) write("push", ++depth);
}

/** Shows what the current entry stands for. A closed dialog stays closed, and `sync` leaves its entry. */
function arrive(): void {
  const entry: Entry = history.state ?? entryOf(location.hash || "#/");
  const isNew = history.state === null || entry.place !== place;
  place = entry.place;
  move = undefined;
  if (isNew) placeBelow = undefined;
  batch(() => {
    const staying = isNew ? 0 : entry.depth - (entry.panel ? 1 : 0);
    // Compared first, because closing the dialog of a loading panel also closes that panel.
    const changesPanel = !isSame(entry.panel, panel.peek());
    for (const close of layers.peek().slice(staying).reverse()) close();
    if (changesPanel) panel.value = entry.panel;
    if (isNew) arrival.value = { place };
  });
}

/** The address of a thread stands for its room with the thread above it. */
function entryOf(address: string): Entry {
  const [, room, seq, reply] = /^#\/rooms\/(\d+)\/threads\/(\d+)(?:\/(\d+))?$/.exec(address) ?? [];
  if (room === undefined) return { place: address, depth: 0 };
  const thread = { room: Number(room), seq: Number(seq), ...(reply && { reply: Number(reply) }) };
  return { place: `#/rooms/${room}`, depth: 0, panel: { kind: "thread", ...thread } };
}

function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

addEventListener("popstate", () => {
  if (!isReturning || history.state === null) arrive();
  isReturning = isLast = false;
  syncSoon();
});
arrive();
effect(() => {
  void panel.value;
  void layers.value;
  syncSoon();
});
