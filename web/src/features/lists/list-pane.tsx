// A list in place of a room: unread messages, mentions, threads, or the own account on a phone.

import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { ListName } from "../../ui/navigation/open-list.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { InviteIcon } from "../../ui/on-demand-icons.ts";
import { MenuItem } from "../../ui/menu.tsx";
import { LaterList } from "./later-list.tsx";
import { AccountMenu } from "../sidebar/account-menu.tsx";
import "../../ui/styles/lists.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { List } from "./list.tsx";
import { Mentions } from "./mentions.tsx";
import { Threads } from "./threads.tsx";
import { Unread } from "./unread.tsx";

export function ListPane({ name }: { name: ListName }) {
  switch (name) {
    case "unread":
      return <Unread />;
    case "mentions":
      return (
        <List title={allWords.value.sidebar.mentions}>
          <Mentions />
        </List>
      );
    case "threads":
      return (
        <List title={allWords.value.sidebar.threads}>
          <Threads />
        </List>
      );
    case "later":
      return <LaterList />;
    case "you":
      return <You />;
  }
}

function You() {
  const workspace = useWorkspace();
  const me = workspace.me.value;
  const text = allWords.value;
  return (
    <div class="list" data-region="history" data-testid="list" tabIndex={-1}>
      <header class="list-you">
        <Avatar id={me.id} name={me.name} colour={me.colour} />
        <h1>{me.name}</h1>
      </header>
      {workspace.may_administer && (
        <MenuItem icon={InviteIcon} testid="you-invite" run={() => openDialog("sign-ups")}>
          {text.people.signUps.open}
        </MenuItem>
      )}
      <AccountMenu />
    </div>
  );
}
