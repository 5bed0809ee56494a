// An entry of the audit log as a sentence. Tests: test/features/administration/audit-sentence.test.ts

import { isolated } from "../../core/i18n/isolated.ts";
import { listOf } from "../../core/i18n/language.ts";
import { fill } from "../../core/i18n/message.ts";
import type { AuditEntry } from "../../generated/api.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { exactDate } from "../../ui/dates.ts";

export function sentenceOf(entry: AuditEntry): string {
  const { author, action, user, room_name, role, group, emoji, method, provider, detail = "" } = entry;
  const { sentences } = administration.value.audit;
  // The gateway records a failure of someone who is signed in with this reason.
  if (action === "sign_in_failed" && user !== undefined && entry.reason?.startsWith("re-authentication"))
    return administration.value.audit.notConfirmed(isolated(user.name));
  // The gateway may be newer than this page.
  return fill(sentences[action] ?? sentences.other, {
    author: authorOf(entry),
    user: isolated(user?.name ?? ""),
    other_user: user?.id === author.id ? "" : isolated(user?.name ?? ""),
    in_room: room_name !== undefined,
    // Empty for a private room.
    room: isolated(room_name ?? ""),
    role: role ?? "",
    group: isolated(group ?? ""),
    emoji: emoji ?? "",
    method: method ?? "",
    detail,
    count: Number(detail),
    time: action === "cluster_restored" || action === "end_date_changed" ? exactDate(Number(detail)) : "",
    retention: Number(detail) === 0 ? "unset" : detail,
    provider: isolated(provider ?? ""),
    is_own: user?.id === author.id,
    is_visitor: isVisitor(entry),
  });
}

/** Who was added to a group, and who was removed. */
export function memberChangesOf(entry: AuditEntry): string[] {
  return (["added", "removed"] as const).flatMap((kind) => {
    const names = entry[kind]?.map(({ name }) => isolated(name)) ?? [];
    return names.length === 0 ? [] : administration.value.audit[kind](listOf(names));
  });
}

/** Operators, providers and visitors have no account. */
function authorOf(entry: AuditEntry): string {
  const text = administration.value.audit;
  if (entry.author.id !== 0) return isolated(entry.author.name);
  if (isVisitor(entry)) return text.visitor;
  // Entries that a release has written lack `by_operator`.
  return entry.by_operator || entry.provider === undefined
    ? text.operator
    : text.provider(isolated(entry.provider));
}

function isVisitor({ author, action, by_operator }: AuditEntry): boolean {
  return author.id === 0 && !by_operator && (action === "sign_in_failed" || action === "password_link_created");
}
