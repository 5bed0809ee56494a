// The trace context of a message (W3C `traceparent`), derived from its `cid`. So all attempts to
// send a message belong to one trace, and the id of the trace can be computed from the message.

import type { Cid } from "../protocol/event.ts";

/** `ppm`: how many of a million messages are sampled. The random end of the `cid` selects them. */
export function traceparent(cid: Cid, ppm: number): string {
  const trace = cid.replaceAll("-", "");
  const random = parseInt(trace.slice(-8), 16) / 0x1_0000_0000;
  return `00-${trace}-${trace.slice(16)}-0${random * 1e6 < ppm ? 1 : 0}`;
}
