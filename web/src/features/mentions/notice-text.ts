// What a notice about a mention says, and what the writer can do about it.

import type { UserId } from "../../generated/api.ts";
import { language } from "../../core/i18n/language.ts";
import { labelledName } from "../../ui/guest-label.tsx";
import { mentionWords } from "./texts/words.ts";
import type { MentionNotice } from "./mention-notices.ts";
import { movement } from "../../core/store/room-members.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";

const NAMES_SHOWN_MAX = 5;
/** The server reads a limited number of mentions in the reply that notifies them. */
const ADDED_MAX = 20;

export interface Remedy {
  label: string;
  /** To be added to the room if they are not in it, and then mentioned in a reply. */
  people?: readonly UserId[];
  /** Further mentions of that reply. */
  mentions?: readonly string[];
  addsMembers?: boolean;
}

export function explain(
  workspace: Workspace,
  room: RoomSync,
  { unreached, since }: MentionNotice,
): { sentence: string; remedies?: Remedy[] } {
  const text = mentionWords.value.notice;
  const everyone = { label: text.notifyAll, mentions: ["@room"] };
  const { role } = workspace.me.value;
  const mayInvite = room.kind !== "direct" && role !== "guest" && role !== "bot";
  switch (unreached.kind) {
    case "unknown-name": {
      const { mention, suggested, areOutside } = unreached;
      if (suggested.length === 0) return { sentence: text.unknownName(mention) };
      const nameOf = (id: UserId) => namesOf(workspace, [id]);
      const names = new Intl.ListFormat(language.value, { type: "disjunction" }).format(
        suggested.map(nameOf),
      );
      const remedies = suggested.map((id) => ({
        label: areOutside ? text.addPerson(nameOf(id)) : text.notifyPerson(nameOf(id)),
        people: [id],
        addsMembers: areOutside,
      }));
      return {
        sentence: text.didYouMean({ mention, names }),
        remedies: areOutside && !mayInvite ? [] : remedies,
      };
    }
    case "outside": {
      const { people, group, isWholeGroup } = unreached;
      const newcomers = cameAfter(room, since);
      const outside = people.filter((id) => !newcomers.has(id));
      if (outside.length === 0) {
        const sentence = text.cameLater({ names: namesOf(workspace, people), count: people.length });
        return {
          sentence,
          ...(people.length <= ADDED_MAX && { remedies: [{ label: text.notify, people }] }),
        };
      }
      const isDirect = room.kind === "direct";
      const names = namesOf(workspace, outside);
      const about = text.outside({
        names: group === undefined ? names : text.ofGroup({ names, group }),
        count: outside.length,
        isDirect,
      });
      const sentence = group !== undefined && isWholeGroup ? `${text.wholeGroup(group)} ${about}` : about;
      const mayAdd = mayInvite && people.length <= ADDED_MAX;
      return { sentence, ...(mayAdd && { remedies: [{ label: text.add, people, addsMembers: true }] }) };
    }
    case "deactivated":
      return {
        sentence: text.deactivated({
          names: namesOf(workspace, unreached.people),
          count: unreached.people.length,
        }),
      };
    case "not-found": {
      const { people } = unreached;
      const sentence = text.notFound({ names: namesOf(workspace, people), count: people.length });
      return { sentence, ...(people.length <= ADDED_MAX && { remedies: [{ label: text.notify, people }] }) };
    }
    case "empty-group":
      return { sentence: text.emptyGroup(unreached.group) };
    case "alone":
      return { sentence: text.alone };
    case "nobody-online":
      return { sentence: text.nobodyOnline, remedies: [everyone] };
    case "edited": {
      const { mentions } = unreached;
      return { sentence: text.edited(listOf(mentions)), remedies: [{ label: text.notify, mentions }] };
    }
  }
}

function cameAfter({ log }: RoomSync, since: number): Set<UserId> {
  const people = new Set<UserId>();
  for (const event of log.pieces.flatMap((piece) => (piece.kind === "loaded" ? piece.events : []))) {
    if (event.seq > since && movement(event) === "came") people.add(event.author.id);
    if (movement(event) === "went") people.delete(event.author.id);
  }
  return people;
}

/** Guests are marked, so that nobody adds an outsider unawares. */
function namesOf(workspace: Workspace, users: readonly UserId[]): string {
  const people = users.flatMap((id) => workspace.userCache.byId.value.get(id) ?? []);
  people.sort((a, b) => Number(b.role === "guest") - Number(a.role === "guest"));
  return listOf(people.map((person) => labelledName(workspace, person)));
}

function listOf(names: readonly string[]): string {
  const rest = names.length - NAMES_SHOWN_MAX;
  const shown =
    rest > 1 ? [...names.slice(0, NAMES_SHOWN_MAX), mentionWords.value.notice.others(rest)] : names;
  return new Intl.ListFormat(language.value).format(shown);
}
