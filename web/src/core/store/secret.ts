// The random secrets that the web app chooses for new tokens, webhooks and links.

import { browserRandomBytes } from "../outbox/cid.ts";

/** 48 characters of `A-Z a-z 0-9 - _`. */
export function makeSecret(): string {
  const bytes = browserRandomBytes(36);
  return btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_");
}
