// Programs post messages at the addresses of webhooks, as they do in Slack and Mattermost.
//
// With WEBHOOK_IMAGE=1, saves the picture of the manual: docs/images/webhooks/messages.webp. It needs a
// font with emoji, such as Debian's fonts-noto-color-emoji.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "../../support/expect.mjs";
import { testWith } from "../../support/not-run.mjs";
import { setUp } from "../src/setup.mjs";

const ROOT = path.resolve(import.meta.dirname, "../../..");
const cases = JSON.parse(await readFile(path.join(ROOT, "tests/support/cases/webhooks.json"), "utf8"));

const IMAGE = path.join(ROOT, "docs/images/webhooks/messages.webp");
const is_pictured = process.env.WEBHOOK_IMAGE !== undefined;

const screen = { colorScheme: "light", deviceScaleFactor: is_pictured ? 1.5 : 1 };
const { cluster, users } = await setUp({ users: [["ann", screen]] });
const [ann] = users;

await ann.id("open-hooks").click();
await ann.id("hook-name").fill("Monitoring");
await ann.id("hook-create").click();
const address = await ann.id("hook-address").inputValue();
await ann.page.keyboard.press("Escape");

const post = async (to, body, headers = {}) => {
  const response = await fetch(to, { method: "POST", body, headers });
  return [response.status, await response.text()];
};

const message = (text) => ann.id("message").filter({ hasText: text });

test("shows messages of programs under their names, marked as a bot's", async () => {
  const payload = { text: "*Disk* full on <https://db.example/1|db-1>", username: "Prometheus" };
  assert.deepEqual(await post(address, JSON.stringify(payload)), [200, "ok"]);
  const shown = message("Disk full on db-1 (db.example)");
  await shown.getByText("Prometheus", { exact: true }).waitFor();
  await shown.getByText("bot", { exact: true }).waitFor();
  await expect(shown.locator("strong")).toHaveText("Disk");
  await expect(shown.locator("a")).toHaveAttribute("href", "https://db.example/1");
  // As `curl --data-urlencode` sends it, and in the markup of Mattermost.
  const form = new URLSearchParams({ payload: JSON.stringify({ text: "**Build 7** & *more*" }) });
  assert.deepEqual(await post(`${address}/markdown`, form), [200, "ok"]);
  await message("Build 7 & more").getByText("Monitoring", { exact: true }).waitFor();
});

/** Less than half as large as a PNG. The browser converts it on a page without a content policy. */
async function webp(png) {
  const page = await ann.context.newPage();
  const address = await page.evaluate(async (source) => {
    const image = new Image();
    image.src = source;
    await image.decode();
    const canvas = document.createElement("canvas");
    [canvas.width, canvas.height] = [image.width, image.height];
    canvas.getContext("2d").drawImage(image, 0, 0);
    return canvas.toDataURL("image/webp", 0.85);
  }, `data:image/png;base64,${png.toString("base64")}`);
  await page.close();
  return Buffer.from(address.split(",")[1], "base64");
}

test("shows what the usual programs send", async () => {
  for (const { type = "application/json", payload, body, seen } of cases) {
    const json = JSON.stringify(payload);
    const packed = type === "application/json" ? json : `payload=${encodeURIComponent(json)}`;
    assert.deepEqual(await post(address, body ?? packed, { "content-type": type }), [200, "ok"]);
    const shown = message(seen).last();
    await shown.waitFor();
    // Markup that the page does not understand.
    await expect(shown).not.toHaveText(/\*\*|\]\(|<http|&amp;|:[a-z_]+:/);
  }
  if (!is_pictured) return;
  await ann.page.setViewportSize({ width: 1000, height: 3000 });
  await ann.page.mouse.move(0, 0);
  const box = (sender) => message(cases.find((one) => one.sender === sender).seen).last().boundingBox();
  const [first, last] = [await box("Grafana"), await box("Sentry")];
  const clip = { ...first, height: last.y + last.height - first.y };
  const png = await ann.page.screenshot({ clip });
  await writeFile(IMAGE, await webp(png));
  await ann.page.setViewportSize({ width: 1280, height: 800 });
});

test("answers mistakes as clients of Slack expect", async () => {
  assert.deepEqual(await post(address, "{"), [400, "invalid_payload"]);
  assert.deepEqual(await post(address, "{}"), [400, "no_text"]);
  assert.deepEqual(await post(address.slice(0, -1), '{"text":"x"}'), [404, "no_service"]);
  assert.deepEqual(await post(`${address}/`, "{}"), [400, "no_text"]);
  assert.deepEqual(await post(`${address}/other`, '{"text":"x"}'), [404, "no_service"]);
  const large = JSON.stringify({ text: "x".repeat(2_000_000) });
  assert.deepEqual(await post(address, large), [413, "invalid_payload"]);
});

testWith("prometheus-alertmanager", "shows the alerts of Prometheus", async () => {
  const folder = await mkdtemp(path.join(tmpdir(), "alertmanager-"));
  const config = path.join(folder, "config.yml");
  const receiver = { name: "chat", slack_configs: [{ api_url: address, channel: "#ops", send_resolved: true }] };
  const route = { receiver: "chat", group_wait: "0s", group_interval: "1s" };
  await writeFile(config, JSON.stringify({ route, receivers: [receiver] }));
  // The cluster keeps 20 ports, and uses a few.
  const listen = `127.0.0.1:${cluster.port + 19}`;
  const options = [
    `--config.file=${config}`,
    `--storage.path=${folder}`,
    `--web.listen-address=${listen}`,
    "--cluster.listen-address=",
  ];
  const alertmanager = spawn("prometheus-alertmanager", options, { stdio: "ignore" });
  try {
    const alert = { labels: { alertname: "DiskFull", instance: "db-1" } };
    const headers = { "content-type": "application/json" };
    const send = () => post(`http://${listen}/api/v2/alerts`, JSON.stringify([alert]), headers);
    while ((await send().catch(() => [0]))[0] !== 200) await sleep(100);
    await message("[FIRING:1] (DiskFull db-1)").waitFor();
    alert.endsAt = new Date().toISOString();
    await send();
    await message("[RESOLVED] (DiskFull db-1)").waitFor();
  } finally {
    alertmanager.kill();
    await once(alertmanager, "exit");
    await rm(folder, { recursive: true });
  }
});

test("a deleted webhook ends at once", async () => {
  await ann.id("open-hooks").click();
  await ann.id("hook-delete").click();
  await ann.page.getByRole("dialog").last().getByRole("button", { name: "Delete" }).click();
  await ann.id("hooks").getByText("Monitoring").waitFor({ state: "detached" });
  assert.deepEqual(await post(address, '{"text":"x"}'), [404, "no_service"]);
});
