// A room's topic. It is plain text, so signs such as `*` stay as they are, unless it has a link.

import type { ComponentChildren } from "preact";

import { type Inline, inlines } from "../../core/markdown/inline.ts";
import { Link, Text, WrittenAt } from "./message-body.tsx";

export function Topic({ text, setMs }: { text: string; setMs: number | undefined }) {
  return <WrittenAt.Provider value={setMs}>{partsOf(text).map(shown)}</WrittenAt.Provider>;
}

/** For places that cannot have links. */
export function plainTopic(text: string): string {
  return partsOf(text).map(textOf).join("");
}

function partsOf(text: string): readonly Inline[] {
  const parts = inlines(text);
  return parts.some(hasLink) ? parts : [{ kind: "text", text }];
}

function hasLink(part: Inline): boolean {
  return part.kind === "link" || ("children" in part && part.children.some(hasLink));
}

function textOf(part: Inline): string {
  return "text" in part ? part.text : part.children.map(textOf).join("");
}

function shown(part: Inline): ComponentChildren {
  if (part.kind === "link") return <Link address={part.address}>{textOf(part)}</Link>;
  if (part.kind === "text") return <Text text={part.text} onlyRooms />;
  return "text" in part ? part.text : part.children.map(shown);
}
