// How a gateway reaches an integration: by a name inside `outgoing_networks`, or through `outgoing_proxy`.
// Each test has other settings, and so its own cluster.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";

import { newSecret } from "../../../support/credentials.mjs";
import { serverCertificate } from "../../../support/servers/certificate.mjs";
import { ForwardProxy } from "../../../support/servers/forward-proxy.mjs";
import { Program } from "../../../support/servers/program.mjs";
import { assertIncludes, assertLacks, expectStatus } from "../src/checks.mjs";
import { run } from "./src/commands.mjs";
import { Scene } from "./src/scene.mjs";

/** Only the proxy knows this name. */
const OUTSIDE = "program.invalid";
const SECRET = newSecret();

/** Starts an integration with and without TLS, a proxy that leads to it, and a cluster. */
async function start(t, { proxyHost, networks }) {
  const certificate = serverCertificate([OUTSIDE, "localhost"]);
  const folder = await mkdtemp(path.join(tmpdir(), "chatterbox-certificate-"));
  await writeFile(path.join(folder, "cert.pem"), certificate.cert);
  const program = await Program.start(SECRET, { manual: true });
  t.after(() => {
    program.stop();
    return rm(folder, { recursive: true });
  });
  const proxy = await ForwardProxy.start(program.url, certificate);
  const env = {
    CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: networks,
    CHATTERBOX_GATEWAY_OUTGOING_PROXY: `http://ann:hunter%402@${proxyHost}:${proxy.port}`,
    SSL_CERT_FILE: path.join(folder, "cert.pem"),
    RUST_LOG: "info",
    // The C library then asks no DNS server.
    RES_OPTIONS: "attempts:0",
  };
  const urls = {
    plain: program.url.replace("127.0.0.1", "localhost"),
    tls: `https://localhost:${proxy.tlsPort}/`,
  };
  return { scene: await Scene.alone(t, { mail: false, env }), program, proxy, urls };
}

const register = ({ owner }, status, command, url) =>
  expectStatus(owner, status, "POST /outgoing-hooks", { name: command, command, url, secret: SECRET });

/** Registers and runs a command, and responds as the integration. */
async function expectResponse(scene, program, command, url) {
  await register(scene, 201, command, url);
  const running = run(scene, scene.owner, `/${command}`);
  const request = await program.held.take(`a request for /${command}`);
  assert.equal(request.headers["proxy-authorization"], undefined);
  request.respond(200, {}, "here");
  assert.equal((await running).text, "here", command);
}

test("reaches names inside the networks without the proxy", async (t) => {
  const { scene, program, proxy, urls } = await start(t, { proxyHost: "127.0.0.1", networks: "127.0.0.1" });
  await expectResponse(scene, program, "plain", urls.plain);
  await expectResponse(scene, program, "tls", urls.tls);
  assert.equal(proxy.requests.length, 0);
});

test("rejects names of other private addresses despite a proxy", async (t) => {
  const { scene, program, proxy, urls } = await start(t, { proxyHost: "127.0.0.1", networks: "127.0.0.2" });
  await register(scene, 400, "plain", urls.plain);
  for (const [command, url] of [
    ["private", urls.tls],
    ["unknown", `http://${OUTSIDE}/`],
  ]) {
    await register(scene, 201, command, url);
    assert.equal((await run(scene, scene.owner, `/${command}`)).failure, "unreachable", url);
  }
  assert.deepEqual([proxy.requests.length, program.held.items.length], [0, 0]);
});

test("tunnels through the proxy and hides its password", async (t) => {
  // The proxy is outside these networks.
  const { scene, program, proxy } = await start(t, { proxyHost: "localhost", networks: "127.0.0.2" });
  const url = `https://${OUTSIDE}/`;
  await expectResponse(scene, program, "outside", url);
  const tunnel = proxy.requests.shift();
  assert.deepEqual([tunnel.method, tunnel.url], ["CONNECT", `${OUTSIDE}:443`]);
  assert.equal(tunnel.headers["proxy-authorization"], `Basic ${btoa("ann:hunter@2")}`);

  await scene.addHook({ name: "Listener", room: scene.room.id, url, secret: SECRET });
  await scene.post("through");
  const request = await program.held.take("a request of the webhook");
  request.respond();
  assert.equal(request.content.text, "through");
  assert.notEqual(proxy.requests.length, 0);

  const logs = scene
    .logNames()
    .map((name) => scene.log(name))
    .join("");
  assertIncludes(logs, "outgoing_proxy=(hidden)");
  assertLacks(logs, "hunter");
});
