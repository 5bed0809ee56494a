// Measures the memory, file descriptors and disk use of a run. Linux only.

import { readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import path from "node:path";

/** @typedef {Record<string, number>} Sample */

const MIB = 2 ** 20;
/** What a message may add to the databases. */
const MESSAGE_BYTES = 1024;

/** The processes that faults do not stop while resources are measured. */
export const SPARED = ["replica1", "gateway1", "membership"];
export const LONG_LIVED = [...SPARED, "archiver"];

/** The series that must level off, each with the growth that is too small to count. @type {Sample} */
export const NOISE = {
  ...Object.fromEntries(
    LONG_LIVED.flatMap((name) => [
      [`${name} memory MiB`, 2],
      [`${name} sockets`, 3],
      [`${name} other descriptors`, 2],
    ]),
  ),
  "databases less new messages MiB": 2,
  "log MiB": 2,
  "uploads MiB": 4,
  "other files MiB": 8,
  "archived log and uploads MiB": 4,
  "base backups": 0.5,
};

/** Files and processes disappear while they are read. @type {<T>(read: () => T) => T | undefined} */
function unlessGone(read) {
  try {
    return read();
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes(error.code)) return undefined;
    throw error;
  }
}

/** @type {(folder: string) => {name: string, bytes: number}[]} */
export function filesIn(folder, prefix = "") {
  return (unlessGone(() => readdirSync(folder)) ?? []).flatMap((entry) => {
    const [file, name] = [path.join(folder, entry), `${prefix}/${entry}`];
    const stat = unlessGone(() => statSync(file));
    return stat?.isDirectory() ? filesIn(file, name) : [{ name, bytes: 512 * (stat?.blocks ?? 0) }];
  });
}

/** The ids of a process's children, by the names of their log files. @type {(parent: number) => Record<string, number>} */
export function childrenOf(parent) {
  const children = {};
  for (const pid of readdirSync("/proc").filter(Number))
    unlessGone(() => {
      if (!readFileSync(`/proc/${pid}/status`, "utf8").includes(`\nPPid:\t${parent}\n`)) return;
      children[path.basename(readlinkSync(`/proc/${pid}/fd/1`), ".log")] = Number(pid);
    });
  return children;
}

/** @type {(name: string, pid: number) => Sample | undefined} */
export function measureProcess(name, pid) {
  return unlessGone(() => {
    const status = readFileSync(`/proc/${pid}/status`, "utf8");
    const kib = (field) => Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1]);
    const targets = readdirSync(`/proc/${pid}/fd`)
      .map((fd) => unlessGone(() => readlinkSync(`/proc/${pid}/fd/${fd}`)))
      // tests/support/interpose keeps an undo record open for every file that a replica has written.
      .filter((target) => target && !target.includes(`/${name}/undo/`));
    const sockets = targets.filter((target) => target.startsWith("socket:")).length;
    return {
      [`${name} memory MiB`]: (kib("RssAnon") + kib("VmSwap")) / 1024,
      [`${name} sockets`]: sockets,
      [`${name} other descriptors`]: targets.length - sockets,
    };
  });
}

/** `messages`: how many the run has added so far. @type {(folder: string, messages: number) => Sample} */
export function measureDisk(folder, messages) {
  const [replica, membership, temporary, archive] = [
    "nodes/replica1/data",
    "nodes/membership/data",
    "tmp",
    "archive",
  ].map((part) => filesIn(path.join(folder, part)));
  const mib = (files, pattern = /./) =>
    files.reduce((sum, { name, bytes }) => sum + (pattern.test(name) ? bytes : 0), 0) / MIB;
  // A voter that was removed keeps one copy of its old databases in `retired`.
  const [databases, log, uploads, retired] = [
    /^\/(state|search)\.db$/,
    /^\/log\.db$/,
    /^\/files\//,
    /^\/retired\//,
  ].map((pattern) => mib(replica, pattern));
  // One snapshot for other replicas comes and goes. A second one would count.
  const snapshot = Math.max(0, ...replica.map((file) => mib([file], /^\/snapshot\//)));
  return {
    "databases MiB": databases,
    "databases less new messages MiB": databases - (messages * MESSAGE_BYTES) / MIB,
    "log MiB": log,
    "uploads MiB": uploads,
    "retired MiB": retired,
    "other files MiB":
      mib([...replica, ...membership, ...temporary]) - databases - log - uploads - retired - snapshot,
    "archived log and uploads MiB": mib(archive) - mib(archive, /\/base\//),
    "base backups": archive.filter(({ name }) => name.includes("/base/")).length,
  };
}
