// Moves the text and the files of a message field to a scheduled message, and back by "Undo".
//
// Both stay in the field until the server has confirmed the request, so a failure or a reload loses
// nothing.

import type { Signal } from "@preact/signals";

import type { Draft } from "../../core/store/drafts.ts";
import type { Attachment } from "../../core/uploads/attachments.ts";
import * as requests from "../later/http.ts";
import { laterWords } from "../later/texts/words.ts";
import { isNoLongerScheduled, isUndecided } from "../later/problem.ts";
import { type Attempt, Scheduling } from "../later/scheduling.ts";
import { laterOf } from "../later/store.ts";
import { newCid } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { ask } from "../../ui/field-question.ts";
import { tell } from "../../ui/toast.tsx";
import { fullTime } from "../time/time-names.ts";
import { errorText } from "../later/requests.ts";

export interface Contents {
  workspace: Workspace;
  place: string;
  draft: Draft;
  /** The tick below the field of a thread. */
  alsoInRoom?: Signal<boolean> | undefined;
}

export function filesOf({ workspace, place }: Contents): Attachment[] {
  return workspace.attachments.value.filter((one) => one.place === place);
}

export function isEmpty(contents: Contents): boolean {
  return contents.draft.text.value.trim() === "" && filesOf(contents).length === 0;
}

export function schedulingOf({ workspace, place }: Contents): Scheduling {
  return new Scheduling({ place, storage: workspace.storage, requests, newCid });
}

/** The list and the answer to a slow request may both report the same message. */
let lastConfirmed: string | undefined;

/** Takes what was scheduled out of the field, and offers "Undo". */
export function confirmScheduled(contents: Contents, attempt: Attempt, atMs: number): void {
  if (attempt.cid === lastConfirmed) return;
  lastConfirmed = attempt.cid;
  const { workspace, place, draft, alsoInRoom } = contents;
  const text = laterWords.value;
  const files = filesOf(contents).filter(({ id = "" }) => attempt.files.includes(id));
  // Not `remove`, which would delete the uploads on the server.
  workspace.files.forget(files);
  if (draft.text.value === attempt.typed) {
    draft.reset();
    draft.sent();
    if (alsoInRoom) alsoInRoom.value = false;
  }

  /** An earlier "Undo" had no answer, so it may be what has deleted the message. */
  let mayBeUndone = false;
  const offer = (line: string) =>
    ask(draft, { text: line, choices: [{ label: text.undo, run: () => void undo() }] });
  const restore = () => {
    draft.write([attempt.typed, draft.text.value].filter((part) => part !== "").join("\n"));
    if (alsoInRoom && attempt.alsoInRoom) alsoInRoom.value = true;
    // The server deletes the uploads with their message.
    for (const { file, content, original } of files) workspace.files.add(place, file, content, original);
  };
  const undo = async () => {
    try {
      await requests.deleteScheduled(attempt.cid);
      restore();
      tell(text.undone);
    } catch (error) {
      if (isNoLongerScheduled(error)) {
        if (mayBeUndone) restore();
        ask(draft, { text: errorText(error) });
      } else {
        mayBeUndone ||= isUndecided(error);
        offer(`${text.scheduled(fullTime(atMs))} ${errorText(error)}`);
      }
    }
    void laterOf(workspace).reload();
  };
  offer(text.scheduled(fullTime(atMs)));
}
