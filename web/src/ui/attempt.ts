// Reports a failed request to the user.

import { words } from "../core/i18n/language.ts";
import { causeOf } from "../core/protocol/error-cause.ts";
import { RequestFailed } from "../core/protocol/history.ts";
import { RequestCancelled } from "../core/sync/requests.ts";
import { tell } from "./toast.tsx";

/** Waits for a request and reports its error. Returns whether it succeeded. */
export async function attempt(request: Promise<unknown>): Promise<boolean> {
  try {
    await request;
    return true;
  } catch (error) {
    if (!(error instanceof RequestCancelled)) tell(reasonOf(error), "failed");
    return false;
  }
}

export function reasonOf(error: unknown): string {
  if (!(error instanceof RequestFailed)) return String(error);
  const { errors } = words.value;
  const cause = causeOf(error);
  return cause === "hourlyLimit" && error.retryMs
    ? errors.retryIn({ reason: errors[cause], minutes: Math.ceil(error.retryMs / 60_000) })
    : errors[cause];
}
