// A certificate authority of one test, and the certificate of a server on loopback that it has signed.

import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

/**
 * All three are in PEM.
 * @param {string} [names] for whom the certificate is valid, as OpenSSL's `subjectAltName`
 * @returns {Promise<{authority: string, cert: string, key: string}>}
 */
export async function issueCertificate(names = "IP:127.0.0.1,DNS:localhost") {
  const folder = await mkdtemp(path.join(tmpdir(), "chatterbox-authority-"));
  /** @type {(name: string, ...args: string[]) => Promise<unknown>} */
  const create = (name, ...args) => {
    const request = `req -x509 -days 90 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=${name}`;
    const files = ["-keyout", `${name}.key`, "-out", `${name}.pem`];
    return promisify(execFile)("openssl", [...request.split(" "), ...files, ...args], { cwd: folder });
  };
  try {
    await create("authority");
    await create(
      "server",
      ...["-CA", "authority.pem", "-CAkey", "authority.key"],
      ...["-addext", "basicConstraints=CA:FALSE", "-addext", `subjectAltName=${names}`],
    );
    const [authority, cert, key] = await Promise.all(
      ["authority.pem", "server.pem", "server.key"].map((file) => readFile(path.join(folder, file), "utf8")),
    );
    return { authority, cert, key };
  } finally {
    await rm(folder, { recursive: true });
  }
}

/**
 * A certificate as `openssl req -x509` makes it: self-signed, with CA:TRUE. Returns it and its key in PEM.
 * @param {{names?: string, expired?: boolean}} [options] `names: ""` leaves out the `subjectAltName`
 * @returns {Promise<{cert: string, key: string}>}
 */
export async function selfSignedCertificate({ names = "IP:127.0.0.1", expired = false } = {}) {
  const folder = await mkdtemp(path.join(tmpdir(), "chatterbox-authority-"));
  /** @type {(...parts: string[]) => Promise<unknown>} */
  const openssl = (...parts) => promisify(execFile)("openssl", parts.join(" ").split(" "), { cwd: folder });
  try {
    await openssl(
      "req -x509 -days 2 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=127.0.0.1",
      "-keyout key -out cert",
      ...(names ? [`-addext subjectAltName=${names}`] : []),
    );
    if (expired) await openssl("x509 -in cert -signkey key -days 0 -out expired");
    const [cert, key] = await Promise.all(
      [expired ? "expired" : "cert", "key"].map((file) => readFile(path.join(folder, file), "utf8")),
    );
    // A certificate is still valid during its last second.
    if (expired) await sleep(1100);
    return { cert, key };
  } finally {
    await rm(folder, { recursive: true });
  }
}
