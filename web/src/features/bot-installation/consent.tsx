// The OAuth consent page, on which an admin allows the installation of a Slack bot.

import { useMemo } from "preact/hooks";
import type { VNode } from "preact";

import { get, request, withBody } from "../../core/http/api.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { words } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { storedName } from "../../core/store/stored-name.ts";
import type { ConsentAnswer, GrantConsent, GrantConsentAnswer } from "../../generated/api.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Dialog, FocusSink } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { type AuthorizationRequest, parseLink } from "./link.ts";
import { consentWords } from "./texts/words.ts";
import "./consent.css";

const ROUTE = "api/v1/oauth/consent";

/** Leaves the dialog open, because closing it goes back in the history, which would cancel the navigation. */
function returnToBot(url: string): void {
  sessionStorage.removeItem(storedName("oauth"));
  location.assign(url);
}

export function Consent({ link, close }: { link: string; close(): void }): VNode {
  const text = consentWords.value;
  const { role } = useWorkspace().me.value;
  const asked = useMemo(() => parseLink(link), [link]);
  if (role === "owner" || role === "admin") return <AdminConsent asked={asked} close={close} />;
  return (
    <Dialog title={text.title} close={close}>
      <p data-testid="consent-ask-admin">{text.askAdmin}</p>
    </Dialog>
  );
}

function AdminConsent({ asked, close }: { asked: AuthorizationRequest; close(): void }): VNode {
  const text = consentWords.value;
  const errors = { not_found: text.unknown, bad_request: text.mismatch };
  const { found, failure } = useLoaded(
    () => get<ConsentAnswer>(`${ROUTE}?${new URLSearchParams({ ...asked.query })}`),
    errors,
  );
  const consent = found.value;
  return (
    <Dialog title={consent === undefined ? text.title : text.named(consent.name)} close={close}>
      <FocusSink />
      <Failure of={failure} />
      {consent === undefined && failure.value === undefined && <p class="hint">{words.value.loading}</p>}
      {consent !== undefined && <ConsentForm asked={asked} consent={consent} />}
    </Dialog>
  );
}

function ConsentForm({ asked, consent }: { asked: AuthorizationRequest; consent: ConsentAnswer }): VNode {
  const text = consentWords.value;
  const { names, hints } = administration.value.botPermissions;
  const { busy, failure, send } = useRequest({
    not_found: text.unknown,
    bad_request: text.mismatch,
    forbidden: text.needsOwner,
  });
  const allow = (event: SubmitEvent): void => {
    event.preventDefault();
    // Names the URL that the admin has seen, in case the bot's default has changed since.
    const body: GrantConsent = { ...asked.query, redirect_uri: consent.redirect_uri };
    void send(
      () => request<GrantConsentAnswer>(ROUTE, withBody("POST", body)),
      ({ url }) => returnToBot(url),
    );
  };
  return (
    <form class="consent" onSubmit={allow}>
      <p>{text.may}</p>
      <ul data-testid="consent-permissions">
        <li>
          <strong>{text.baseline}</strong>
          <span class="hint">{text.baselineHint}</span>
        </li>
        {consent.permissions.map((permission) => (
          <li key={permission}>
            <strong>{names[permission]}</strong>
            <span class="hint">{hints[permission]}</span>
          </li>
        ))}
      </ul>
      {consent.unsupported_scopes.length > 0 && (
        <p data-testid="consent-unsupported">
          {text.unsupported}
          <code>{consent.unsupported_scopes.join(", ")}</code>
        </p>
      )}
      {asked.wantsUserToken && <p data-testid="consent-user-token">{text.noUserToken}</p>}
      <p data-testid="consent-redirect">
        {text.returns}
        <code>{consent.redirect_uri}</code>
      </p>
      <Failure of={failure} />
      <div class="dialog-actions">
        <button type="button" class="button" onClick={() => returnToBot(consent.cancel_url)}>
          {allWords.value.cancel}
        </button>
        <SubmitButton class="button-primary" testid="consent-allow" isBusy={busy.value}>
          {text.allow}
        </SubmitButton>
      </div>
    </form>
  );
}
