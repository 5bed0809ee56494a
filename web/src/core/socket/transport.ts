// The part of a WebSocket that the connection uses; tests replace it.

export interface TransportEvents {
  received(text: string): void;
  /** Called exactly once, even if the socket never opened. No other event follows. */
  closed(code: number, reason: string): void;
}

export interface Transport {
  send(text: string): void;
  close(code: number, reason: string): void;
}

export type OpenTransport = (events: TransportEvents) => Transport;
