// The browser's trip to an OpenID provider and back. Loaded on demand.

import type { StartRedirect } from "../../generated/api.ts";
import { startRedirect } from "./http.ts";
import { PLACE_KEY, signInResult } from "../../ui/navigation/browser-history.ts";
import { storedName } from "../../core/store/stored-name.ts";

/** `confirm-aside`: in a window of its own, while the request that needs the confirmation waits. */
type Errand = StartRedirect["purpose"] | "confirm-aside";

const ERRAND_KEY = storedName("errand");
/** The opener policy of the page cuts the tie between two windows, so they talk on a channel. */
const CHANNEL = storedName("provider-result");

export interface ProviderReturn {
  /** A result of `GET /api/v1/sign-in/callback`. Anyone can write an address, so it proves nothing. */
  result: string;
  errand: Errand | undefined;
}

/** Leaves the page, which returns to the same place. */
export async function goToProvider(provider: number, purpose: StartRedirect["purpose"]): Promise<void> {
  const url = await startRedirect(provider, { purpose });
  sessionStorage.setItem(PLACE_KEY, location.hash);
  sessionStorage.setItem(ERRAND_KEY, purpose);
  location.assign(url);
}

/**
 * Confirms the session in another window, so that this one keeps what the user has entered; `onResult`
 * reports the end. Must be called during a click. Uses this window if the browser blocks another one.
 */
export async function confirmAtProvider(provider: number): Promise<void> {
  const other = open("", "_blank");
  if (other === null) return goToProvider(provider, "confirm");
  try {
    // The window begins with a copy of what belongs to this tab alone.
    other.sessionStorage.clear();
    other.sessionStorage.setItem(ERRAND_KEY, "confirm-aside" satisfies Errand);
    other.location.replace(await startRedirect(provider, { purpose: "confirm" }));
  } catch (error) {
    other.close();
    throw error;
  }
}

/** Listens for other windows that return from a provider. Returns the function that ends this. */
export function onResult(listener: (result: string) => void): () => void {
  const channel = new BroadcastChannel(CHANNEL);
  channel.addEventListener("message", ({ data }) => listener(String(data)));
  return () => channel.close();
}

/** Undefined unless the page was opened by the return from a provider. */
export const providerReturn: ProviderReturn | undefined = takeReturn();

function takeReturn(): ProviderReturn | undefined {
  if (signInResult === null) return undefined;
  const errand = (sessionStorage.getItem(ERRAND_KEY) ?? undefined) as Errand | undefined;
  sessionStorage.removeItem(ERRAND_KEY);
  sessionStorage.removeItem(PLACE_KEY);
  if (errand === "confirm-aside") {
    new BroadcastChannel(CHANNEL).postMessage(signInResult);
    close();
  }
  return { result: signInResult, errand };
}
