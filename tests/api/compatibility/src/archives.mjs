// What the recorder of archives and their test share.

import path from "node:path";

export const ARCHIVES = path.join(import.meta.dirname, "../archives");

/**
 * The user's rooms with their events, and the text of each attached file. A restore adds to `#cluster`.
 * @type {(client: import("../../../support/client.mjs").Client) => Promise<object>}
 */
export async function contents(client) {
  const [rooms, files] = [{}, {}];
  for (const room of await client.rooms()) {
    if (room.name === "cluster") continue;
    rooms[room.id] = await client.events(room);
    for (const { id } of rooms[room.id].flatMap((event) => event.files ?? []))
      files[id] = String(await client.bytes(`/files/${id}`));
  }
  return { rooms, files };
}
