// An invitation link, ready to copy, with its terms.

import { useSignal } from "@preact/signals";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import type { OwnInvitation } from "./own-invitation.ts";
import { copyToClipboard } from "../../ui/clipboard.ts";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { roleAndRoom, usesAndEnd } from "./describe.ts";

export function InvitationLink({ link }: { link: OwnInvitation | undefined }) {
  const workspace = useWorkspace();
  const text = allWords.value.people.signUps;
  const copied = useSignal<string | undefined>(undefined);
  const address = link?.address;
  const copy = async () => {
    if (address === undefined) return;
    if (await copyToClipboard(address)) {
      copied.value = address;
      tell(text.linkCopied);
    } else tell(allWords.value.failed.notCopied, "failed");
  };
  return (
    <>
      <div class="link-field">
        <input
          data-testid="invitation-link"
          readOnly
          aria-label={text.link}
          value={address ?? ""}
          onFocus={(event) => event.currentTarget.select()}
        />
        <button
          type="button"
          class="button button-primary"
          data-testid="invitation-copy"
          data-autofocus
          aria-disabled={address === undefined}
          onClick={() => void copy()}
        >
          {address !== undefined && copied.value === address ? text.copied : text.copyLink}
        </button>
      </div>
      {link?.room !== undefined && (
        <p class="hint" data-testid="invitation-caption">
          {teamWords.value.invitations.caption(roleAndRoom(link.role, workspace.room(link.room)?.name))}
        </p>
      )}
      {link !== undefined && (
        <p class="hint" data-testid="invitation-terms">
          {usesAndEnd(link)}
        </p>
      )}
    </>
  );
}
