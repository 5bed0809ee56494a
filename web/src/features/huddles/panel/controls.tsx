// The buttons of a call, in the panel and in the expanded view.

import { signal } from "@preact/signals";

import { allWords } from "../../../core/i18n/on-demand/words.ts";
import { announce } from "../../../ui/announcer.tsx";
import { IconButton } from "../../../ui/buttons.tsx";
import { SettingsIcon } from "../../../ui/on-demand-icons.ts";
import { canShareScreen, leave, ownMedia, setCamera, setMuted, setScreen } from "../call/call.ts";
import {
  CameraOffIcon,
  CameraOnIcon,
  HangUpIcon,
  MicrophoneIcon,
  MicrophoneOffIcon,
  ScreenIcon,
} from "./icons.ts";
import { panelWords } from "./texts/words.ts";

export const showsDevices = signal(false);

export function toggleMute(): void {
  const { isMuted } = ownMedia.peek();
  const { events } = panelWords.peek();
  setMuted(!isMuted);
  announce(isMuted ? events.unmuted : events.muted);
}

/** `testid`: the prefix of the buttons' test ids. */
export function Controls({ testid }: { testid: string }) {
  const { controls: text, events } = panelWords.value;
  const { isMuted, camera, screen } = ownMedia.value;
  const muteLabel = isMuted ? text.unmute : text.mute;
  return (
    <div class="huddle-controls">
      <IconButton
        class="huddle-mute"
        label={muteLabel}
        title={`${muteLabel} (${allWords.value.help.keys.mute})`}
        aria-keyshortcuts="Control+Shift+Space Meta+Shift+Space"
        testid={`${testid}-mute`}
        data-active={isMuted}
        onClick={toggleMute}
      >
        {isMuted ? <MicrophoneOffIcon /> : <MicrophoneIcon />}
      </IconButton>
      <IconButton
        label={camera ? text.cameraOff : text.cameraOn}
        testid={`${testid}-camera`}
        data-active={camera !== undefined}
        onClick={() => setCamera(camera === undefined)}
      >
        {camera ? <CameraOnIcon /> : <CameraOffIcon />}
      </IconButton>
      {canShareScreen && (
        <IconButton
          class="huddle-secondary"
          label={screen ? text.stopSharing : text.share}
          testid={`${testid}-screen`}
          data-active={screen !== undefined}
          onClick={() => setScreen(screen === undefined)}
        >
          <ScreenIcon />
        </IconButton>
      )}
      <IconButton
        class="huddle-secondary"
        label={text.devices}
        testid={`${testid}-devices`}
        onClick={() => {
          showsDevices.value = true;
        }}
      >
        <SettingsIcon />
      </IconButton>
      <IconButton
        class="huddle-leave"
        label={text.leave}
        testid={`${testid}-leave`}
        onClick={() => {
          leave();
          announce(events.youLeft);
        }}
      >
        <HangUpIcon />
      </IconButton>
    </div>
  );
}
