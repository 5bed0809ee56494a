// The terms of an invitation link in words.

import type { InvitationEntry } from "../../generated/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import { shortDate } from "../../ui/dates.ts";

/** Such as "For any number of people · expires 3 Jan 2027, 09:30". */
export function usesAndEnd(
  link: Pick<InvitationEntry, "uses_left" | "unlimited" | "until_ms" | "email">,
): string {
  const text = teamWords.value.invitations;
  const uses = link.unlimited ? text.forAnyone : text.forPeople(link.uses_left);
  const whom = link.email === undefined ? uses : text.forAddress(link.email);
  return `${whom} · ${link.until_ms ? text.until(shortDate(link.until_ms)) : text.noEnd}`;
}

/** What the people who use a link become, such as "guest · #supplier". */
export function roleAndRoom(role: InvitationEntry["role"], roomName: string | undefined): string {
  const name = allWords.value.people.account.roles[role];
  return roomName === undefined ? name : `${name} · #${roomName}`;
}
