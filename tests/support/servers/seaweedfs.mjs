// SeaweedFS, a real S3-compatible server, on loopback. A proxy in front of it counts and delays requests.

import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import http from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { pipeline } from "node:stream";

import { reservePorts } from "../cluster.mjs";
import { Command } from "../command.mjs";
import { findProgram } from "../not-run.mjs";
import { until } from "../waiting.mjs";

const HOST = "127.0.0.1";
const BUCKET = "chatterbox";
const CREDENTIALS = { accessKey: "test-access-key", secretKey: "test-secret-key" };
/** Each service has an HTTP port, followed by its gRPC port. */
const SERVICES = ["master", "volume", "filer", "s3"];

export class SeaweedFs {
  /** The S3 requests so far, as `METHOD /path`. The methods of this class add none. @type {string[]} */
  requests = [];
  /** While true, the proxy drops the connection of every new request. */
  unreachable = false;
  /**
   * If it returns a reply, the proxy sends that instead of forwarding the request.
   * @type {((request: http.IncomingMessage) => {status: number, headers?: object, body?: string} | false) | undefined}
   */
  intercept;
  /** @type {(() => void)[] | undefined} */
  #stalled;
  #directory;
  #filer;
  #proxy;
  #weed;

  /** @param {string} [host] the address of its S3 endpoint */
  static async start(host = HOST) {
    const server = Object.assign(new SeaweedFs(), { host });
    try {
      await server.#start();
    } catch (error) {
      await server.stop();
      throw error;
    }
    return server;
  }

  async #start() {
    const program = findProgram("weed") ?? assert.fail("SeaweedFS is missing: make setup FOR=cluster");
    this.#directory = await mkdtemp(path.join(tmpdir(), "chatterbox-seaweedfs-"));
    const identities = [{ name: "test", credentials: [CREDENTIALS], actions: ["Admin"] }];
    await writeFile(path.join(this.#directory, "s3.json"), JSON.stringify({ identities }));
    const first = await reservePorts();
    const port = (service) => first + 2 * SERVICES.indexOf(service);
    const options = [
      ...[`-ip=${HOST}`, `-ip.bind=${HOST}`, "-master.telemetry=false", "-master.peers=none"],
      ...["-dir=.", "-volume.max=100", "-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock"],
      ...["-s3", "-s3.config=s3.json", "-s3.port.iceberg=0"],
      ...SERVICES.flatMap((name) => [`-${name}.port=${port(name)}`, `-${name}.port.grpc=${port(name) + 1}`]),
    ];
    this.#weed = new Command(program, ["-logtostderr", "server", ...options], { cwd: this.#directory });
    this.#filer = `http://${HOST}:${port("filer")}/buckets/${BUCKET}`;
    const write = () => this.write("ready", Buffer.from("ready"));
    await until("SeaweedFS", async () => {
      if (!this.#weed.running) assert.fail((await this.#weed.ended).stderr);
      // The first write creates the bucket. The second waits out a warm-up of 15 s that blocks all later ones.
      return fetch(`http://${HOST}:${port("s3")}/healthz`)
        .then(write)
        .then(write)
        .catch(() => false);
    });
    await this.remove("ready");
    this.#proxy = http.createServer((request, response) => this.#forward(port("s3"), request, response));
    await once(this.#proxy.listen(0, this.host), "listening");
  }

  /** @type {(port: number, request: http.IncomingMessage, response: http.ServerResponse) => Promise<void>} */
  async #forward(port, request, response) {
    const { method, url, headers } = request;
    this.requests.push(`${method} ${url.split("?")[0]}`);
    if (this.#stalled) await new Promise((resume) => this.#stalled.push(resume));
    if (this.unreachable) {
      response.destroy();
      return;
    }
    const own = this.intercept?.(request);
    if (own) {
      request.resume().on("end", () => response.writeHead(own.status, own.headers).end(own.body));
      return;
    }
    const upstream = http.request({ host: HOST, port, method, path: url, headers }, (reply) => {
      pipeline(reply, response.writeHead(reply.statusCode, reply.headers), () => {});
    });
    upstream.on("error", () => response.destroy());
    pipeline(request, upstream, () => {});
  }

  /** The environment variables for a client. @returns {Record<string, string>} */
  get env() {
    return {
      AWS_ENDPOINT_URL: `http://${this.host}:${this.#proxy.address().port}`,
      AWS_ACCESS_KEY_ID: CREDENTIALS.accessKey,
      AWS_SECRET_ACCESS_KEY: CREDENTIALS.secretKey,
      AWS_REGION: "us-east-1",
    };
  }

  /** @param {string} folder */
  url(folder) {
    return `s3://${BUCKET}/${folder}`;
  }

  /** Leaves new requests unanswered until `resume`. */
  stall() {
    this.#stalled ??= [];
  }

  resume() {
    for (const resume of this.#stalled ?? []) resume();
    this.#stalled = undefined;
  }

  /** The keys of all objects below a folder. @type {(folder: string) => Promise<string[]>} */
  async keys(folder) {
    const headers = { accept: "application/json" };
    const response = await fetch(`${this.#filer}/${folder}/?limit=1000000`, { headers });
    if (response.status === 404) return [];
    const keys = [];
    for (const { FullPath, Mode } of (await response.json()).Entries ?? []) {
      const key = `${folder}/${path.basename(FullPath)}`;
      const isFolder = Mode >= 2 ** 31;
      keys.push(...(isFolder ? await this.keys(key) : [key]));
    }
    return keys;
  }

  /** @param {string} key */
  read(key) {
    return this.#askFiler("GET", key);
  }

  /** @type {(key: string, bytes: Buffer) => Promise<Buffer>} */
  write(key, bytes) {
    return this.#askFiler("PUT", key, bytes);
  }

  /** Deletes an object or a folder. @param {string} key */
  remove(key) {
    return this.#askFiler("DELETE", `${key}?recursive=true`);
  }

  /** @type {(method: string, key: string, body?: Buffer) => Promise<Buffer>} */
  async #askFiler(method, key, body) {
    // A listing must not reuse the connection of a write that outlasted the filer's timeout.
    const response = await fetch(`${this.#filer}/${key}`, { method, body, headers: { connection: "close" } });
    assert.ok(response.ok, `${method} ${key}: ${response.status}`);
    return Buffer.from(await response.arrayBuffer());
  }

  async stop() {
    this.#proxy?.close();
    this.#proxy?.closeAllConnections();
    await this.#weed?.kill();
    if (this.#directory) await rm(this.#directory, { recursive: true, force: true });
  }
}
