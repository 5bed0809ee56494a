// Chooses the translated text of an error. Tests: test/core/protocol/error-cause.test.ts

import type { ErrorCode } from "../../generated/api.ts";

/** These causes share the code `forbidden`, so a part of the server's message tells them apart. */
const FORBIDDEN = [
  ["blockedBy", "does not accept direct messages"],
  ["blocked", "you have blocked"],
  ["hourlyMentions", "your replies have mentioned"],
] as const;

/** A key of `words.errors`. */
export function causeOf({
  code,
  message,
  temporary,
}: {
  code: ErrorCode;
  message: string;
  temporary?: boolean;
}) {
  if (code === "rate_limited" && !temporary) return "hourlyLimit";
  if (code === "bad_request" && message.includes("too common")) return "commonPassword";
  return (code === "forbidden" && FORBIDDEN.find(([, part]) => message.includes(part))?.[0]) || code;
}
