// The expanded view of a call: shared screens and large video tiles, over the whole window.

import { useEffect, useRef, useState } from "preact/hooks";

import { IconButton } from "../../../ui/buttons.tsx";
import { Dialog } from "../../../ui/dialog.tsx";
import { participants } from "../call/call.ts";
import { Controls } from "./controls.tsx";
import { PrivacyNote } from "./devices.tsx";
import { FullScreenIcon } from "./icons.ts";
import { People, Video } from "./people.tsx";
import { CallProblems } from "./problems.tsx";
import { StatusLine } from "./status-line.tsx";
import { panelWords } from "./texts/words.ts";
import "./stage.css";

export function Stage({ title, close }: { title: string; close(): void }) {
  // The user's own screen is left out, because it would show itself endlessly.
  const screens = participants.value.flatMap(({ peer, name, screen }) =>
    screen === undefined ? [] : [<SharedScreen key={peer} name={name} stream={screen} />],
  );
  return (
    <Dialog title={title} close={close}>
      <div class="huddle-stage" data-testid="huddle-stage" tabIndex={-1} data-autofocus>
        <StatusLine />
        <CallProblems />
        <div class="huddle-media">
          {screens.length > 0 && <div class="huddle-screens">{screens}</div>}
          <People testid="stage-person" />
        </div>
        <Controls testid="stage" />
        <PrivacyNote />
      </div>
    </Dialog>
  );
}

/** Safari on an iPhone shows only videos in full screen, through this method. */
type PhoneVideo = HTMLVideoElement & { webkitEnterFullscreen?(): void };

function SharedScreen({ name, stream }: { name: string; stream: MediaStream }) {
  const { controls, events } = panelWords.value;
  const figure = useRef<HTMLElement>(null);
  const [isFull, setFull] = useState(false);
  useEffect(() => {
    const update = () => setFull(document.fullscreenElement === figure.current);
    document.addEventListener("fullscreenchange", update);
    return () => document.removeEventListener("fullscreenchange", update);
  }, []);
  const toggle = () => {
    if (isFull) void document.exitFullscreen();
    else if (document.fullscreenEnabled) void figure.current?.requestFullscreen();
    else figure.current?.querySelector<PhoneVideo>("video")?.webkitEnterFullscreen?.();
  };
  return (
    <figure ref={figure} class="huddle-screen" data-testid="stage-shared-screen">
      <Video stream={stream} />
      <IconButton
        label={isFull ? controls.exitFullScreen : controls.fullScreen}
        testid="stage-full-screen"
        onClick={toggle}
      >
        <FullScreenIcon />
      </IconButton>
      <figcaption class="huddle-name">{events.sharing(name)}</figcaption>
    </figure>
  );
}
