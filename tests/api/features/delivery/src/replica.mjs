// Reads the state of the jobs from the first replica over gRPC, which also works while no gateway runs.
// The field numbers are those of proto/chatterbox/v1.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { connect } from "node:http2";
import path from "node:path";
import { buffer } from "node:stream/consumers";

/** @typedef {import("../../../../support/cluster.mjs").Cluster} Cluster */

/** The values of one field of a protobuf message. @type {(message: Buffer, wanted: number) => (number | Buffer)[]} */
function values(message, wanted) {
  let at = 0;
  const varint = () => {
    const byte = message.readUInt8(at++);
    return byte < 128 ? byte : byte - 128 + 128 * varint();
  };
  const found = [];
  while (at < message.length) {
    const tag = varint();
    let value = varint();
    if (tag % 8 !== 0) {
      assert.equal(tag % 8, 2, "only varints and length-delimited fields are supported");
      value = message.subarray(at, at + value);
      at += value.length;
    }
    if (tag >> 3 === wanted) found.push(value);
  }
  return found;
}

/** @type {(cluster: Cluster, method: string, message: number[]) => Promise<Buffer>} */
async function callReplica(cluster, method, message) {
  const { address } = (await cluster.state()).processes.find(({ name }) => name === "r1");
  const read = (name) => readFile(path.join(cluster.data, "tls", "gateway", name));
  const [ca, cert, key] = await Promise.all(["ca.crt", "tls.crt", "tls.key"].map(read));
  // The certificate names a role, not a host.
  const session = connect(`https://${address}`, { ca, cert, key, checkServerIdentity: () => undefined });
  try {
    await once(session, "connect");
    const headers = { ":method": "POST", "content-type": "application/grpc", te: "trailers" };
    const stream = session.request({ ...headers, ":path": `/chatterbox.v1.Chat/${method}` });
    const status = {};
    for (const event of ["response", "trailers"]) stream.on(event, (fields) => Object.assign(status, fields));
    const response = await buffer(stream.end(Buffer.of(0, 0, 0, 0, message.length, ...message)));
    assert.equal(status["grpc-status"], "0", status["grpc-message"]);
    return response.subarray(5);
  } finally {
    session.close();
  }
}

/** @type {(cluster: Cluster) => Promise<{hasHolder: boolean, untilMs: number}>} */
export async function readLease(cluster) {
  // A `QueryRequest` with an empty `get_jobs`, which is field 34.
  const [response] = values(await callReplica(cluster, "Query", [0x92, 0x02, 0]), 34);
  const [jobs = Buffer.of()] = values(response, 1);
  return { hasHolder: values(jobs, 1).length > 0, untilMs: values(jobs, 2)[0] ?? 0 };
}

/**
 * Counts the push notifications after the recorded progress, and the delayed ones.
 * @type {(cluster: Cluster) => Promise<{pending: number, delayed: number}>}
 */
export async function countNotifications(cluster) {
  // A `QueryRequest` with an empty `list_notifications`, which is field 25.
  const [response] = values(await callReplica(cluster, "Query", [0xca, 0x01, 0]), 25);
  return { pending: values(response, 7).length, delayed: values(response, 8).length };
}
