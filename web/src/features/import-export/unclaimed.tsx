// The imported people who cannot sign in yet, and the links that let them in.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";

import type { UnclaimedAnswer } from "../../generated/api.ts";
import { claimLinks, unclaimed } from "./http.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { LANGUAGES, type Language, language, nameOf } from "../../core/i18n/language.ts";
import { importExportWords } from "./texts/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import {
  type ClaimLink,
  collectLinks,
  LINKS_PER_REQUEST,
  linksCsv,
  MAILS_PER_REQUEST,
} from "./claim-links.ts";
import { downloadText } from "../../ui/download.ts";
import { ChoiceField } from "../../ui/labelled-controls.tsx";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { FindField, HiddenCount, useFind } from "../../ui/find.tsx";
import { useSignInMethods } from "../sign-in/use-sign-in-methods.ts";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ProgressBar } from "./progress-bar.tsx";

type People = UnclaimedAnswer["people"];

/** A shorter list needs no field to search it. */
const SEARCHED_MIN = 10;

export function Unclaimed(): VNode {
  const text = importExportWords.value.unclaimed;
  const { found, failure } = useLoaded(unclaimed);
  const people = found.value;
  return (
    <section class="dialog-part" data-testid="unclaimed">
      <h4>{text.title}</h4>
      <Failure of={failure} />
      {people !== undefined && (
        <p class="hint">{people.length === 0 ? text.none : text.lead(people.length)}</p>
      )}
      {people !== undefined && people.length > 0 && <Links people={people} />}
    </section>
  );
}

function Links({ people }: { people: People }): VNode {
  const text = importExportWords.value.unclaimed;
  const isOwner = useWorkspace().me.value.role === "owner";
  const methods = useSignInMethods();
  const mailLanguage = useSignal<Language>(language.value);
  const progress = useSignal({ done: 0, total: 0 });
  const summary = useSignal("");
  const refused = useSignal<readonly ClaimLink[]>([]);
  const { busy, failure, send } = useRequest();

  const make = async (chosen: People, byMail: boolean): Promise<void> => {
    summary.value = "";
    const { links, error } = await collectLinks(
      chosen.map(({ id }) => id),
      byMail ? MAILS_PER_REQUEST : LINKS_PER_REQUEST,
      (ids) => claimLinks(ids, byMail, mailLanguage.value),
      (done) => {
        progress.value = { done, total: chosen.length };
      },
    );
    const count = links.filter(({ mailed, secret }) => (byMail ? mailed : secret !== undefined)).length;
    refused.value = links.filter((link) => link.error !== undefined);
    if (!byMail && count > 0)
      downloadText(linksCsv(links, location.origin + location.pathname), "text/csv", "chatterbox-links.csv");
    if (links.length > 0)
      summary.value = (byMail ? text.mailed : text.downloaded)({ count, total: chosen.length });
    if (error !== undefined) throw error;
  };
  const button = (testid: string, action: string, chosen: People, byMail: boolean): VNode => (
    <ConfirmButton
      action={action}
      testid={testid}
      title={`${action}?`}
      warning={byMail ? text.mailWarning : text.downloadWarning}
      isBusy={busy.value}
      run={() => void send(() => make(chosen, byMail))}
    />
  );

  const withAddress = people.filter(({ email }) => email !== undefined);
  const others = people.filter(({ email }) => email === undefined);
  const canMail = methods?.mail === true && withAddress.length > 0;
  return (
    <>
      {methods?.passwords === false ? (
        <p class="warning">{text.passwordsOff}</p>
      ) : (
        <>
          {canMail && (
            <ChoiceField<Language>
              label={teamWords.value.mail.language}
              testid="unclaimed-language"
              options={LANGUAGES.map((one) => [one, nameOf(one)])}
              value={mailLanguage.value}
              change={(chosen) => {
                mailLanguage.value = chosen;
              }}
            />
          )}
          <div class="data-actions">
            {canMail && button("unclaimed-mail", text.mail(withAddress.length), withAddress, true)}
            {/* A link in the file would replace the one in the mail. */}
            {isOwner &&
              canMail &&
              others.length > 0 &&
              button("unclaimed-rest", text.downloadRest(others.length), others, false)}
            {isOwner && button("unclaimed-download", text.downloadAll, people, false)}
          </div>
          {!isOwner && (!canMail || others.length > 0) && <p class="hint">{text.needsOwner}</p>}
        </>
      )}
      {busy.value && <ProgressBar label={text.progress} {...progress.value} />}
      <p class="hint" role="status" data-testid="unclaimed-result">
        {summary.value}
      </p>
      <Failure of={failure} />
      <List people={people} refused={refused.value} />
    </>
  );
}

/** The people whose link has failed come first, with the reason. */
function List({ people, refused }: { people: People; refused: readonly ClaimLink[] }): VNode {
  const errors = new Map(refused.map(({ id, error }) => [id, error]));
  const sorted = people.toSorted((a, b) => Number(errors.has(b.id)) - Number(errors.has(a.id)));
  const { typed, shown, hidden_count: hiddenCount, showMore } = useFind(sorted, ({ name }) => name);
  return (
    <>
      {people.length >= SEARCHED_MIN && (
        <div class="field-row">
          <FindField
            typed={typed}
            label={allWords.value.people.accounts.find}
            testid="unclaimed-find"
            keeps_focus
          />
        </div>
      )}
      {shown.length === 0 && <p class="hint">{administration.value.people.none}</p>}
      <ul class="import-export-list">
        {shown.map(({ id, name, email }) => (
          <li key={id} data-person={name}>
            <bdi>{name}</bdi>
            <span class="hint">{email ?? importExportWords.value.unclaimed.noAddress}</span>
            {errors.has(id) && (
              <span class="hint hint-error" lang="en">
                {errors.get(id)}
              </span>
            )}
          </li>
        ))}
      </ul>
      <HiddenCount count={hiddenCount} showMore={showMore} />
    </>
  );
}
