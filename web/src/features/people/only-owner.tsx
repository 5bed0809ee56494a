// Advises the only owner of a team to appoint a second one.

import { teamWords } from "../../core/i18n/team/words.ts";
import "../../ui/styles/team.css";
import { useWorkspace } from "../../ui/use-workspace.ts";

export function OnlyOwnerNote() {
  const workspace = useWorkspace();
  // A large team may have other owners who are not loaded.
  if (workspace.userCache.isPartial.value) return null;
  const owners = workspace.people.value.filter(({ role, active }) => role === "owner" && active);
  if (owners.length !== 1 || owners[0]?.id !== workspace.user.id) return null;
  return (
    <p class="hint only-owner" data-testid="only-owner">
      {teamWords.value.onlyOwner}
    </p>
  );
}
