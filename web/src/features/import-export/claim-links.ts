// Gets the personal links of any number of imported people, in several requests.
// Tests: test/features/import-export/claim-links.test.ts

import type { ClaimLinksAnswer, UserId } from "../../generated/api.ts";
import { csvOf } from "./csv.ts";

export type ClaimLink = ClaimLinksAnswer["links"][number];

/** The gateway's limit for one request. */
export const LINKS_PER_REQUEST = 50;
/** The gateway answers when its mail server has taken them all, and the page waits only 15 seconds. */
export const MAILS_PER_REQUEST = 5;

export interface Collected {
  links: ClaimLink[];
  /** Why the remaining people have no link. */
  error?: unknown;
}

/** Keeps the links that it has when a request fails, because they have replaced the earlier ones. */
export async function collectLinks(
  people: readonly UserId[],
  perRequest: number,
  ask: (people: UserId[]) => Promise<ClaimLink[]>,
  progress: (done: number) => void,
): Promise<Collected> {
  const links: ClaimLink[] = [];
  for (let done = 0; done < people.length; done += perRequest) {
    progress(done);
    try {
      links.push(...(await ask(people.slice(done, done + perRequest))));
    } catch (error) {
      return { links, error };
    }
  }
  return { links };
}

/** With the columns of `chatterbox import links`. `page`: the address of the page. */
export function linksCsv(links: readonly ClaimLink[], page: string): string {
  const rows = links.flatMap(({ name, email = "", secret }) =>
    secret === undefined ? [] : [[name, email, `${page}#/password/${secret}`]],
  );
  return csvOf([["name", "email", "link"], ...rows]);
}
