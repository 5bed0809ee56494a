// A caller without a browser.

import { until } from "../../../../support/waiting.mjs";

/**
 * Starts a huddle as a user who has a socket. `hangUp` resolves once the huddle has ended.
 * @type {(caller: import("../../../../support/client.mjs").Client, room: number) => Promise<{seq: number, hangUp(): Promise<void>}>}
 */
export async function startCall(caller, room) {
  const path = `/rooms/${room}/huddle`;
  const { seq, peer } = await caller.ok("POST", path, {});
  caller.socket.send({ t: "huddle_here", room, seq, peer, take: true });
  await until("the caller's seat", async () => (await caller.ok("GET", path)).people.length > 0);
  const hangUp = async () => {
    caller.socket.send({ t: "huddle_leave" });
    await until("the end of the huddle", async () => (await caller.ok("GET", path)).seq === undefined);
  };
  return { seq, hangUp };
}
