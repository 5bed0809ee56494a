// The manual's commands for a cluster of servers, and checks of the result.

import assert from "node:assert/strict";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import tls from "node:tls";

import { Client } from "../../support/client.mjs";
import { invitationIn } from "../../support/cluster.mjs";
import { eventually } from "../../support/waiting.mjs";
import { DOMAIN, URL } from "./lab.mjs";

/** @typedef {import("./host.mjs").Host} Host */
/** @typedef {import("./lab.mjs").Lab} Lab */

/** Voters move one at a time, about 10 s apart. */
const SETTLE_MS = 150_000;

/** The join command in the output of `up` or `server token`. @param {string} output */
export function joinCommandIn(output) {
  return /chatterbox join \S+ \S+/.exec(output)?.[0] ?? assert.fail(`no join command in:\n${output}`);
}

/** Creates a token on `host`, and returns the command that joins with it. @param {Host} host */
export const joinCommand = async (host) => joinCommandIn(await host.run("chatterbox server token"));

/**
 * Installs the package on three hosts, and makes them one cluster with HTTPS and open sign-up.
 * @type {(lab: Lab, options?: Parameters<Lab["addHost"]>[1]) => Promise<Host[]>}
 */
export async function startServers(lab, options) {
  const hosts = [await lab.addHost("chat-1", options)];
  await lab.publish(hosts);
  const printed = await hosts[0].run(`chatterbox up --domain ${DOMAIN} ${lab.acme}`);
  const owner = await clientOf(lab).signUp("Owner", invitationIn(printed));
  await owner.ok("PATCH", "/settings", { sign_up: "open" });
  const join = joinCommandIn(printed);
  for (const name of ["chat-2", "chat-3"]) {
    hosts.push(await lab.addHost(name, options));
    await hosts.at(-1).run(join);
    await lab.publish(hosts);
  }
  await settled(hosts);
  return hosts;
}

/**
 * Waits until `status --strict` succeeds on each host, and shows these servers and no others. The three voters
 * must be spread over them, and one of them must run the membership service.
 * @param {Host[]} hosts
 */
export async function settled(hosts) {
  const expected = hosts.map(({ name }) => `${name} up`).sort();
  for (const host of hosts)
    await eventually(async () => {
      await sleep(500);
      const report = await host.run("chatterbox status --json --strict");
      const { servers } = JSON.parse(report);
      assert.deepEqual(servers.map(({ name, state }) => `${name} ${state}`).sort(), expected, report);
      assert.equal(servers.flatMap(({ voters }) => voters).length, 3, report);
      if (hosts.length >= 3)
        assert.ok(
          servers.every(({ voters }) => voters.length <= 1),
          report,
        );
      assert.equal(servers.filter(({ membership }) => membership).length, 1, report);
    }, SETTLE_MS);
}

/** A client of `URL` that trusts the lab's CA, and uses the given host or else DNS. @type {(lab: Lab, host?: Host) => Client} */
export function clientOf(lab, host) {
  const connection = host
    ? lab.connectionTo(host)
    : { ca: lab.ca.root, autoSelectFamily: true, agent: false };
  return new Client(URL, { retries: true, connection });
}

/**
 * The certificate that a port presents. Fails if the options do not allow it.
 * @type {(host: Host, port: number, options: tls.ConnectionOptions) => Promise<import("node:crypto").X509Certificate>}
 */
export async function certificateAt(host, port, options) {
  const socket = tls.connect({ host: host.address, port, ...options });
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(10_000) });
    return socket.getPeerX509Certificate();
  } finally {
    socket.on("error", () => {}).destroy();
  }
}

/** The HTTPS certificate of a host. Fails unless it is valid now. @type {(lab: Lab, host: Host) => ReturnType<certificateAt>} */
export const httpsCertificate = (lab, host) =>
  certificateAt(host, 443, { servername: DOMAIN, ca: lab.ca.root });

/** Runs a command that must exit with 1, and returns its output. @type {(host: Host, command: string) => Promise<string>} */
export async function errorOf(host, command) {
  const { status, output } = await host.attempt(`timeout 300 ${command}`);
  assert.equal(status, 1, `${host.name}: ${command}\n${output}`);
  assert.match(output, /^error: /m);
  return output.slice(output.search(/^error: /m));
}
