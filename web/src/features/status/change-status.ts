// Reads and changes the user's own status, for the account menu and the status dialog.

import type { UserStatus } from "../../generated/api.ts";
import * as accounts from "../../core/http/accounts.ts";
import { commandWords } from "../../core/i18n/commands/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { newCid } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { tell } from "../../ui/toast.tsx";
import { fullTime } from "../time/time-names.ts";

export const NO_STATUS: UserStatus = { emoji: "", text: "", until_ms: 0 };

/** Undefined if there is none, or if it has ended. */
export function currentStatus(workspace: Workspace): UserStatus | undefined {
  const { status } = workspace.me.value;
  return status !== undefined && (status.until_ms === 0 || status.until_ms > Date.now()) ? status : undefined;
}

export async function changeStatus(workspace: Workspace, status: UserStatus): Promise<void> {
  await accounts.changeMe({ cid: newCid(), status });
  const text = commandWords.value;
  // With the status: `/status is slow` may have been meant as a message.
  const shown = `${status.emoji} ${status.text}`.trim();
  const end =
    status.until_ms === 0 ? "" : `, ${allWords.value.people.account.statusEnds(fullTime(status.until_ms))}`;
  tell(shown === "" ? text.statusRemoved : text.statusSet(shown + end));
  void workspace.loadProfile();
}
