// Continues what the user was doing when the browser went to an OpenID provider.

import { effect, untracked } from "@preact/signals";

import { loading } from "../../core/i18n/language.ts";
import { type ProviderReturn, providerReturn } from "./provider-trip.ts";
import { invitation } from "../../ui/navigation/route.ts";
import { session } from "../../core/store/session.ts";
import { isAtSecondStep, setback } from "./state.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";
import { tell } from "../../ui/toast.tsx";
import { resultText } from "./result-text.ts";

export function reportProviderReturn(): void {
  let due = providerReturn;
  effect(() => {
    if (due === undefined || session.value.kind === "loading" || loading.value !== "loaded") return;
    const returned = due;
    due = undefined;
    untracked(() => report(returned));
  });
}

function report({ result, errand }: ProviderReturn): void {
  if (session.value.kind === "signed-out") {
    if (result === "second_factor") isAtSecondStep.value = true;
    else setback.value = resultText(isSuccess(result) ? "expired" : result);
    return;
  }
  if (errand === "link") openDialog("sign-in");
  if (result === "signed_in") invitation.value = undefined;
  // Without an errand, someone has written the address, or has gone back to the provider's page.
  else if (errand !== undefined) tell(resultText(result), isSuccess(result) ? "done" : "failed");
}

function isSuccess(result: string): boolean {
  return result === "linked" || result === "confirmed";
}
