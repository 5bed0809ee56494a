// Programs made for Slack or Mattermost get slash commands and messages, and answer.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "../../support/expect.mjs";
import { PASSWORD } from "../src/page.mjs";
import { Program } from "../../support/servers/program.mjs";
import { setUp } from "../src/setup.mjs";

const PAGE = "http://chat.example.org/team";
const SECRET = "8f742231b10e8888abcd99yyyzzz85a5";
const program = await Program.start(SECRET);
after(() => program.stop());
const { cluster, users, signUp } = await setUp({
  cluster: {
    env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1", CHATTERBOX_GATEWAY_PUBLIC_URL: PAGE },
  },
  users: ["ann", "Zoë"],
});
const [ann, zoe] = users;
const note = (person) => person.id("private-note");
const toast = (containing) => ann.id("toast").filter({ hasText: containing }).first();

async function create(kind, fields) {
  await ann.id("open-hooks").click();
  await ann.id(`new-outgoing-${kind}`).click();
  for (const [name, value] of Object.entries(fields)) await ann.id(`outgoing-${name}`).fill(value);
  await ann.id("outgoing-create").click();
  const secret = await ann.id("outgoing-secret").inputValue();
  await ann.page.keyboard.press("Escape");
  return secret;
}

/** Posts to a `response_url`. */
async function answerLater(address, payload) {
  assert.ok(address.startsWith(`${PAGE}/hooks/commands/`), address);
  const response = await fetch(address.replace(PAGE, cluster.url), {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(payload),
  });
  return [response.status, await response.text()];
}

test("an admin adds a command, which everyone can use", async () => {
  const url = `${program.url}/chat/?team=größe`;
  const shown = await create("command", {
    command: "/Deploy",
    description: "Deploys a service",
    url,
    name: "Deploy bot",
    secret: SECRET,
  });
  assert.equal(shown, SECRET);
  program.answers = [{ body: "*Which* service, <https://a.example|Zoë>?" }];
  await zoe.id("composer").pressSequentially("/dep");
  await zoe.id("completion").locator('[data-name="deploy"]').getByText("Deploys a service").waitFor();
  await zoe.page.keyboard.press("Tab");
  await zoe.page.keyboard.type("größe & <b>*4*</b>  now");
  await zoe.page.keyboard.press("Enter");
  const request = await program.next();
  assert.equal(request.path, "/chat/?team=gr%C3%B6%C3%9Fe");
  assert.equal(request.command, "/deploy");
  assert.equal(request.text, "größe & <b>*4*</b>  now");
  assert.deepEqual([request.user_name, request.channel_name, request.channel_id], ["Zoë", "general", "1"]);
  for (const field of ["team_id", "team_domain", "user_id", "trigger_id"]) assert.ok(request[field], field);
  await note(zoe).getByText("Only you see this").waitFor();
  await expect(note(zoe).locator("strong").last()).toHaveText("Which");
  await expect(note(ann)).toHaveCount(0);
  assert.equal((await zoe.messages()).length, 0);
  await note(zoe).getByRole("button", { name: "Close" }).click();
  await note(zoe).waitFor({ state: "detached" });
});

test("posts an answer for everyone, and later ones at most five times", async () => {
  program.answers = [{ body: JSON.stringify({ response_type: "in_channel", text: "Deploying *web*" }) }];
  await zoe.send("/deploy web");
  const { response_url } = await program.next();
  await ann.message("Deploying web").getByText("Deploy bot").waitFor();
  await expect(note(zoe)).toHaveCount(0);
  const later = (text) => answerLater(response_url, { response_type: "in_channel", text });
  // At the same time, as programs do that report several steps.
  const answers = await Promise.all(["step 1", "step 2", "step 3"].map(later));
  assert.deepEqual(answers, Array(3).fill([200, "ok"]));
  for (const step of ["step 1", "step 2", "step 3"]) await ann.sees(step);
  assert.deepEqual(await answerLater(response_url, {}), [400, "no_text"]);
  assert.deepEqual(await answerLater(response_url, { text: "for Zoë alone" }), [200, "ok"]);
  await zoe.id("room-item").filter({ hasText: "Deploy bot" }).click();
  await zoe.sees("for Zoë alone");
  await zoe.room("general").click();
  assert.deepEqual(await later("step 5"), [200, "ok"]);
  assert.deepEqual(await later("step 6"), [404, "expired_url"]);
  const changed = response_url.replace(/.$/, (last) => (last === "A" ? "Q" : "A"));
  assert.equal((await answerLater(changed, { text: "x" }))[0], 404);
});

test("tells the caller what is wrong with a program", async () => {
  const refuse = async (answer, reason) => {
    program.answers = [answer];
    await ann.send("/deploy it");
    await program.next();
    await toast(reason).waitFor();
  };
  await refuse({ status: 502, body: "<html>" }, "Deploy bot responded with error 502");
  await refuse({ status: 301, headers: { Location: "/x" } }, "Deploy bot responded with error 301");
  await refuse({ body: "<!doctype html><h1>Sign in" }, "a response that can't be shown");
  await refuse({ body: "x".repeat(10_000_000) }, "a response that can't be shown");
  await refuse({ hangs: true }, "didn't respond within 3 seconds");
  program.answers = [{}];
  await ann.send("/deploy nothing");
  await program.next();
  await expect(note(ann)).toHaveCount(0);
  await expect(ann.id("composer")).toHaveValue("");
});

