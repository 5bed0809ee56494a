// The team's rules for signing in, and its providers, over HTTP (docs/protocol.md, section 1).

import type {
  ProviderTest,
  SaveProvider,
  SetSignInPolicy,
  SignInSettings,
  SyncProvider,
  TestProvider,
} from "../../../generated/api.ts";
import { get, request, withBody } from "../../../core/http/api.ts";

export function signInSettings(): Promise<SignInSettings> {
  return get("api/v1/sign-in/settings");
}

export async function setPolicy(body: SetSignInPolicy): Promise<void> {
  await request("api/v1/sign-in/policy", withBody("PUT", body));
}

/** Without an `id`, it adds a provider. */
export async function saveProvider(id: number | undefined, body: SaveProvider): Promise<void> {
  if (id === undefined) await request("api/v1/providers", withBody("POST", body));
  else await request(`api/v1/providers/${id}`, withBody("PUT", body));
}

export async function deleteProvider(id: number): Promise<void> {
  await request(`api/v1/providers/${id}`, { method: "DELETE" });
}

export async function syncProvider(id: number, body: SyncProvider): Promise<void> {
  await request(`api/v1/providers/${id}/sync`, withBody("POST", body));
}

export function testProvider(body: TestProvider): Promise<ProviderTest> {
  return request("api/v1/providers/test", withBody("POST", body));
}
