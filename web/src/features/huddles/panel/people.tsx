// A tile for each participant: the camera or the avatar, the name, and signs of the person's state.

import type { ComponentType } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

import { Avatar } from "../../../ui/avatar.tsx";
import { GuestLabel } from "../../../ui/guest-label.tsx";
import { RetryIcon, WarningIcon } from "../../../ui/icons.tsx";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { type CallParticipant, ownMedia, participants } from "../call/call.ts";
import { MicrophoneOffIcon, PoorConnectionIcon, SpeakingIcon } from "./icons.ts";
import { panelWords } from "./texts/words.ts";

/** `testid`: that of each tile. */
export function People({ testid }: { testid: string }) {
  const { id, name } = useWorkspace().me.value;
  const me = { ...ownMedia.value, id, name, connection: "connected", hasPoorConnection: false } as const;
  const others = participants.value;
  return (
    <ul class="huddle-people" aria-label={panelWords.value.people} data-count={others.length + 1}>
      {others.map((person) => (
        <Tile key={person.peer} person={person} testid={testid} />
      ))}
      <Tile key="me" person={me} testid={testid} isOwn />
    </ul>
  );
}

interface TileProps {
  person: Omit<CallParticipant, "peer">;
  testid: string;
  isOwn?: boolean;
}

function Tile({ person, testid, isOwn = false }: TileProps) {
  const workspace = useWorkspace();
  const text = panelWords.value;
  const { id, name, connection, camera, isMuted, hasPoorConnection } = person;
  const isConnected = connection === "connected";
  const isSpeaking = person.isSpeaking && isConnected && !isMuted;
  return (
    <li
      class="huddle-tile"
      data-testid={testid}
      data-name={name}
      data-own={isOwn}
      data-connection={connection}
      data-muted={isMuted}
      data-speaking={isSpeaking}
      title={name}
    >
      {camera !== undefined && isConnected ? (
        <Video stream={camera} />
      ) : (
        <Avatar id={id} name={name} colour={workspace.colourOf(id)} />
      )}
      <span class="huddle-name" dir="auto">
        {isOwn ? text.you(name) : name}
      </span>
      <GuestLabel of={id} />
      <span class="huddle-signs">
        {!isConnected && (
          <Sign
            icon={connection === "failed" ? WarningIcon : RetryIcon}
            kind={connection}
            label={text.status[connection]}
          />
        )}
        {isConnected && hasPoorConnection && (
          <Sign icon={PoorConnectionIcon} kind="poor" label={text.signs.poor} />
        )}
        {isMuted && <Sign icon={MicrophoneOffIcon} kind="muted" label={text.signs.muted} />}
        {isSpeaking && <Sign icon={SpeakingIcon} kind="speaking" label={text.signs.speaking} />}
      </span>
    </li>
  );
}

function Sign({ icon: Icon, kind, label }: { icon: ComponentType; kind: string; label: string }) {
  return (
    <span role="img" aria-label={label} title={label} data-sign={kind}>
      <Icon />
    </span>
  );
}

/** Muted, because the engine plays the audio. */
export function Video({ stream }: { stream: MediaStream }) {
  const video = useRef<HTMLVideoElement>(null);
  useLayoutEffect(() => {
    if (video.current !== null) video.current.srcObject = stream;
  }, [stream]);
  return <video ref={video} autoplay muted playsInline />;
}
