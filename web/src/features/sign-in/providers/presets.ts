// What is known in advance about common providers and directories. Tests: test/features/sign-in/providers/draft.test.ts

import type { ProviderKind } from "../../../generated/api.ts";
import { type Draft, emptyDraft } from "./draft.ts";

interface Preset {
  kind: ProviderKind;
  values: Partial<Draft>;
  /** For the fields that only the admin can fill in. */
  examples: Partial<Record<keyof Draft, string>>;
}

export const PRESETS = {
  other: { kind: "openid", values: {}, examples: { issuer: "https://id.example.org" } },
  keycloak: {
    kind: "openid",
    values: { name: "Keycloak" },
    examples: { issuer: "https://id.example.org/realms/REALM" },
  },
  authentik: {
    kind: "openid",
    values: { name: "Authentik" },
    examples: { issuer: "https://id.example.org/application/o/SLUG/" },
  },
  google: { kind: "openid", values: { name: "Google", issuer: "https://accounts.google.com" }, examples: {} },
  entra: {
    kind: "openid",
    // Entra ID names groups by their object ids, and leaves them out for a person with more than 200.
    values: { name: "Microsoft", groups_claim: "roles" },
    examples: { issuer: "https://login.microsoftonline.com/TENANT/v2.0" },
  },
  openldap: {
    kind: "directory",
    values: {
      name: "OpenLDAP",
      trusts_addresses: true,
      filter: "(objectClass=inetOrgPerson)",
      login_attribute: "uid",
      id_attribute: "entryUUID",
      name_attribute: "cn",
      email_attribute: "mail",
      groups_attribute: "memberOf",
    },
    examples: {
      url: "ldaps://ldap.example.org",
      bind_dn: "cn=chat,dc=example,dc=org",
      base_dn: "ou=people,dc=example,dc=org",
    },
  },
  activeDirectory: {
    kind: "directory",
    values: {
      name: "Active Directory",
      trusts_addresses: true,
      // The last part tests the bit of userAccountControl that marks a disabled account.
      filter: "(&(objectCategory=person)(objectClass=user)(!(userAccountControl:1.2.840.113556.1.4.803:=2)))",
      login_attribute: "sAMAccountName",
      id_attribute: "objectGUID",
      name_attribute: "displayName",
      email_attribute: "mail",
      groups_attribute: "memberOf",
    },
    examples: {
      url: "ldaps://dc1.example.org",
      bind_dn: "CN=chat,CN=Users,DC=example,DC=org",
      base_dn: "DC=example,DC=org",
    },
  },
} satisfies Record<string, Preset>;

export type PresetName = keyof typeof PRESETS;

export const FIRST_PRESET: Record<ProviderKind, PresetName> = { openid: "other", directory: "openldap" };

export function presetsOf(kind: ProviderKind): PresetName[] {
  return (Object.keys(PRESETS) as PresetName[]).filter((name) => PRESETS[name].kind === kind);
}

export function exampleOf(preset: PresetName, field: keyof Draft): string | undefined {
  const { examples }: Preset = PRESETS[preset];
  return examples[field];
}

export function presetDraft(preset: PresetName): Draft {
  return { ...emptyDraft(PRESETS[preset].kind), ...PRESETS[preset].values };
}

/** The values of the preset `to`, except where the user has departed from those of `from`. */
export function withPreset(draft: Draft, from: PresetName, to: PresetName): Draft {
  const before = presetDraft(from);
  const typed = Object.entries(draft).filter(([name, value]) => value !== before[name as keyof Draft]);
  return { ...presetDraft(to), ...Object.fromEntries(typed) };
}
