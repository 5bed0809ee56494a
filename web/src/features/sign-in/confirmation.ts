// Sensitive changes wait here until the user has proved again who they are. Loaded on demand.

import { effect, signal } from "@preact/signals";

import { mySignIn } from "./http.ts";
import { RequestCancelled } from "../../core/sync/requests.ts";
import { session } from "../../core/store/session.ts";

/** One function per waiting change. The page shows the dialog while there is any. */
export const waiting = signal<readonly ((isConfirmed: boolean) => void)[]>([]);

/** Rejects with `RequestCancelled` if the user closes the dialog. */
export function askForConfirmation(): Promise<void> {
  return new Promise((resolve, reject) => {
    const settle = (isConfirmed: boolean) => (isConfirmed ? resolve() : reject(new RequestCancelled()));
    waiting.value = [...waiting.peek(), settle];
  });
}

/** For a route that does not refuse an unconfirmed session, but does less for it. */
export async function confirmFirst(): Promise<void> {
  if (!(await mySignIn()).confirmed) await askForConfirmation();
}

export function endConfirmation(isConfirmed: boolean): void {
  const all = waiting.peek();
  waiting.value = [];
  for (const settle of all) settle(isConfirmed);
}

// A change must not wait for the next user of this browser.
effect(() => {
  void session.value;
  endConfirmation(false);
});
