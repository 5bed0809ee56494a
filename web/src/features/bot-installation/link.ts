// Reads the OAuth request that `/slack/oauth/v2/authorize` passes to the web app.

import type { GrantConsent } from "../../generated/api.ts";

export interface AuthorizationRequest {
  query: Required<GrantConsent>;
  wantsUserToken: boolean;
}

/** `link` is the request's query string in base64url. A damaged link gives an empty client ID. */
export function parseLink(link: string): AuthorizationRequest {
  const parameters = new URLSearchParams(decode(link));
  const read = (name: string): string => parameters.get(name) ?? "";
  return {
    query: {
      client_id: read("client_id"),
      scope: read("scope"),
      redirect_uri: read("redirect_uri"),
      state: read("state"),
    },
    wantsUserToken: read("user_scope") !== "",
  };
}

function decode(link: string): string {
  try {
    return atob(link.replaceAll("-", "+").replaceAll("_", "/"));
  } catch {
    return "";
  }
}
