// The dialog that adds a pasted list of people to a room. It loads when it is shown, and needs a `Suspense`.

import { onDemand } from "../../ui/on-demand.ts";

export const PasteIntoRoom = onDemand(
  () => import("./room-dialog.tsx").then((file) => file.loadWords().then(() => file)),
  "RoomDialog",
  { preloaded: false },
);
