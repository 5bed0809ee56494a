// An entry of the audit log as a sentence. Tests: test/view/audit-sentence.test.ts

import type { AuditEntry } from "../../../generated/api.ts";
import { administration } from "../../../i18n/administration/words.ts";

export function sentenceOf({ author, action, user, room_name, role, group, emoji }: AuditEntry): string {
  const { sentences, operator } = administration.value.audit;
  // The gateway may be newer than this page.
  const write = sentences[action] ?? sentences.other;
  return write({
    // An operator has no account.
    author: author.id === 0 ? operator : isolated(author.name),
    user: isolated(user?.name ?? ""),
    room: room_name === undefined || room_name === "" ? room_name : isolated(room_name),
    role,
    group: isolated(group ?? ""),
    emoji,
    is_own: user?.id === author.id,
  });
}

const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufefc]/;

/** A name in Arabic or Hebrew letters would otherwise change the order of the words around it. */
function isolated(name: string): string {
  return RIGHT_TO_LEFT.test(name) ? `\u2068${name}\u2069` : name;
}
