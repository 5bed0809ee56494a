// A request of a dialog, with its progress and its error.

import { useSignal } from "@preact/signals";
import { useEffect, useRef, useState } from "preact/hooks";

import type { ErrorCode, ErrorReason } from "../generated/api.ts";
import { causeOf } from "../core/protocol/error-cause.ts";
import { RequestFailed } from "../core/protocol/history.ts";
import { RequestCancelled } from "../core/sync/requests.ts";
import { announce } from "./announcer.tsx";
import { reasonOf } from "./attempt.ts";

/**
 * `texts`: replace the general message of an error, by its reason or code, to name what the dialog expects.
 * A function receives the server's message, which is in English.
 */
export function useRequest(texts: Partial<Record<ErrorCode | ErrorReason, string | ((message: string) => string)>> = {}) {
  const busy = useSignal(false);
  const failure = useSignal<string | undefined>(undefined);
  const is_open = useRef(true);
  // Rendering again resets a checkbox, radio button or list that shows a choice which was not saved.
  const [, setFailures] = useState(0);
  useEffect(() => {
    is_open.current = true;
    return () => {
      is_open.current = false;
    };
  }, []);

  /** Ignored while another request runs. `then` is skipped if the dialog was closed meanwhile. */
  const send = async <Result>(
    request: () => Promise<Result>,
    then: (result: Result) => void = () => {},
  ) => {
    if (busy.value) return;
    busy.value = true;
    failure.value = undefined;
    try {
      const result = await request();
      if (is_open.current) then(result);
    } catch (error) {
      setFailures((count) => count + 1);
      if (error instanceof RequestCancelled) return;
      const isGeneral = error instanceof RequestFailed && causeOf(error) !== "commonPassword";
      const text = isGeneral ? (texts[error.reason] ?? texts[error.code]) : undefined;
      refuse(typeof text === "function" ? text((error as Error).message) : (text ?? reasonOf(error)));
    } finally {
      busy.value = false;
    }
  };

  /** Also for what the dialog itself refuses. */
  const refuse = (reason: string) => {
    failure.value = reason;
    announce(reason);
  };

  return { busy, failure, send, refuse };
}

/** Sends `request` when the component appears, and again on `reload`. `found` is the latest answer. */
export function useLoaded<Answer>(request: () => Promise<Answer>, texts?: Partial<Record<ErrorCode, string>>) {
  const found = useSignal<Answer | undefined>(undefined);
  const { busy, failure, send } = useRequest(texts);
  const reload = () =>
    void send(request, (answer) => {
      found.value = answer;
    });
  useEffect(reload, []);
  return { found, busy, failure, reload };
}
