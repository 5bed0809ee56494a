// The values that a client chooses itself: passwords, secrets and request ids.

import { randomBytes, randomUUID } from "node:crypto";

/** The password of all test users. */
export const PASSWORD = "correct horse battery";

export const newSecret = () => randomBytes(20).toString("hex");

/** A UUIDv7. */
export function newCid() {
  const ms = Date.now().toString(16).padStart(12, "0");
  return `${ms.slice(0, 8)}-${ms.slice(8)}-7${randomUUID().slice(15)}`;
}
