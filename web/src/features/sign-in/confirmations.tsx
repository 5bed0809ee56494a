// Answers `confirmation_needed` for all requests of the page: asks the user, then repeats the request.

import { render } from "preact";
import { Suspense } from "preact/compat";

import { confirmation } from "../../core/http/api.ts";
import { withNewCid } from "./new-cid.ts";
import { askForConfirmation, endConfirmation, waiting } from "./confirmation.ts";
import { newCid } from "../../core/store/session.ts";
import { onDemand } from "../../ui/on-demand.ts";

const ConfirmSession = onDemand(() => import("./confirm-session.tsx"), "ConfirmSession");

export function askForConfirmations(): void {
  confirmation.ask = async (refused) => {
    await askForConfirmation();
    return withNewCid(refused, newCid());
  };
  // A root of its own: the dialog serves the chat and the screens before it, at no cost to the first load.
  render(<Question />, document.body.appendChild(document.createElement("div")));
}

function Question() {
  if (waiting.value.length === 0) return null;
  return (
    <Suspense fallback={null}>
      <ConfirmSession close={() => endConfirmation(false)} />
    </Suspense>
  );
}
