// Finds the message that an entry of "Later" refers to, and follows its edits and its deletion.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { MessageReference } from "../../generated/api.ts";
import { history } from "../../core/http/api.ts";
import { isUndecided } from "./problem.ts";
import { changesOf, currentMessage } from "../../core/sync/current-message.ts";
import type { RoomEvent } from "../../core/protocol/event.ts";
import type { MessageProps } from "../../ui/message-props.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

export type Found = MessageProps | "loading" | "failed" | "gone";

/** A component keeps its reference to the same room and `seq` for its lifetime. */
export function useMessage({ room: id, seq, message, gone }: MessageReference): Found {
  const workspace = useWorkspace();
  const fetched = useSignal<RoomEvent | Exclude<Found, MessageProps>>("loading");
  const room = gone === true ? undefined : workspace.room(id);
  const known = room?.log.find(seq) ?? message;
  const isMissing = room !== undefined && known === undefined;
  const isConnected = workspace.status.value.kind === "ready";
  useEffect(() => {
    if (!isMissing || (!isConnected && fetched.peek() !== "loading")) return;
    history.page(id, { after: seq - 1 }, 1, workspace.engine.seen_slot).then(
      ({ events: [event] }) => {
        fetched.value = event?.seq === seq ? event : "gone";
      },
      (error: unknown) => {
        fetched.value = isUndecided(error) ? "failed" : "gone";
      },
    );
  }, [isMissing, isConnected, id, seq, fetched, workspace]);

  if (room === undefined) return "gone";
  const event = known ?? fetched.value;
  if (typeof event === "string") return event;
  if (event.kind !== "message") return "gone";
  const current = currentMessage(event, changesOf(room.log.pieces));
  return current.deleted ? "gone" : { room: id, event, current };
}
