// Writes a pasted table as the lines of a Markdown table, which the field shows as source text.

import type { Node } from "prosemirror-model";

import { schema } from "./schema.ts";

const { paragraph } = schema.nodes;

export interface Cell {
  blocks: readonly Node[];
  columns: number;
  rows: number;
  isRightAligned: boolean;
}

/** A merged cell leaves empty cells behind, up to this column. */
const SPANNED_COLUMNS_MAX = 50;

/** The first row becomes the head. */
export function tableSource(rows: readonly (readonly Cell[])[]): Node[] {
  const [head = [], ...body] = layOut(rows).filter((row) => row.some(hasText));
  const width = body.reduce((most, row) => Math.max(most, row.length), head.length);
  if (width === 0) return [];
  const rule = Array.from({ length: width }, (_, column) => {
    const cells = column < SPANNED_COLUMNS_MAX ? body.map((row) => row[column]).filter(hasText) : [];
    return cells.length > 0 && cells.every((cell) => cell?.isRightAligned) ? "--:" : "---";
  });
  const line = (row: readonly (Cell | undefined)[], length: number) =>
    paragraph.create(null, [
      schema.text("|"),
      ...Array.from({ length }, (_, column) => [
        schema.text(" "),
        ...cellText(row[column]),
        schema.text(" |"),
      ]).flat(),
    ]);
  return [
    line(head, width),
    paragraph.create(null, schema.text(`| ${rule.join(" | ")} |`)),
    ...body.map((row) => line(row, Math.max(row.length, Math.min(width, SPANNED_COLUMNS_MAX)))),
  ];
}

function hasText(cell: Cell | undefined): boolean {
  return cell !== undefined && cell.blocks.length > 0;
}

/** Puts each cell in its column, after the cells that span it from the left or from above. */
function layOut(rows: readonly (readonly Cell[])[]): (Cell | undefined)[][] {
  const freeFromRow: number[] = [];
  return rows.map((cells, index) => {
    const row: (Cell | undefined)[] = [];
    for (const cell of cells) {
      while ((freeFromRow[row.length] ?? 0) > index) row.push(undefined);
      const end = Math.min(row.length + cell.columns, SPANNED_COLUMNS_MAX);
      for (let column = row.length; column < end; column += 1) freeFromRow[column] = index + cell.rows;
      row.push(cell);
    }
    return row;
  });
}

/** A cell has only one line. */
function cellText(cell: Cell | undefined): Node[] {
  const lines: Node[] = [];
  schema.nodes.doc.create(null, cell?.blocks).descendants((node) => {
    if (node.isTextblock && node.childCount > 0) lines.push(node);
  });
  return lines.flatMap((line, index) => [
    ...(index > 0 ? [schema.text(" ")] : []),
    ...line.children.map((node) =>
      schema.text(node.textContent.replace(/[\n\t]/g, " ").replaceAll("|", "\\|"), node.marks),
    ),
  ]);
}
