// What a message says: the blocks of a bot if it has any, otherwise its text.

import { Suspense } from "preact/compat";
import { useRef } from "preact/hooks";

import type { Origin } from "./actions.ts";
import type { Block } from "../../generated/api.ts";
import { onDemand } from "../../ui/on-demand.ts";
import { Body } from "../message-body/message-body.tsx";

const Blocks = onDemand(() => import("./blocks.tsx"), "Blocks");

interface ContentProps {
  body: string;
  blocks: readonly Block[] | undefined;
  origin: Origin;
}

export function Content({ body, blocks, origin }: ContentProps) {
  // A text that grows, such as a bot's streamed answer, must not collapse while it is being read.
  const isOpen = useRef(body).current !== body;
  const text = body === "" ? null : <Body text={body} isOpen={isOpen} />;
  if (!blocks?.length) return text;
  return (
    <Suspense fallback={text}>
      <Blocks blocks={blocks} origin={origin} isOpen={isOpen} fallback={text} />
    </Suspense>
  );
}
