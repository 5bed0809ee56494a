// Stops, crashes and adds the processes of a cluster at moments that the test chooses.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import path from "node:path";

import { soon } from "./checks.mjs";

/** @typedef {import("../../../../support/cluster.mjs").Cluster} Cluster */

/** The child of a paused supervisor stays a zombie. @param {number} pid */
function waitForExit(pid) {
  return soon(async () => {
    const status = await readFile(`/proc/${pid}/status`, "utf8").catch(() => undefined);
    assert.ok(status === undefined || /^State:\s+Z/m.test(status), `process ${pid} is still running`);
  });
}

/** Stops all processes gracefully, and starts them with the current `cluster.env`. @param {Cluster} cluster */
export async function restart(cluster) {
  await cluster.ctl("down");
  await cluster.ctl("up");
}

/** Kills all processes and starts them again. @param {Cluster} cluster */
export async function crash(cluster) {
  await halt(cluster, ["gateway-1", ...cluster.replicas, "membership"]);
  // The supervisor handles this signal as soon as it resumes, and so restarts nothing.
  const { supervisor } = await cluster.state();
  process.kill(supervisor, "SIGTERM");
  cluster.resumeRestarts();
  await waitForExit(supervisor);
  await cluster.ctl("up");
}

/**
 * Ends processes and keeps them down until `revive`.
 * @type {(cluster: Cluster, names: string[], signal?: NodeJS.Signals) => Promise<void>}
 */
export async function halt(cluster, names, signal = "SIGKILL") {
  await cluster.pauseRestarts();
  const { processes } = await cluster.state();
  const pids = names.map((name) => processes.find((one) => one.name === name).pid);
  for (const pid of pids) process.kill(pid, signal);
  for (const pid of pids) await waitForExit(pid);
}

/** Lets the supervisor restart what `halt` has ended, and waits until each gateway is ready. @param {Cluster} cluster */
export async function revive(cluster) {
  cluster.resumeRestarts();
  for (const url of cluster.urls)
    await soon(async () => {
      const response = await fetch(`${url}/health/ready`);
      assert.equal(response.status, 200, await response.text());
    });
}

/**
 * Starts a gateway outside the supervisor, which competes for the lease on jobs. Returns a function that kills it.
 * @type {(cluster: Cluster) => Promise<() => Promise<void>>}
 */
export async function addGateway(cluster) {
  const gateway = spawn(cluster.program, ["gateway"], {
    env: {
      ...process.env,
      ...cluster.env,
      CHATTERBOX_GATEWAY_LISTEN: `127.0.0.1:${cluster.port + 18}`,
      CHATTERBOX_GATEWAY_MEMBERSHIP: `http://${(await cluster.state()).membership}`,
      CHATTERBOX_GATEWAY_TLS: path.join(cluster.data, "tls", "gateway"),
    },
    stdio: "ignore",
  });
  const ended = once(gateway, "exit");
  return async () => {
    gateway.kill("SIGKILL");
    await ended;
  };
}
