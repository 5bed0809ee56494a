// A proxy in front of a gateway, as companies and home servers have one.

import { createServer, request } from "node:http";
import { connect } from "node:net";

/**
 * `folder`: where the chat is on the host. It is removed from the paths of requests, as nginx does
 * with `location /chat/ { proxy_pass http://gateway/; }`. Other paths have a site of their own.
 *
 * `intercept(request, response)` returns true for a request that it answers itself.
 *
 * While `asks` is set, the proxy sends people to a login page on another origin.
 *
 * `port` is that of the gateway, and may be changed. While `drops(request)` is set, it is asked once the
 * gateway has answered; if it resolves to true, the client gets the status 502 instead.
 */
export async function startProxy(cluster, { folder = "/", intercept } = {}) {
  const proxy = { asks: false, sockets: [], port: cluster?.port };
  const login = createServer((_, answer) => {
    answer.writeHead(200, { "content-type": "text/html" }).end("<h1>Company login</h1>");
  });
  const gateway = () => ({ host: "localhost", port: proxy.port });
  const strip = (path) => (path.startsWith(folder) ? `/${path.slice(folder.length)}` : undefined);
  const server = createServer((incoming, answer) => {
    if (proxy.asks) {
      answer.writeHead(302, { location: `http://localhost:${login.address().port}/` }).end();
      return;
    }
    if (intercept?.(incoming, answer)) return;
    const { method, headers } = incoming;
    const path = strip(incoming.url);
    if (path === undefined) {
      answer.writeHead(404, { "content-type": "text/html" }).end("<h1>Another site</h1>");
      return;
    }
    const forwarded = request({ ...gateway(), method, path, headers }, async (found) => {
      if (await proxy.drops?.(incoming)) {
        answer.writeHead(502).end();
        found.destroy();
        return;
      }
      answer.writeHead(found.statusCode, found.headers);
      found.pipe(answer);
    });
    forwarded.on("error", () => answer.destroy());
    incoming.pipe(forwarded);
  });
  server.on("upgrade", (incoming, socket) => {
    const path = strip(incoming.url);
    if (proxy.asks || path === undefined) {
      socket.destroy();
      return;
    }
    const { rawHeaders: raw } = incoming;
    const lines = raw.flatMap((name, at) => (at % 2 === 0 ? [`${name}: ${raw[at + 1]}`] : []));
    proxy.sockets.push(socket);
    const forwarded = connect(gateway(), () =>
      forwarded.write([`GET ${path} HTTP/1.1`, ...lines, "", ""].join("\r\n")),
    );
    for (const end of [socket, forwarded]) end.on("error", () => {});
    socket.pipe(forwarded).pipe(socket);
  });
  for (const one of [login, server]) {
    await new Promise((resolve) => one.listen(0, "localhost", resolve));
    // The process ends even if a failure skips `stop`.
    one.unref();
  }
  proxy.url = `http://localhost:${server.address().port}${folder}`;
  proxy.stop = () => {
    for (const one of [login, server]) {
      one.close();
      one.closeAllConnections();
    }
  };
  return proxy;
}
