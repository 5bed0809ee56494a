// Signs up with a random name and any Host header, which `fetch` cannot send. Prints the new account's role,
// or else the error code.
//
//   node sign-up.mjs URL HOST [INVITATION]

import { randomUUID } from "node:crypto";
import http from "node:http";
import https from "node:https";
import { json } from "node:stream/consumers";

const [url, host, invitation] = process.argv.slice(2);
const time = Date.now().toString(16).padStart(12, "0");
const cid = `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID().slice(15)}`;
const options = {
  method: "POST",
  headers: { host, "content-type": "application/json" },
  servername: "",
  rejectUnauthorized: false,
};

(url.startsWith("https:") ? https : http)
  .request(`${url}/api/v1/sign-up`, options, async (response) => {
    const answer = await json(response);
    console.log(answer.user?.role ?? answer.error.code);
  })
  .on("error", (error) => console.log(error.code))
  .end(JSON.stringify({ cid, name: `user-${cid.slice(-8)}`, password: randomUUID(), invitation }));
