// The frame of a list: its title, and its rows in the place of a room's history.

import type { ComponentChildren } from "preact";
import { Suspense } from "preact/compat";

import { deleting, menu, profile } from "../../ui/navigation/view-state.ts";
import { ProfileCard } from "../messages/deferred-parts.ts";
import { MessageDialogs } from "../messages/message-dialogs.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";

interface ListProps {
  title: string;
  /** Beside the title. */
  action?: ComponentChildren;
  children: ComponentChildren;
}

export function List({ title, action, children }: ListProps) {
  return (
    <>
      <header class="bar">
        <div class="bar-heading">
          <h1>{title}</h1>
        </div>
        {action}
      </header>
      <div class="list" data-region="history" data-testid="list" tabIndex={-1}>
        {children}
      </div>
      <Dialogs />
    </>
  );
}

/** What the history shows for its messages, here for those of the list and of a thread beside it. */
function Dialogs() {
  const room = useWorkspace().room((menu.value ?? deleting.value)?.room);
  return (
    <>
      {room !== undefined && <MessageDialogs room={room} find={(seq) => room.log.find(seq)} />}
      <Suspense fallback={null}>{profile.value !== undefined && <ProfileCard {...profile.value} />}</Suspense>
    </>
  );
}
