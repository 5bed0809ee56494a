// A WebSocket client for thousands of connections in one process. It uses no streams and copies no complete frame.
// Only measured traffic uses it: with the package `ws`, the generator needs a quarter to a third more CPU time.

import net from "node:net";

/** A gateway's port on this machine, a session, and the client's own loopback address. @typedef {{port: number, token?: string, address?: string}} Route */

const [TEXT, CLOSE, PING, PONG] = [1, 8, 9, 10];
const sharedBuffer = Buffer.allocUnsafe(256 * 1024);

/**
 * Opens a TCP connection. `parse` returns how many bytes it has used, and gets the others again with the next
 * ones. It must not keep the buffer.
 * @type {(route: Route, parse: (bytes: Buffer, end: number) => number, closed: (reason: string) => void) => net.Socket}
 */
export function dial({ port, address }, parse, closed) {
  let rest;
  let reason = "closed";
  const callback = (length) => {
    const bytes = rest ? Buffer.concat([rest, sharedBuffer.subarray(0, length)]) : sharedBuffer;
    const end = rest ? bytes.length : length;
    const used = parse(bytes, end);
    rest = used < end ? Buffer.from(bytes.subarray(used, end)) : undefined;
  };
  const onread = { buffer: sharedBuffer, callback };
  return net
    .connect({ host: "127.0.0.1", port, localAddress: address, noDelay: true, onread })
    .on("error", (error) => {
      reason = error.code;
    })
    .on("close", () => closed(reason));
}

/** @type {(route: Route, line: string, headers: string[]) => string} */
export function requestHead({ port, token }, line, headers) {
  const session = token ? [`Cookie: chatterbox_session=${token}`, `Origin: http://127.0.0.1:${port}`] : [];
  return [`${line} HTTP/1.1`, `Host: 127.0.0.1:${port}`, ...session, ...headers, "\r\n"].join("\r\n");
}

/**
 * `received` gets each text frame decoded as Latin-1, so its length is its size. `closed` is not called after `close`.
 * @type {(route: Route, path: string, received: (text: string) => void, closed: (reason: string) => void) => {send(frame: object): void, close(): void}}
 */
export function openWebSocket(route, path, received, closed) {
  let isUpgraded = false;
  let isClosed = false;
  const close = () => {
    isClosed = true;
    socket.destroy();
  };
  const fail = (reason) => {
    if (isClosed) return;
    close();
    closed(reason);
  };
  // A mask of zeros leaves the payload as it is.
  const write = (opcode, payload) => {
    const size =
      payload.length < 126 ? [128 | payload.length] : [254, payload.length >> 8, payload.length & 255];
    socket.write(Buffer.concat([Buffer.from([128 | opcode, ...size, 0, 0, 0, 0]), payload]));
  };
  const parse = (bytes, end) => {
    let at = 0;
    if (!isUpgraded) {
      at = bytes.subarray(0, end).indexOf("\r\n\r\n") + 4;
      if (at < 4) return 0;
      const status = bytes.latin1Slice(9, 12);
      isUpgraded = status === "101";
      if (!isUpgraded) fail(status);
    }
    while (!isClosed && at + 2 <= end) {
      let size = bytes[at + 1];
      const from = at + (size < 126 ? 2 : size === 126 ? 4 : 10);
      if (from > end) break;
      if (size >= 126) size = size === 126 ? bytes.readUInt16BE(at + 2) : bytes.readUInt32BE(at + 6);
      if (from + size > end) break;
      const opcode = bytes[at] & 15;
      at = from + size;
      if (opcode === TEXT) received(bytes.latin1Slice(from, at));
      else if (opcode === PING) write(PONG, bytes.subarray(from, at));
      else if (opcode === CLOSE) fail(size >= 2 ? String(bytes.readUInt16BE(from)) : "closed");
    }
    return at;
  };
  const socket = dial(route, parse, fail);
  socket.write(
    requestHead(route, `GET ${path}`, [
      "Connection: Upgrade",
      "Upgrade: websocket",
      "Sec-WebSocket-Version: 13",
      "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
      "Sec-WebSocket-Protocol: chatterbox.v1.json",
    ]),
  );
  return { send: (frame) => write(TEXT, Buffer.from(JSON.stringify(frame))), close };
}
