// Makes a pasted text fit for a single line.

/** A pasted text may contain tabs, which the replicas refuse. */
export function withoutControls(text: string): string {
  return text.replace(/\p{Cc}+/gu, " ");
}
