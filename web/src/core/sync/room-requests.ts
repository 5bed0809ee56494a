// One method per request that changes a room or a message: docs/protocol.md 2.2.

import type { NotificationLevel, UserId } from "../../generated/api.ts";
import type { RoomId, Seq } from "../protocol/event.ts";
import type { RequestFrame } from "./requests.ts";

type WithoutCid<Frame> = Frame extends unknown ? Omit<Frame, "cid"> : never;

export type RoomRequest = WithoutCid<
  Extract<
    RequestFrame,
    {
      t:
        | "create"
        | "direct"
        | "invite"
        | "remove"
        | "rename"
        | "topic"
        | "archive"
        | "join"
        | "leave"
        | "wish"
        | "take_away"
        | "edit"
        | "delete"
        | "react"
        | "pin"
        | "follow"
        | "read_thread";
    }
  >
>;

export abstract class RoomRequests {
  /** Repeats the request until it is answered; rejects if it is refused. */
  abstract request(request: RoomRequest): Promise<RoomId>;

  createRoom(name: string, is_private = false): Promise<RoomId> {
    return this.request({
      t: "create",
      name,
      ...(is_private && { private: true }),
    });
  }

  /** Opens the direct room of the user and these people; creates it if necessary. */
  openDirect(people: UserId[]): Promise<RoomId> {
    return this.request({ t: "direct", people });
  }

  addMember(room: RoomId, user: UserId): Promise<RoomId> {
    return this.request({ t: "invite", room, user });
  }

  removeMember(room: RoomId, user: UserId): Promise<RoomId> {
    return this.request({ t: "remove", room, user });
  }

  renameRoom(room: RoomId, name: string): Promise<RoomId> {
    return this.request({ t: "rename", room, name });
  }

  setTopic(room: RoomId, topic: string): Promise<RoomId> {
    return this.request({ t: "topic", room, topic });
  }

  archiveRoom(room: RoomId, archived: boolean): Promise<RoomId> {
    return this.request({ t: "archive", room, archived });
  }

  setNotifications(
    room: RoomId,
    level: NotificationLevel,
    favourite: boolean,
    muted_until_ms: number,
  ): Promise<RoomId> {
    return this.request({ t: "wish", room, level, favourite, muted_until_ms });
  }

  edit(room: RoomId, seq: Seq, body: string): Promise<RoomId> {
    return this.request({ t: "edit", room, seq, body });
  }

  deleteMessage(room: RoomId, seq: Seq): Promise<RoomId> {
    return this.request({ t: "delete", room, seq });
  }

  react(room: RoomId, seq: Seq, emoji: string, on: boolean): Promise<RoomId> {
    return this.request({ t: "react", room, seq, emoji, on });
  }

  pin(room: RoomId, seq: Seq, on: boolean): Promise<RoomId> {
    return this.request({ t: "pin", room, seq, on });
  }

  /** Removes another user's message, as a moderator. */
  removeMessage(room: RoomId, seq: Seq): Promise<RoomId> {
    return this.request({ t: "take_away", room, seq });
  }

  joinRoom(room: RoomId): Promise<RoomId> {
    return this.request({ t: "join", room });
  }

  leaveRoom(room: RoomId): Promise<RoomId> {
    return this.request({ t: "leave", room });
  }
}