test("shows why an answer for everyone is private", async () => {
  await ann.page.evaluate(async () => {
    const { people } = await (await fetch("api/v1/people")).json();
    const zoe = people.find(({ name }) => name === "Zoë").id;
    const send = (method, path, body) =>
      fetch(path, { method, headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });
    await send("PATCH", `api/v1/people/${zoe}`, { cid: "019aaf3e-6b7c-7a00-8000-000000000009", role: "guest" });
  });
  await create("command", { command: "berth", url: program.url, name: "Harbour", secret: SECRET });
  await zoe.page.reload();
  program.answers = [{ body: JSON.stringify({ response_type: "in_channel", text: "Berth 4 is free" }) }];
  await zoe.send("/berth");
  await note(zoe).getByText("Berth 4 is free").waitFor();
  await note(zoe).getByText("Harbour isn't in this room").waitFor();
  await program.next();
});

test("prefers the team's `/help` to that of the page", async () => {
  await create("command", { command: "help", url: program.url, name: "Help desk", secret: SECRET });
  await zoe.page.reload();
  program.answers = [{ body: "Ticket 7 is open" }];
  await zoe.send("/help printer");
  assert.equal((await program.next()).text, "printer");
  await note(zoe).getByText("Ticket 7 is open").waitFor();
});

test("refuses commands of the page, and addresses inside of the network", async () => {
  const create = (body) =>
    ann.page.evaluate(async (body) => {
      const cid = "019aaf3e-6b7c-7a00-8000-0000000000" + String(Math.random()).slice(-2);
      const all = { cid, name: "x", secret: "a secret of the team", ...body };
      const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(all) };
      const response = await fetch("api/v1/outgoing-hooks", request);
      return [response.status, (await response.json()).error?.message ?? ""];
    }, body);
  const url = program.url;
  const [status, reason] = await create({ command: "/Topic", url });
  assert.equal(status, 409);
  assert.match(reason, /\/topic is built in/);
  for (const url of ["https://10.0.0.1/", "http://127.0.0.2/", "ftp://a.example", "x"]) {
    const [status, reason] = await create({ command: "x", url });
    assert.equal(status, 400, url);
    assert.match(reason, /^url: /);
  }
  assert.equal((await create({ url }))[0], 400);
  assert.equal((await create({ url, command: "x", room: 1 }))[0], 400);
});

test("sends messages that begin with a word, and posts the answers", async () => {
  await create("room", { words: "build, test", url: `${program.url}/room`, name: "CI", secret: SECRET });
  program.answers = [{ body: JSON.stringify({ text: "build this again, *ann*" }) }, { body: "ok" }];
  await ann.send("a build is no command");
  await ann.send("Build größe");
  const request = await program.next();
  assert.equal(request.path, "/room");
  assert.deepEqual([request.text, request.trigger_word, request.user_name], ["Build größe", "build", "ann"]);
  assert.match(request.post_id, /^1-\d+$/);
  await ann.message("build this again, ann").getByText("CI", { exact: true }).waitFor();
  await ann.send("test it");
  // The answer of the program, which begins with a word, too, was not sent to it.
  assert.equal((await program.next()).text, "test it");
});

test("tries again if the program is busy, and keeps the order", async () => {
  program.answers = [{ status: 429, headers: { "Retry-After": "2" } }, { status: 503 }];
  await ann.send("build one");
  await ann.send("build two");
  const posts = [];
  for (let count = 0; count < 4; count += 1) posts.push((await program.next()).text);
  assert.deepEqual(posts, ["build one", "build one", "build one", "build two"]);
  // Another refusal is final, and so is an answer that takes too long.
  program.answers = [{ status: 403 }, { hangs: true }];
  await ann.send("build three");
  await ann.send("build four");
  await ann.send("build five");
  for (const number of ["three", "four", "five"]) assert.equal((await program.next()).text, `build ${number}`);
});

test("a deleted webhook gets nothing more, not even what waits", async () => {
  program.answers = Array(20).fill({ status: 500 });
  await ann.send("build forever");
  await program.next();
  await ann.id("open-hooks").click();
  await ann.id("outgoing-hooks").locator('[data-hook="CI"]').getByTestId("hook-delete").click();
  await ann.page.getByRole("dialog").last().getByRole("button", { name: "Delete" }).click();
  await ann.id("outgoing-hooks").getByText("CI", { exact: true }).waitFor({ state: "detached" });
  await ann.page.keyboard.press("Escape");
  while (program.count > 0) await program.next();
  // Nothing marks a retry that does not come. A gateway would try again after 1, 2 and 4 seconds.
  await sleep(5000);
  assert.equal(program.count, 0);
});

test("keeps a private answer from the next user of the browser", async (t) => {
  await create("command", {
    command: "/vault",
    description: "Shows a password",
    url: program.url,
    name: "Vault",
    secret: SECRET,
  });
  const first = await signUp(t, "first");
  program.answers = [{ body: "The password is tulip" }];
  await first.send("/vault wifi");
  await expect(note(first)).toContainText("tulip");
  await first.id("sign-out").click();
  await first.id("sign-out-confirm").click();
  await first.id("sign-up-turn").waitFor();
  await expect(first.page).toHaveTitle("Chatterbox");
  await first.showForm("sign-up");
  await first.id("sign-up-name").fill("second");
  await first.id("sign-up-password").fill(PASSWORD);
  await first.id("sign-up-submit").click();
  await first.send("Hello, I am new");
  await first.sees("Hello, I am new");
  await expect(note(first)).toHaveCount(0);
});

test("a team's own /poll command replaces the built-in one", async (t) => {
  await create("command", {
    command: "/poll",
    description: "Asks",
    url: program.url,
    name: "Polly",
    secret: SECRET,
  });
  const asker = await signUp(t, "asker");
  program.answers = [{ body: "Your poll is ready" }];
  await asker.send('/poll "Lunch?" "Yes" "No"');
  await expect(note(asker)).toContainText("Your poll is ready");
  await expect(asker.id("poll-form")).toHaveCount(0);
});
