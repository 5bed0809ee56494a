// Collects the uncaught errors of the page and its violations of the content security policy.
//
// WebKit's driver neither reports them nor runs a script before those of the page. So a proxy adds
// such a script to the page, and leaves the headers with the policy as they are.

import { startProxy } from "../../../support/servers/proxy.mjs";

const SCRIPT = "/watch.js";
const REPORT = "/watch";

/** Runs in the page. The reports go to the proxy, because a reload and signing out clear the page. */
function watchPage(address) {
  const report = (body) => navigator.sendBeacon(address, body);
  addEventListener("error", (event) => report(`error: ${event.message} at ${event.filename}`));
  addEventListener("unhandledrejection", (event) => report(`rejection: ${event.reason}`));
  addEventListener("securitypolicyviolation", (event) =>
    report(`violation: ${event.effectiveDirective} by ${event.blockedURI} at ${event.sourceFile}`),
  );
  // Browsers treat the scripts of a driver differently from those of a page, so the faults start here.
  window.plantFaults = () => {
    setTimeout(() => {
      document.createElement("p").setAttribute("style", "color: red");
      Promise.reject(new Error("planted"));
      throw new Error("planted");
    });
  };
}

/** Returns a proxy as `startProxy` does. Its `faults` lists what the pages behind it have reported. */
export async function startWatch(cluster) {
  const faults = [];
  const servePage = async (request, response) => {
    const page = await fetch(cluster.url + request.url);
    const html = (await page.text()).replace("<script", `<script src="${SCRIPT}"></script><script`);
    const headers = [...page.headers].filter(([name]) => !/^(content-(length|encoding)|etag)$/.test(name));
    response.writeHead(page.status, Object.fromEntries(headers)).end(html);
  };
  const serveScript = async (_, response) => {
    response.writeHead(200, { "content-type": "text/javascript" }).end(`(${watchPage})("${REPORT}");`);
  };
  const takeReport = async (request, response) => {
    faults.push(Buffer.concat(await request.toArray()).toString());
    response.writeHead(204).end();
  };
  const routes = { "/": servePage, [SCRIPT]: serveScript, [REPORT]: takeReport };
  const intercept = (request, response) => {
    const route = routes[new URL(request.url, cluster.url).pathname];
    route?.(request, response).catch(() => response.destroy());
    return route !== undefined;
  };
  return Object.assign(await startProxy(cluster, { intercept }), { faults });
}
