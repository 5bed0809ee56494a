// Names of what the page keeps in the browser. All chats of one host share its storage: those below
// a path, such as `/team/`, have it in their names, or a message could be sent to another chat.

import type { UserId } from "../../generated/api.ts";

/** Empty at the root of a host. */
const folder = new URL(".", location.href).pathname.slice(1);

export function storedName(name: string): string {
  return `chatterbox.${folder}${name}`;
}

/** The account in keys of storage. */
export function accountName(user: UserId): string {
  return `${folder}${user}`;
}
