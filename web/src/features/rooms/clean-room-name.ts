// Tests: test/features/rooms/clean-room-name.test.ts

/** Turns white space into hyphens and drops what the name of a room cannot have (names.rs). */
export function cleanRoomName(typed: string): string {
  return typed
    .normalize()
    .replace(/[^\p{Alphabetic}\p{M}0-9\s_-]/gu, "")
    .replace(/-*\s[\s-]*/g, "-")
    .replace(/^-/, "");
}
