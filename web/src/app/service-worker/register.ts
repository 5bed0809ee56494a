// Registers the service worker. Browsers allow one only on secure pages (HTTPS or localhost);
// elsewhere the page cannot be opened without a network.

/** In the folder of the page, which the worker then controls. */
const WORKER = "sw.js";

interface TrustedTypes {
  createPolicy(
    name: string,
    rules: { createScriptURL(url: string): string },
  ): { createScriptURL(url: string): string };
}

/** The browser allows the policy below to be created only once. */
let isRegistered = false;

export function registerServiceWorker(): void {
  const container: ServiceWorkerContainer | undefined = navigator.serviceWorker;
  // The development server has no worker.
  if (container === undefined || !import.meta.env.PROD || isRegistered) return;
  isRegistered = true;
  void container.register(workerAddress()).catch(() => {
    // Private windows may refuse a worker; the page works without one.
  });
}

/** The only Trusted Types policy of the page: it allows just this URL. */
function workerAddress(): string {
  const types = (globalThis as { trustedTypes?: TrustedTypes }).trustedTypes;
  if (types === undefined) return WORKER;
  return types
    .createPolicy("service-worker", { createScriptURL: () => WORKER })
    .createScriptURL(WORKER);
}
