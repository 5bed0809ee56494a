// An HTTP proxy for a gateway's outgoing requests. All its tunnels lead to one server on loopback.

import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { pipeline } from "node:stream";
import { createServer as createTlsServer } from "node:tls";

/** @type {(client: import("node:stream").Duplex, port: number) => void} */
function forward(client, port) {
  pipeline(client, connect(port, "127.0.0.1"), client, () => {});
}

/** @type {(server: import("node:net").Server) => Promise<number>} */
async function listen(server) {
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return server.address().port;
}

export class ForwardProxy {
  /** The requests to the proxy so far, of any method. @type {import("node:http").IncomingMessage[]} */
  requests = [];
  /** The port of the proxy. */
  port = 0;
  /** The port that the tunnels lead to. It terminates TLS for the target, and also works without the proxy. */
  tlsPort = 0;

  /**
   * Runs until the process ends.
   * @param {string} target the URL of a plain HTTP server
   * @param {{cert: string, key: string}} certificate
   */
  static async start(target, certificate) {
    const proxy = new ForwardProxy();
    const targetPort = Number(new URL(target).port);
    proxy.tlsPort = await listen(createTlsServer(certificate, (client) => forward(client, targetPort)));
    const server = createServer((request, response) => {
      proxy.requests.push(request);
      response.writeHead(405).end();
    });
    server.on("connect", (request, client) => {
      proxy.requests.push(request);
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      forward(client, proxy.tlsPort);
    });
    proxy.port = await listen(server);
    return proxy;
  }
}
