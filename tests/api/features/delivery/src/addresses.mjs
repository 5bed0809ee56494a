// URLs that a gateway cannot or must not reach. The test owns their ports, so no request goes anywhere else.

import { once } from "node:events";
import { connect, createServer } from "node:net";

/** @typedef {import("node:test").TestContext} TestContext */

/** @type {(t: TestContext, host: string) => Promise<number>} */
async function listen(t, host) {
  const server = createServer().listen(0, host);
  await once(server, "listening");
  t.after(() => server.close());
  return server.address().port;
}

/** `outgoing_networks` allows only 127.0.0.1. @type {(t: TestContext) => Promise<string[]>} */
export async function forbiddenUrls(t) {
  const allowed = `127.0.0.1:${await listen(t, "127.0.0.1")}`;
  const internal = `127.0.0.2:${await listen(t, "127.0.0.2")}`;
  return [`https://${internal}/`, `http://${internal}/`, `ftp://${allowed}/`, "x"];
}

/** The port belongs to the client end of a connection, and so refuses others. @type {(t: TestContext) => Promise<string>} */
export async function refusingUrl(t) {
  const socket = connect({
    host: "127.0.0.1",
    port: await listen(t, "127.0.0.1"),
    localAddress: "127.0.0.1",
  });
  await once(socket, "connect");
  t.after(() => socket.destroy());
  return `http://127.0.0.1:${socket.localPort}`;
}
