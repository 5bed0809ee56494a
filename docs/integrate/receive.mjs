// An HTTP server that verifies the signature of each request from Chatterbox: slash-commands.md.

import { createHmac, timingSafeEqual } from "node:crypto";
import { createServer } from "node:http";

/** An older request may have been recorded and sent again by an attacker. */
const AGE_SECONDS_MAX = 300;
const BODY_BYTES_MAX = 1024 * 1024;

const secret = process.env.SIGNING_SECRET;
if (!secret) throw new Error("Set SIGNING_SECRET to the integration's signing secret.");

function isSigned(headers, body) {
  const timestamp = headers["x-slack-request-timestamp"];
  const isRecent = Math.abs(Date.now() / 1000 - Number(timestamp)) <= AGE_SECONDS_MAX;
  const digest = createHmac("sha256", secret).update(`v0:${timestamp}:`).update(body).digest("hex");
  const expected = Buffer.from(`v0=${digest}`);
  const given = Buffer.from(headers["x-slack-signature"] ?? "");
  return isRecent && given.length === expected.length && timingSafeEqual(given, expected);
}

async function readBody(request) {
  let body = Buffer.alloc(0);
  for await (const chunk of request) {
    body = Buffer.concat([body, chunk]);
    if (body.length > BODY_BYTES_MAX) throw new Error("the request is too large");
  }
  return body;
}

/** Calls `handle` with the fields of each signed request, and responds with its result as JSON. */
export function receive(handle) {
  const server = createServer(async (request, response) => {
    try {
      const body = await readBody(request);
      if (!isSigned(request.headers, body)) {
        response.writeHead(401).end("wrong signature");
        return;
      }
      const result = await handle(Object.fromEntries(new URLSearchParams(body.toString())));
      response.writeHead(200, { "Content-Type": "application/json" }).end(JSON.stringify(result));
    } catch (error) {
      console.error("cannot handle a request:", error);
      response.writeHead(500).end();
    }
  });
  server.listen(Number(process.env.PORT ?? 3000), "127.0.0.1", () => {
    console.log(`Listening on http://127.0.0.1:${server.address().port}`);
  });
}
