// Splits code into pieces that are highlighted one by one. Tests: test/features/message-body/large-input.test.ts

/** Many grammars take quadratic time on unusual code: 16,000 letters as `ini` take 64 times as long as these. */
export const PIECE_CHARS_MAX = 2_000;

/**
 * A piece knows nothing of the one before it, so it begins where a comment or a string is least likely to be open:
 * at an unindented line after a blank one, after any blank line, or at any line.
 */
const ENDS = [/^.{500,}\n\n(?=\S)/s, /^.{500,}\n\n/s, /^.*\n/s];

/** The joined pieces are equal to the code. Only a single line can be longer than `PIECE_CHARS_MAX`. */
export function piecesOf(code: string): string[] {
  const pieces: string[] = [];
  let rest = code;
  while (rest.length > PIECE_CHARS_MAX) {
    const head = rest.slice(0, PIECE_CHARS_MAX);
    const lines = ENDS.map((end) => end.exec(head)?.[0]).find(Boolean);
    const length = lines?.length ?? (rest.indexOf("\n") + 1 || rest.length);
    pieces.push(rest.slice(0, length));
    rest = rest.slice(length);
  }
  return rest === "" ? pieces : [...pieces, rest];
}
