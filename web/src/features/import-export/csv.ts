// Writes a table that a spreadsheet opens without running anything in it. Tests: test/features/import-export/csv.test.ts

/** The start of a formula, also after a character at which some spreadsheets begin a new cell. */
const FORMULA = /(^|[;\t\r\n])(?=[\s"]*[=+\-@＝＋－＠])/g;

/** Begins with a byte order mark, without which Excel does not read UTF-8. */
export function csvOf(rows: readonly (readonly string[])[]): string {
  const quoted = (cell: string): string => `"${cell.replace(FORMULA, "$1'").replaceAll('"', '""')}"`;
  return `\ufeff${rows.map((row) => `${row.map(quoted).join(",")}\r\n`).join("")}`;
}
