// The close code decides whether the client reconnects (docs/protocol.md, section 3).

export const CLOSE_IDLE = 4400;
/** The gateway is running, but cannot serve the client now, for example without a quorum. */
export const CLOSE_BEHIND = 4409;
export const CLOSE_GOING_AWAY = 1000;
/** The browser's own code for a connection that ended without a close frame, or never opened. */
export const CLOSE_ABNORMAL = 1006;
export const CLOSE_BAD_REQUEST = 4500;
export const CLOSE_UNAUTHENTICATED = 4501;

/** All other codes come from the network or are temporary: reconnect. */
export function isFinal(code: number): boolean {
  return code >= 4500 && code <= 4999;
}
