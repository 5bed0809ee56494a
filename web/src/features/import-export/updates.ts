// Reads the lines of a running import from a response that is still growing. Tests: test/features/import-export/updates.test.ts

import type { ImportUpdate } from "../../generated/api.ts";

export class UpdateReader {
  private position = 0;

  /** The complete lines that the last call has not returned. `text`: all of the response so far. */
  next(text: string): ImportUpdate[] {
    const end = text.lastIndexOf("\n") + 1;
    const lines = text.slice(this.position, end).split("\n");
    this.position = Math.max(this.position, end);
    return lines.flatMap((line) => {
      try {
        const update: unknown = JSON.parse(line);
        return typeof update === "object" && update !== null ? [update as ImportUpdate] : [];
      } catch {
        // An empty line, or the page of a proxy. The caller notices that no report has come.
        return [];
      }
    });
  }
}
