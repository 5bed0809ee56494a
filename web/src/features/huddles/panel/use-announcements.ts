// Tells screen readers who joins, leaves or shares a screen, and when the state of the call changes.

import { untracked, useSignalEffect } from "@preact/signals";
import { useRef } from "preact/hooks";

import { announce } from "../../../ui/announcer.tsx";
import { type CallParticipant, participants, status } from "../call/call.ts";
import { changesOf, summaryOf } from "./summary.ts";
import { panelWords } from "./texts/words.ts";

export function useAnnouncements(): void {
  const last = useRef({ others: [] as readonly CallParticipant[], summary: "" });
  useSignalEffect(() => {
    const others = participants.value;
    const summary = summaryOf(status.value, others);
    const before = last.current;
    last.current = { others, summary };
    if (status.value.kind === "idle" || status.value.kind === "ended") return;
    const text = panelWords.peek();
    const sentences = changesOf(before.others, others, text.events);
    if (summary !== before.summary) sentences.push(text.status[summary]);
    // `announce` reads the signal that it writes.
    if (sentences.length > 0) untracked(() => announce(sentences.join(" ")));
  });
}
