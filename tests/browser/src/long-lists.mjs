// A thread of thousands of replies and hundreds of unread rooms, for a test and for tests/bench/long-lists.mjs.

import { Client } from "../../support/client.mjs";
import { api } from "./http.mjs";

export const REPLIES = 2_000;
export const ROOMS = 500;

/** Runs `work` for 1 to `count`, in roughly this order. */
async function inParallel(count, work) {
  let next = 1;
  const worker = async () => {
    while (next <= count) await work(next++);
  };
  await Promise.all(Array.from({ length: 16 }, worker));
}

/** A user without a browser, who fills rooms for `reader`. */
export async function writerFor(cluster, reader) {
  const { user } = await api(reader, "GET", "/me");
  const client = await new Client(cluster.url, { retries: true }).signUp("writer");
  await client.stayConnected();
  client.socket.stopRecording();
  const request = (frame) => client.socket.request(frame);
  const send = async (room, body, thread) => (await request({ t: "send", room, body, reply_to: thread })).seq;
  const addRoom = async (name) => {
    const { room } = await request({ t: "create", name });
    await request({ t: "invite", room, user: user.id });
    return room;
  };
  return {
    send,
    /** A room that ends with the replies. They have the `seq` from `root + 1` on. */
    async longThread() {
      const room = await addRoom("incident");
      await send(room, "Good morning");
      const root = await send(room, "The site is down");
      await inParallel(REPLIES, (n) => send(room, `Finding ${n}.`, root));
      return { room, root };
    },
    unreadRooms: () => inParallel(ROOMS, async (n) => send(await addRoom(`project-${n}`), "Read me")),
  };
}

/** The rooms that the cluster counts as unread, by their messages or their threads. */
export async function unreadOnServer(reader) {
  const { rooms } = await api(reader, "GET", "/unread");
  return rooms.filter((room) => (room.without_threads ?? room).unread > 0 || room.threads?.length > 0).length;
}
