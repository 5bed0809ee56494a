// Shows the loading screen, the sign-in screen or the chat.

import { useSignalEffect } from "@preact/signals";
import { Suspense } from "preact/compat";

import { language, loading, words } from "../core/i18n/language.ts";
import { session } from "../core/store/session.ts";
import { Logo } from "../ui/icons.tsx";
import { onDemand } from "../ui/on-demand.ts";
import { Toasts } from "../ui/toasts.tsx";
import { WorkspaceContext } from "../ui/use-workspace.ts";
import { ErrorScreen } from "./error-screen.tsx";
import { Shell } from "./shell.tsx";

const Entrance = onDemand(() => import("../features/sign-in/entrance.tsx"), "Entrance");

export function App() {
  useSignalEffect(() => {
    document.documentElement.lang = language.value;
  });
  if (loading.value !== "loaded") return <NoWords />;
  return (
    <>
      <ErrorScreen>
        <Screen />
      </ErrorScreen>
      <Toasts />
    </>
  );
}

/** Its own text is in English, because the files with the texts are what is missing. */
function NoWords() {
  return (
    <main class="splash">
      <Logo />
      {loading.value === "failed" && (
        <>
          <p>Can't load the page. Check your connection.</p>
          <button type="button" class="button" onClick={() => location.reload()}>
            Reload
          </button>
        </>
      )}
    </main>
  );
}

function Screen() {
  const current = session.value;
  switch (current.kind) {
    case "loading":
      return (
        <main class="splash">
          <Logo />
          <p>{current.unreachable ? words.value.banner.reconnecting : ""}</p>
        </main>
      );
    case "signed-out":
    case "factor-missing":
      return (
        <Suspense fallback={null}>
          <Entrance />
        </Suspense>
      );
    case "signed-in":
      // The key resets all state of the view when the account changes.
      return (
        <WorkspaceContext.Provider key={current.workspace.user.id} value={current.workspace}>
          <Shell />
        </WorkspaceContext.Provider>
      );
  }
}
