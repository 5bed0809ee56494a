// Finds the mentions of a message that have notified no one. Tests: test/features/mentions/unreached.test.ts

import type { GroupEntry, PersonEntry, UserId } from "../../generated/api.ts";
import type { Names } from "../../core/markdown/mentions.ts";
import { ROOM_MENTION } from "../../core/sync/unread.ts";
import { foldName } from "../../core/text/fold.ts";
import { mentionedIn } from "./mentioned.ts";
import { mayMean, unknownNames } from "./unknown-names.ts";

/** A pasted list of handles must not cause a flood of notices. */
const UNKNOWN_MAX = 3;
const SUGGESTIONS_MAX = 3;

export type Unreached =
  /** Active people who are not in the room: named ones, or members of `group`. */
  | { kind: "outside"; people: readonly UserId[]; group?: string; isWholeGroup?: boolean }
  | { kind: "deactivated"; people: readonly UserId[] }
  /** Members whom the server has not found: by a former name, or past its limit for mentions. */
  | { kind: "not-found"; people: readonly UserId[] }
  /** Nobody has this name. The suggested people are all members of the room, or all outside it. */
  | { kind: "unknown-name"; mention: string; suggested: readonly UserId[]; areOutside: boolean }
  /** The group has no active member but the writer. */
  | { kind: "empty-group"; group: string }
  /** No other active person is in the room. */
  | { kind: "alone" }
  | { kind: "nobody-online" }
  /** An edit has added these mentions, each with its `@`. Edits notify no one. */
  | { kind: "edited"; mentions: readonly string[] };

export interface Audience {
  writer: UserId;
  names: Names;
  people: ReadonlyMap<UserId, Pick<PersonEntry, "name" | "active">>;
  groups: readonly GroupEntry[];
  members: ReadonlySet<UserId>;
  /** Every message notifies all members of a direct room. */
  isDirect: boolean;
}

/** A text, and whom the server has found in it. */
export interface Written {
  body: string;
  mentions?: readonly UserId[] | undefined;
}

type Target = { text: string } & ({ user: UserId } | { group: GroupEntry } | { keyword: "room" | "here" });

export function unreachedByMessage(
  { body, mentions: notified = [] }: Written,
  audience: Audience,
): Unreached[] {
  const targets = targetsIn(body, audience);
  const found = [...absent(targets, audience), ...unknown(unknownIn(body, audience), audience)];
  if (audience.isDirect) return found;
  const named = targets.flatMap((target) => ("user" in target ? [target.user] : []));
  const people = reachable(named, audience).filter(
    (id) => audience.members.has(id) && !notified.includes(id),
  );
  if (people.length > 0 && !notified.includes(ROOM_MENTION)) found.push({ kind: "not-found", people });
  const keywords = targets.filter((target) => "keyword" in target);
  if (keywords.length === 0) return found;
  const others = reachable([...audience.members], audience);
  if (others.length === 0) return [...found, { kind: "alone" }];
  if (notified.includes(ROOM_MENTION)) return found;
  // The server does not say which mention has notified a member, so any member counts for `@here`.
  return notified.some((id) => audience.members.has(id)) ? found : [...found, { kind: "nobody-online" }];
}

/** Only mentions that the edit has added count: the writer was told about the others before. */
export function unreachedByEdit(before: Written, body: string, audience: Audience): Unreached[] {
  const earlier = new Set(targetsIn(before.body, audience).map(keyOf));
  const targets = targetsIn(body, audience).filter((target) => !earlier.has(keyOf(target)));
  const unknownBefore = unknownIn(before.body, audience);
  const added = unknownIn(body, audience).filter((mention) => !unknownBefore.includes(mention));
  const found = [...absent(targets, audience), ...unknown(added, audience)];
  const notified = new Set(before.mentions);
  if (notified.has(ROOM_MENTION)) return found;
  const missed = targets.filter((target) => {
    const meant =
      "user" in target ? [target.user] : "group" in target ? target.group.members : [...audience.members];
    return reachable(meant, audience).some((id) => audience.members.has(id) && !notified.has(id));
  });
  return missed.length === 0
    ? found
    : [...found, { kind: "edited", mentions: missed.map(({ text }) => text) }];
}

