// Syntax highlighting with highlight.js, through `lowlight`, which returns a tree instead of HTML.
// A separate chunk. Tests: test/features/message-body/highlighter.test.ts

import type { ElementContent, Root } from "hast";
import { common, createLowlight } from "lowlight";

import { PIECE_CHARS_MAX } from "./code-pieces.ts";

/** `scope`: a class of body.css, or empty. */
export interface Segment {
  text: string;
  scope: string;
}

const lowlight = createLowlight(common);

/** Returns nothing for an unknown language. The joined texts are equal to the code. */
export function highlight(code: string, language: string): readonly Segment[] | undefined {
  if (!lowlight.registered(language)) return undefined;
  if (code.length > PIECE_CHARS_MAX) return [{ text: code, scope: "" }];
  return segments(lowlight.highlight(language, code).children, "");
}

function segments(nodes: Root["children"] | ElementContent[], scope: string): Segment[] {
  return nodes.flatMap((node): Segment[] => {
    if (node.type === "text") return [{ text: node.value, scope }];
    if (node.type !== "element") return [];
    return segments(node.children, scopeOf(node.properties["className"]) ?? scope);
  });
}

/** Only the first class has a style, such as `hljs-title` of "hljs-title function_". */
function scopeOf(names: unknown): string | undefined {
  const [first] = Array.isArray(names) ? names : [];
  return typeof first === "string" && /^hljs-[\w-]+$/.test(first) ? first : undefined;
}
