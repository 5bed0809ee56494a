import type { FileId } from "../../generated/api.ts";

/** Relative, because a proxy may serve the page below a path. The name is for people. */
export function fileAddress(id: FileId, name: string): string {
  return `api/v1/files/${id}/${encodeURIComponent(name)}`;
}
