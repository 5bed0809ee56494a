// A provider as its form holds it, and the way from and to the settings of the API.
// Tests: test/features/sign-in/providers/draft.test.ts

import type {
  DirectorySettings,
  GroupMapping,
  OpenIdSettings,
  ProviderKind,
  ProviderSettings,
  ProviderToSave,
  RoleMapping,
} from "../../../generated/api.ts";
import { withAsciiSeparators } from "../../../core/text/separators.ts";

/** The names are those of the API, so that a refusal that names a field can be shown at that field. */
export interface Draft extends Required<OpenIdSettings>, Required<DirectorySettings> {
  kind: ProviderKind;
  name: string;
  enabled: boolean;
  creates_accounts: boolean;
  links_by_address: boolean;
  trusts_addresses: boolean;
  allowed_domains: string;
  /** One per line, because the name of a directory's group contains commas. */
  allowed_groups: string;
  default_role: ProviderSettings["default_role"];
  roles: RoleMapping[];
  groups: GroupMapping[];
  certificate: string;
  /** Empty: the stored one stays, unless `removes_secret` is set. */
  secret: string;
  removes_secret: boolean;
}

export type FieldOf<Value> = { [Name in keyof Draft]: Value extends Draft[Name] ? Name : never }[keyof Draft];

export function emptyDraft(kind: ProviderKind): Draft {
  return {
    kind,
    name: "",
    enabled: true,
    creates_accounts: true,
    links_by_address: false,
    trusts_addresses: false,
    allowed_domains: "",
    allowed_groups: "",
    default_role: "member",
    roles: [],
    groups: [],
    certificate: "",
    secret: "",
    removes_secret: false,
    issuer: "",
    client_id: "",
    scopes: "",
    groups_claim: "",
    checks_second_factor: false,
    recheck_minutes: 60,
    url: "",
    bind_dn: "",
    base_dn: "",
    filter: "",
    login_attribute: "",
    id_attribute: "",
    name_attribute: "",
    email_attribute: "",
    groups_attribute: "",
    compare_minutes: 60,
  };
}

export function kindOf(provider: ProviderSettings): ProviderKind {
  return provider.directory === undefined ? "openid" : "directory";
}

export function draftOf(provider: ProviderSettings): Draft {
  const { openid, directory, allowed_domains = [], allowed_groups = [], ...rest } = provider;
  return {
    ...emptyDraft(kindOf(provider)),
    ...rest,
    ...openid,
    ...directory,
    allowed_domains: allowed_domains.join(", "),
    allowed_groups: allowed_groups.join("\n"),
  };
}

/** Spaces that were pasted along are dropped everywhere but in the secret, of which they may be a part. */
export function settingsOf(draft: Draft): ProviderToSave & ProviderSettings {
  const domains = withAsciiSeparators(draft.allowed_domains)
    .toLowerCase()
    .split(/[\s,;]+/);
  return {
    name: draft.name.trim(),
    enabled: draft.enabled,
    creates_accounts: draft.creates_accounts,
    links_by_address: draft.links_by_address,
    trusts_addresses: draft.trusts_addresses,
    allowed_domains: distinct(domains.map((domain) => domain.replace(/^\*?@/, ""))),
    allowed_groups: distinct(draft.allowed_groups.split("\n")),
    default_role: draft.default_role === "member" ? "member" : "guest",
    roles: filled(draft.roles).flatMap(({ group, role }) =>
      role === "owner" || role === "bot" ? [] : [{ group, role }],
    ),
    groups: filled(draft.groups),
    certificate: draft.certificate.trim(),
    ...((draft.secret !== "" || draft.removes_secret) && { secret: draft.secret }),
    ...(draft.kind === "openid" ? { openid: openIdOf(draft) } : { directory: directoryOf(draft) }),
  };
}

function openIdOf(draft: Draft): OpenIdSettings {
  return {
    // Many providers show only the address of this document.
    issuer: draft.issuer.trim().replace(/\/\.well-known\/openid-configuration$/, ""),
    client_id: draft.client_id.trim(),
    scopes: distinct(withAsciiSeparators(draft.scopes).split(/[\s,]+/)).join(" "),
    groups_claim: draft.groups_claim.trim(),
    checks_second_factor: draft.checks_second_factor,
    recheck_minutes: draft.recheck_minutes,
  };
}

function directoryOf(draft: Draft): DirectorySettings {
  return {
    url: draft.url.trim(),
    bind_dn: draft.bind_dn.trim(),
    base_dn: draft.base_dn.trim(),
    filter: draft.filter.trim(),
    login_attribute: draft.login_attribute.trim(),
    id_attribute: draft.id_attribute.trim(),
    name_attribute: draft.name_attribute.trim(),
    email_attribute: draft.email_attribute.trim(),
    groups_attribute: draft.groups_attribute.trim(),
    compare_minutes: draft.compare_minutes,
  };
}

function distinct(texts: string[]): string[] {
  return [...new Set(texts.map((text) => text.trim()))].filter((text) => text !== "");
}

function filled<Mapping extends { group: string }>(mappings: Mapping[]): Mapping[] {
  return mappings.map((one) => ({ ...one, group: one.group.trim() })).filter(({ group }) => group !== "");
}

export type Mistake =
  "empty" | "noWebAddress" | "noDirectoryAddress" | "needsTrust" | "privateKey" | "noCertificate";

/** The first field, from the top of the form, that no provider could accept. */
export function firstMistake(draft: Draft): [field: keyof Draft, mistake: Mistake] | undefined {
  const isEmpty = (field: FieldOf<string>) => draft[field].trim() === "";
  if (isEmpty("name")) return ["name", "empty"];
  if (draft.kind === "openid") {
    if (!/^https?:\/\/\S+$/.test(draft.issuer.trim())) return ["issuer", "noWebAddress"];
    if (isEmpty("client_id")) return ["client_id", "empty"];
  } else {
    if (!/^ldaps?:\/\/\S+$/.test(draft.url.trim())) return ["url", "noDirectoryAddress"];
    if (isEmpty("base_dn")) return ["base_dn", "empty"];
    if (!isEmpty("allowed_domains") && !draft.trusts_addresses) return ["allowed_domains", "needsTrust"];
  }
  // Every admin can read this field, and a server's file often has its key beside the certificate.
  if (draft.certificate.includes("PRIVATE KEY-----")) return ["certificate", "privateKey"];
  if (!isEmpty("certificate") && !draft.certificate.includes("-----BEGIN CERTIFICATE-----"))
    return ["certificate", "noCertificate"];
  return undefined;
}