/** Whether a finding about a message is still about something in its edited text. */
export function outlastsEdit(unreached: Unreached, body: string, audience: Audience): boolean {
  const targets = targetsIn(body, audience);
  if (unreached.kind === "unknown-name") return unknownIn(body, audience).includes(unreached.mention);
  if ("group" in unreached)
    return targets.some((target) => "group" in target && target.group.name === unreached.group);
  if ("people" in unreached)
    return targets.some((target) => "user" in target && unreached.people.includes(target.user));
  if ("mentions" in unreached) return targets.some(({ text }) => unreached.mentions.includes(text));
  return targets.some((target) => "keyword" in target);
}

function unknownIn(body: string, { names }: Pick<Audience, "names">): string[] {
  return [...new Set(unknownNames(body, names).map(({ text }) => text))];
}

function candidatesFor(mention: string, { people }: Pick<Audience, "people">): UserId[] {
  return [...people].filter(([, { name }]) => mayMean(mention, name)).map(([id]) => id);
}

/** The people whom the unknown names in a text may mean. */
export function peopleMeantIn(body: string, known: Pick<Audience, "names" | "people">): UserId[] {
  return unknownIn(body, known)
    .slice(0, UNKNOWN_MAX)
    .flatMap((mention) => candidatesFor(mention, known));
}

function unknown(mentions: readonly string[], audience: Audience): Unreached[] {
  return mentions.slice(0, UNKNOWN_MAX).flatMap((mention): Unreached[] => {
    const candidates = reachable(candidatesFor(mention, audience), audience);
    const inside = candidates.filter((id) => audience.members.has(id));
    const areOutside = inside.length === 0;
    if (audience.isDirect && !areOutside) return [];
    const suggested = areOutside ? candidates : inside;
    return [
      {
        kind: "unknown-name",
        mention,
        suggested: suggested.length > SUGGESTIONS_MAX ? [] : suggested,
        areOutside,
      },
    ];
  });
}

/** The people and groups that are mentioned, but not in the room. */
function absent(targets: readonly Target[], audience: Audience): Unreached[] {
  const isOutside = (id: UserId) => !audience.members.has(id);
  const named = targets.flatMap((target) => ("user" in target ? [target.user] : []));
  const outside = reachable(named, audience).filter(isOutside);
  const deactivated = named.filter((id) => audience.people.get(id)?.active === false);
  const found: Unreached[] = [];
  if (outside.length > 0) found.push({ kind: "outside", people: outside });
  if (deactivated.length > 0) found.push({ kind: "deactivated", people: deactivated });
  for (const target of targets) {
    if (!("group" in target)) continue;
    const { name: group, members } = target.group;
    const active = reachable(members, audience);
    const people = active.filter((id) => isOutside(id) && !named.includes(id));
    if (active.length === 0) found.push({ kind: "empty-group", group });
    if (people.length > 0)
      found.push({ kind: "outside", people, group, isWholeGroup: active.every(isOutside) });
  }
  return found;
}

/** Without the writer and deactivated accounts. */
export function reachable(
  users: readonly UserId[],
  { writer, people }: Pick<Audience, "writer" | "people">,
): UserId[] {
  return users.filter((id) => id !== writer && people.get(id)?.active !== false);
}

/** The people whom a text mentions by name or through a group. */
export function peopleNamedIn(body: string, known: Pick<Audience, "names" | "groups">): UserId[] {
  return targetsIn(body, known).flatMap((target) =>
    "user" in target ? [target.user] : "group" in target ? target.group.members : [],
  );
}

/** Each once. */
function targetsIn(body: string, { names, groups }: Pick<Audience, "names" | "groups">): Target[] {
  const targets = mentionedIn(body, names).flatMap((part): Target[] => {
    if (part.kind !== "person") return [];
    const { text, user } = part;
    if (user !== undefined) return [{ text, user }];
    const group = groups.find(({ id }) => id === part.group);
    if (group !== undefined) return [{ text, group }];
    return [{ text, keyword: foldName(text.slice(1)) === "here" ? "here" : "room" }];
  });
  return [...new Map(targets.map((target) => [keyOf(target), target])).values()];
}

function keyOf(target: Target): string {
  return "user" in target
    ? `user ${target.user}`
    : "group" in target
      ? `group ${target.group.id}`
      : target.keyword;
}
