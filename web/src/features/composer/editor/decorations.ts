// Shows what is plain text in the document, but not for readers: mentions, URLs and each block's direction.

import type { Node } from "prosemirror-model";
import { Decoration, DecorationSet } from "prosemirror-view";

import { autoLinks } from "../../../core/markdown/address.ts";
import { directionOf } from "../../../core/markdown/direction.ts";
import { mentions, type Names } from "../../../core/markdown/mentions.ts";
import { schema } from "../document/schema.ts";

const { code, link } = schema.marks;

export function decorationsOf(doc: Node, names: Names): DecorationSet {
  const found: Decoration[] = [];
  doc.forEach((block, offset) => {
    let prose = "";
    block.descendants((node, position, parent) => {
      if (node.text === undefined || parent?.type.spec.code || code.isInSet(node.marks)) return;
      let at = offset + 1 + position;
      const mark = (start: number, text: string, name: string) =>
        found.push(Decoration.inline(start, start + text.length, { class: name, spellcheck: "false" }));
      for (const { index, typed } of autoLinks(node.text)) mark(at + index, typed, "editor-url");
      for (const { kind, text } of mentions(node.text, names)) {
        if (kind === "text" || link.isInSet(node.marks)) prose += `${text} `;
        else mark(at, text, "editor-mention");
        at += text.length;
      }
    });
    const dir = block.type.spec.code ? "ltr" : (directionOf(prose) ?? "auto");
    found.push(
      Decoration.node(offset, offset + block.nodeSize, {
        dir,
        ...(block.type.spec.code && { spellcheck: "false" }),
      }),
    );
  });
  return DecorationSet.create(doc, found);
}
