// Converts between a bot's URLs and the fields of their form.
// Tests: test/features/integrations/request-urls.test.ts

import type { BotUrls } from "../../generated/api.ts";

export const PURPOSES = ["events", "interactions", "options", "commands"] as const;

export interface UrlFields extends Record<(typeof PURPOSES)[number], string> {
  /** False: `events` also receives interactions, options and commands. */
  isSeparate: boolean;
  commandUrls: Readonly<Record<string, string>>;
  /** One URL per line. */
  redirects: string;
  server: string;
}

/** The distinct request URLs. A bot that has none uses Socket Mode. */
export function requestUrls(urls: BotUrls = {}): string[] {
  const all = [...PURPOSES.map((purpose) => urls[purpose]), ...Object.values(urls.command_urls ?? {})];
  return [...new Set(all.flatMap((url) => url || []))];
}

export function toFields(urls: BotUrls = {}): UrlFields {
  const [events = "", interactions = "", options = "", commands = ""] = PURPOSES.map(
    (purpose) => urls[purpose] ?? "",
  );
  return {
    isSeparate:
      events !== interactions || events !== commands || requestUrls(urls).some((url) => url !== events),
    events,
    interactions,
    options,
    commands,
    commandUrls: urls.command_urls ?? {},
    redirects: (urls.redirects ?? []).join("\n"),
    server: urls.server ?? "",
  };
}

/** Shows or hides the separate fields. They start with the URL that their requests went to before. */
export function withSeparate(fields: UrlFields, isSeparate: boolean): UrlFields {
  const events = fields.events || (requestUrls(toUrls(fields))[0] ?? "");
  return {
    ...fields,
    isSeparate,
    events,
    interactions: events,
    options: "",
    commands: events,
    commandUrls: {},
  };
}

export function toUrls(typed: UrlFields): BotUrls {
  const { events } = typed;
  const single = { interactions: events, options: "", commands: events, commandUrls: {} };
  const fields = typed.isSeparate ? typed : { ...typed, ...single };
  return {
    ...withoutEmpty([...PURPOSES, "server" as const].map((name) => [name, fields[name]])),
    command_urls: withoutEmpty(Object.entries(fields.commandUrls)),
    redirects: fields.redirects.split(/\s+/).filter((url) => url !== ""),
  };
}

function withoutEmpty(entries: readonly (readonly [string, string])[]): Record<string, string> {
  return Object.fromEntries(entries.flatMap(([name, url]) => (url.trim() ? [[name, url.trim()]] : [])));
}
