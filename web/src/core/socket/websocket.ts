// The transport over the browser's WebSocket.

import type { OpenTransport } from "./transport.ts";

const SUBPROTOCOL = "chatterbox.v1.json";

/** The code for a socket that ended without a close frame. */
const CLOSED_ABNORMALLY = 1006;

export function webSocketTransport(address: string): OpenTransport {
  return (events) => {
    const socket = new WebSocket(address, SUBPROTOCOL);
    let is_closed = false;
    const end = (code: number, reason: string) => {
      if (is_closed) return;
      is_closed = true;
      events.closed(code, reason);
    };
    socket.onmessage = (message) => {
      if (!is_closed && typeof message.data === "string") events.received(message.data);
    };
    socket.onclose = (close) => end(close.code || CLOSED_ABNORMALLY, close.reason);
    return {
      send: (text) => {
        if (socket.readyState === WebSocket.OPEN) socket.send(text);
      },
      close: (code, reason) => {
        socket.close(code, reason);
        // With an unreachable peer the closing handshake takes a minute: report the end at once.
        end(code, reason);
      },
    };
  };
}
