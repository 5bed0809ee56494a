// Files that an export only links to are fetched through the guard for outgoing requests.

import assert from "node:assert/strict";
import { test } from "node:test";

import { noise, pdf, png } from "../../../support/exports/contents.mjs";
import { readHistory, sha256 } from "../../../support/exports/readback.mjs";
import { SlackExport } from "../../../support/exports/slack.mjs";
import {
  importAndCheck,
  NOTHING,
  reasonsOf,
  runImport,
  startImport,
} from "../../../support/exports/steps.mjs";
import { FileServer } from "../../../support/servers/file-server.mjs";
import { team } from "./team.mjs";

const FETCH = ["--allow-network", "127.0.0.1/32"];
const TOKEN = "?t=token-of-the-export";
const PAPER = pdf("paper");
const { owner } = team;

/**
 * An export with one channel of this name, and a server. `link` adds a message that links to a file.
 * @type {(t: import("node:test").TestContext, name: string) => Promise<{slack: SlackExport, server: FileServer, link: Function}>}
 */
async function prepare(t, name) {
  const slack = new SlackExport(name);
  const author = slack.user(name);
  const room = slack.channel(name, [author]);
  const link = (file, size, url, fields) =>
    slack.post(room, author, file, { files: [slack.link(file, size, url + TOKEN, fields)] });
  return { slack, server: await FileServer.start(t), link };
}

/** The hash of each message's file, or why it has none. @param {string} room */
const filesOf = async (room) =>
  (await readHistory(owner, room)).map((one) => one.files?.[0][1] ?? one.missing_files[0].reason);

test("fetches unless that is turned off, by the link for downloads, and only once", async (t) => {
  const { slack, server, link } = await prepare(t, "fetched");
  const url_private = server.redirect("view", `${server.url}/sign-in`);
  link("paper.pdf", PAPER.length, server.serve("download", PAPER, "application/pdf"), {
    url_private,
    mode: undefined,
  });
  await runImport(team, slack, "--dry-run", ...FETCH);
  const skipped = await startImport(team, slack, "--no-fetch-files", ...FETCH);
  assert.match(await skipped.output(1), /: paper\.pdf\n.*The import is incomplete/s);
  assert.match(await (await startImport(team, slack, "--check")).output(1), /content of paper\.pdf/);
  await importAndCheck(team, slack, "--no-fetch-files");
  assert.deepEqual([server.connections, await filesOf("fetched")], [0, ["not_included"]]);
  const report = await importAndCheck(team, slack, ...FETCH);
  assert.deepEqual([report.added, report.files_without_content], [{ ...NOTHING, files: 1 }, 0]);
  assert.match(await (await startImport(team, slack, "--check")).output(), /nothing is missing/);
  await (await startImport(team, slack, "--fetch-files", ...FETCH)).output();
  assert.deepEqual([server.requests, await filesOf("fetched")], [[`/download${TOKEN}`], [sha256(PAPER)]]);
});

