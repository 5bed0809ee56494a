// Chooses the translated text of an error. Tests: test/core/protocol/error-cause.test.ts

import type { ServerError } from "./history.ts";

/** A key of `words.errors`. */
export function causeOf({ code, reason, temporary }: Pick<ServerError, "code" | "reason" | "temporary">) {
  switch (reason) {
    case "blocked_by_user":
      return "blockedBy";
    case "user_blocked":
      return "blocked";
    case "guest_requires_manager":
      return "guestNeedsManager";
    case "hourly_mention_limit":
      return "hourlyMentions";
    case "password_too_common":
      return "commonPassword";
    default:
      return code === "rate_limited" && !temporary ? "hourlyLimit" : code;
  }
}
