// The cards below a message for its links: to messages of this chat, and to other sites.

import { useMemo } from "preact/hooks";

import { messageLinks } from "./message-links.ts";
import type { MessageProps } from "../../ui/message-props.ts";
import "./link-cards.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { MessageCard } from "./message-card.tsx";
import { PageCards } from "./page-cards.tsx";

export function LinkCards({ room: roomId, event, current }: MessageProps) {
  const workspace = useWorkspace();
  const room = workspace.room(roomId);
  const links = useMemo(() => messageLinks(current.body, location.href), [current.body]);
  return (
    <>
      {links.map(({ address, room: linkedId, seq }) => {
        // Only members can read a room. All others see the link alone, whether the message exists or not.
        const linked = workspace.room(linkedId);
        return linked && <MessageCard key={address} address={address} room={linked} seq={seq} />;
      })}
      {room !== undefined && <PageCards room={room} event={event} current={current} />}
    </>
  );
}
