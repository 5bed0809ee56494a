// Posts its arguments to an incoming webhook, and retries while the server is busy: incoming-webhooks.md.

import { setTimeout as sleep } from "node:timers/promises";

const ATTEMPTS = 5;

const url = process.env.WEBHOOK_URL;
if (!url) throw new Error("Set WEBHOOK_URL to the webhook URL.");

// In Slack's markup these three characters form links and mentions.
const text = process.argv
  .slice(2)
  .join(" ")
  .replaceAll("&", "&amp;")
  .replaceAll("<", "&lt;")
  .replaceAll(">", "&gt;");

for (let attempt = 1; ; attempt += 1) {
  const response = await fetch(url, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ text }),
  });
  const result = await response.text();
  if (response.ok) break;
  const isTemporary = response.status === 429 || response.status === 503;
  if (!isTemporary || attempt === ATTEMPTS) throw new Error(`Not posted: ${response.status} ${result}`);
  await sleep(1000 * Number(response.headers.get("Retry-After") ?? attempt));
}
