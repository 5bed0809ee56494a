// The team setting for huddles, and the test of the TURN server. Admins and owners change it.

import { useSignal } from "@preact/signals";
import { useId } from "preact/hooks";

import { get } from "../../../core/http/api.ts";
import { allWords } from "../../../core/i18n/on-demand/words.ts";
import { changeTeam } from "../../../core/store/team.ts";
import type { HuddleMode, IceServersAnswer } from "../../../generated/api.ts";
import { announce } from "../../../ui/announcer.tsx";
import { Confirm } from "../../../ui/confirm.tsx";
import { Failure } from "../../../ui/failure.tsx";
import { tell } from "../../../ui/toast.tsx";
import { useLoaded, useRequest } from "../../../ui/use-request.ts";
import { type TurnResult, testServer } from "./relay-test.ts";
import { huddleAdminWords } from "./texts/words.ts";
import "./setting.css";

export { loadWords } from "./texts/words.ts";

const MODES: readonly HuddleMode[] = ["on", "relay_only", "off"];

/** One entry for each URL. */
async function loadServers() {
  const { ice_servers } = await get<IceServersAnswer>("api/v1/huddles/ice-servers");
  return ice_servers.flatMap((server) => server.urls.map((url) => ({ ...server, urls: url })));
}

const hasTurn = (servers: readonly { urls: string }[]) => servers.some(({ urls }) => /^turns?:/i.test(urls));

export function HuddleSetting({ mode }: { mode: HuddleMode }) {
  const text = huddleAdminWords.value;
  const id = useId();
  const { found: servers } = useLoaded(loadServers);
  const { failure, send } = useRequest();
  const isAsking = useSignal(false);
  const save = async (huddles: HuddleMode) => {
    await changeTeam({ huddles });
    tell(allWords.value.people.account.saved);
  };
  const choose = (chosen: HuddleMode) =>
    send(async () => {
      if (chosen === "relay_only") servers.value = await loadServers();
      if (chosen === "relay_only" && !hasTurn(servers.value ?? [])) isAsking.value = true;
      else await save(chosen);
    });
  return (
    <div class="dialog-part huddle-setting">
      <fieldset class="choices" data-testid="huddle-mode" aria-describedby={`${id}-hint`}>
        <legend>{text.title}</legend>
        {MODES.map((one) => (
          <label key={one}>
            <input
              type="radio"
              name={id}
              value={one}
              checked={mode === one}
              onClick={(event) => {
                // The choice changes only once the server has accepted it.
                event.preventDefault();
                if (one !== mode) void choose(one);
              }}
            />
            {text.modes[one]}
          </label>
        ))}
      </fieldset>
      <p id={`${id}-hint`} class="hint">
        {text.hint}
      </p>
      {mode === "relay_only" && servers.value !== undefined && !hasTurn(servers.value) && (
        <p class="hint hint-error" data-testid="huddle-no-relay">
          {text.noRelay}
        </p>
      )}
      <Failure of={failure} />
      <TurnTest />
      {isAsking.value && (
        <Confirm
          title={text.confirmTitle}
          action={text.confirm}
          run={() => void send(() => save("relay_only"))}
          close={() => {
            isAsking.value = false;
          }}
        >
          <p>{text.noRelay}</p>
        </Confirm>
      )}
    </div>
  );
}

function TurnTest() {
  const text = huddleAdminWords.value;
  const { busy, failure, send, refuse } = useRequest();
  const results = useSignal<readonly { urls: string; result: TurnResult }[]>([]);
  const test = async () => {
    results.value = [];
    if (typeof RTCPeerConnection === "undefined") return refuse(text.noWebRtc);
    const servers = await loadServers();
    results.value = await Promise.all(
      servers.map(async (server) => ({ urls: server.urls, result: await testServer(server) })),
    );
    const lines = results.value.map(({ urls, result }) => `${urls}: ${text.results[result]}`);
    if (hasTurn(servers)) announce(lines.join(" "));
    else refuse(text.notConfigured);
  };
  return (
    <>
      <button
        type="button"
        class="button button-small"
        data-testid="turn-test"
        aria-disabled={busy.value}
        onClick={() => void send(test)}
      >
        {busy.value ? text.testing : text.test}
      </button>
      {results.value.length > 0 && (
        <ul>
          {results.value.map(({ urls, result }) => (
            <li key={urls} data-testid="turn-result" data-result={result}>
              <code>{urls}</code>
              <p class={result === "works" || result === "stunWorks" ? "hint" : "hint hint-error"}>
                {text.results[result]}
              </p>
            </li>
          ))}
        </ul>
      )}
      <Failure of={failure} />
    </>
  );
}