test("fetches profile pictures and custom emoji", async (t) => {
  const { slack, server } = await prepare(t, "pictures");
  slack.user("Portrayed", {
    profile: { image_192: server.serve("face.png", png("lime", 192), "image/png") },
  });
  slack.user("Faceless", { profile: { image_72: `${server.url}/gone.png` } });
  slack.extra.set(
    "emoji.json",
    JSON.stringify({ foghorn: server.serve("foghorn.png", png("red"), "image/png") }),
  );
  await runImport(team, slack, ...FETCH);
  const { emoji } = await owner.ok("GET", "/emoji");
  for (const id of [
    (await owner.person("Portrayed")).picture,
    emoji.find((one) => one.name === "foghorn").picture,
  ])
    assert.match((await owner.fetch(`/files/${id}`)).headers.get("content-type"), /^image\//);
  assert.equal((await owner.person("Faceless")).picture, undefined);
});

test("stores no sign-in page, no wrong size and no part of a file, and tries them again later", async (t) => {
  const { slack, server, link } = await prepare(t, "refused");
  const page = "<!DOCTYPE html><html><body>Sign in</body></html>".padEnd(PAPER.length);
  const stream = (bytes) => (response) => response.writeHead(200).write(bytes, () => response.end());
  const urls = [
    server.redirect("redirected", server.serve("elsewhere", PAPER)),
    server.serve("page", page, "text/html; charset=utf-8"),
    server.serve("page-in-disguise", page),
    server.serve("short", PAPER.subarray(1)),
    server.serve("long", pdf("paper", PAPER.length + 1)),
    server.answer("short-stream", stream(PAPER.subarray(1))),
    server.answer("long-stream", stream(pdf("paper", 100_000))),
    server.answer("cut", (response) =>
      response
        .writeHead(200, { "content-length": PAPER.length })
        .write(PAPER.subarray(0, 100), () => response.destroy()),
    ),
    `${server.url}/not-found`,
  ];
  const names = urls.map((url) => url.split("/").pop());
  for (const [index, url] of urls.entries()) link(`${names[index]}.pdf`, PAPER.length, url);
  link("real-page.html", page.length, server.serve("real-page", page, "text/html"));

  const command = await startImport(team, slack, "--json", ...FETCH);
  assert.deepEqual(
    reasonsOf(await command.report(1)),
    urls.map(() => "fetch_failed"),
  );
  assert.deepEqual(await filesOf("refused"), [...urls.map(() => "not_included"), sha256(page)]);
  assert.ok(!server.requests.includes("/elsewhere"));
  assert.ok(!JSON.stringify(await command.ended).includes(TOKEN), "the output shows the export's token");

  for (const name of names) server.serve(name, PAPER);
  assert.equal((await importAndCheck(team, slack, ...FETCH)).added.files, urls.length);
  assert.deepEqual(await filesOf("refused"), [...urls.map(() => sha256(PAPER)), sha256(page)]);
});

test("asks for no file above the limit, and for none that is stored outside Slack", async (t) => {
  const { slack, server, link } = await prepare(t, "unasked");
  link("film.bin", 2 << 20, server.serve("film", noise("film", 2 << 20)));
  link("sheet.txt", 5, server.serve("sheet", "sheet"), { mode: "external", is_external: true });
  link("deleted.txt", 5, server.serve("deleted", "gone"), { mode: "tombstone" });
  const report = await (await startImport(team, slack, "--json", "--file-mib", "1", ...FETCH)).report(1);
  assert.equal(report.missing, 1, "only the large file is lost when Slack is shut down");
  assert.deepEqual(
    [server.connections, await filesOf("unasked")],
    [0, ["too_large", "not_included", "deleted"]],
  );
});

test("goes on after it was killed in the middle of a file", async (t) => {
  const { slack, server, link } = await prepare(t, "resumed");
  const first = link("first.pdf", PAPER.length, server.serve("first", PAPER));
  await runImport(team, slack, ...FETCH);
  const film = noise("film", 5 << 20);
  const halfSent = new Promise((resolve) => {
    const stall = (response) =>
      response.writeHead(200, { "content-length": film.length }).write(film.subarray(0, 3 << 20), resolve);
    link("film.bin", film.length, server.answer("film", stall));
  });
  const command = await startImport(team, slack, ...FETCH);
  await Promise.race([halfSent, command.ended]);
  assert.equal((await command.kill()).signal, "SIGKILL");
  server.serve("film", film);
  await importAndCheck(team, slack, ...FETCH);
  assert.deepEqual(await filesOf("resumed"), [sha256(PAPER), sha256(film)]);
  assert.equal(server.requests.filter((one) => first.files[0].url_private_download.endsWith(one)).length, 1);
});

test("connects to no address of its own network unless that is allowed, and reads no local file", async (t) => {
  const { slack, server, link } = await prepare(t, "guarded");
  const url = server.serve("paper", PAPER);
  const secure = url.replace("http:", "https:");
  const urls = [
    url,
    secure,
    secure.replace("127.0.0.1", "[::ffff:127.0.0.1]"),
    secure.replace("127.0.0.1", "2130706433"),
  ];
  urls.push(`file://${await team.write("local.pdf", PAPER)}`);
  for (const [index, one] of urls.entries()) link(`${index}.pdf`, PAPER.length, one);
  slack.user("Spy", { profile: { image_192: secure } });
  slack.extra.set("emoji.json", JSON.stringify({ spy: secure }));
  for (const flags of [[], ["--allow-network", "127.0.1.0/24"]]) {
    const report = await runImport(team, slack, ...flags);
    assert.deepEqual([report.files_without_content, server.connections], [urls.length, 0]);
  }
  await runImport(team, slack, ...FETCH);
  const files = await filesOf("guarded");
  assert.deepEqual([files[0], files.at(-1)], [sha256(PAPER), "not_included"]);
});
