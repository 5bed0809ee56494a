// Importing a Slack app manifest.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newSecret } from "../../support/credentials.mjs";
import { botEntry, configure, newBot, newPerson, newRoom, permit, startTeam } from "./src/bots.mjs";
import { assertHas, column } from "./src/values.mjs";

const team = await startTeam({ env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1/32" } });
const { owner } = team;

const textOf = (manifest) =>
  typeof manifest === "string"
    ? manifest
    : JSON.stringify({ display_information: { name: "Lunch" }, ...manifest }, null, "\t");
const send = (bot, manifest, options, admin = owner) =>
  admin.send("PUT", `/bots/${bot.id}/manifest`, { manifest: textOf(manifest), ...options });
const apply = (bot, manifest, options) =>
  owner.ok("PUT", `/bots/${bot.id}/manifest`, { manifest: textOf(manifest), ...options });
const preview = (manifest, options) =>
  owner.ok("POST", "/bot-manifests/preview", { manifest: textOf(manifest), ...options });
const skipped = (report) => report.skipped.map(({ reason, name }) => `${reason} ${name}`);
const newCommand = () => team.newName("order").toLowerCase().replace(/\W/g, "");

/** The gateway's own URL stands in for the bot's, so that no request leaves the cluster. */
const BASE = `${team.cluster.url}/lunch`;

const lunch = (command) => `
display_information:
  name: Lunch
  background_color: 1e4000
features:
  bot_user: { display_name: Lunch bot, always_online: true }
  app_home:
    home_tab_enabled: true
  slash_commands:
    - command: /${command}
      url: &events https://<your host>/slack/events
      description: >
        Orders
        lunch
      should_escape: true
    - command: /${command}-menu
      url: \${PUBLIC_URL}/menu?day=today
      description: Zeigt das Menü
  shortcuts:
    - { name: No, type: message, callback_id: decline, description: Declines }
oauth_config:
  redirect_urls: [https://author.invalid:8443/slack/oauth_redirect]
  scopes:
    bot: [commands, chat:write, channels:read, users:read.email]
    user:
      # - search:read
settings:
  event_subscriptions:
    request_url: *events
    bot_events: [message.im, app_mention]
  interactivity:
    is_enabled: true
    message_menu_options_url: https://author.invalid/options
  socket_mode_enabled: false
  token_rotation_enabled: false
`;

test("a manifest sets up a bot exactly as its dry run says", async () => {
  const [bot, command] = [await newBot(team), newCommand()];
  await permit(team, bot, ["manage_rooms", "notify_everyone"]);
  const before = await botEntry(team, bot);
  const settings = {
    commands: [
      { name: command, description: "Orders lunch", should_escape: true },
      { name: `${command}-menu`, description: "Zeigt das Menü" },
    ],
    shortcuts: [{ name: "No", callback_id: "decline", type: "message" }],
    home: true,
    subscriptions: ["app_mention", "message.im"],
    permissions: ["public_rooms", "email_addresses", "notify_everyone"],
  };
  const urls = {
    events: `${BASE}/slack/events`,
    interactions: `${BASE}/slack/events`,
    options: `${BASE}/options`,
    commands: `${BASE}/slack/events`,
    command_urls: { [`${command}-menu`]: `${BASE}/menu?day=today` },
    redirects: [`${BASE}/slack/oauth_redirect`],
  };
  const planned = await apply(bot, lunch(command), { base_url: `${BASE}/`, dry_run: true });
  assert.deepEqual(planned, { applied: false, name: "Lunch bot", ...settings, urls, skipped: [] });
  assert.deepEqual(await botEntry(team, bot), before);

  const { secrets, ...report } = await apply(bot, lunch(command), { base_url: BASE });
  assert.deepEqual(report, { ...planned, applied: true });
  const entry = await botEntry(team, bot);
  assertHas(entry, settings);
  assertHas(entry.urls, urls);
  assert.deepEqual(await owner.ok("PUT", `/bots/${bot.id}/urls`, entry.urls), secrets);
  assert.deepEqual(skipped(await apply(bot, lunch(command))).length, 5, "its own commands are not taken");
  assert.deepEqual((await botEntry(team, bot)).urls, entry.urls, "without a base URL, its URLs stay");

  const socket = await apply(bot, { settings: { socket_mode_enabled: true } });
  assert.deepEqual(socket.urls.redirects, urls.redirects);
  const emptied = await botEntry(team, bot);
  assert.deepEqual([emptied.urls.events, emptied.commands, emptied.home], [undefined, undefined, undefined]);
  assert.deepEqual(emptied.without_events, ["message", "mention", "reaction", "member"]);
  await owner.ok("DELETE", `/bots/${bot.id}/urls`);
});

test("the manifest's own hosts are never saved", async () => {
  const bot = await newBot(team);
  const report = await apply(bot, lunch(newCommand()));
  assert.deepEqual(
    [report.urls, report.secrets, (await botEntry(team, bot)).urls],
    [{}, undefined, undefined],
  );
  assert.ok(skipped(report).includes("needs_base_url https://author.invalid/options"));
  const inSocketMode = lunch(newCommand()).replace("socket_mode_enabled: false", "socket_mode_enabled: true");
  assert.deepEqual((await preview(inSocketMode, { base_url: BASE })).urls, {
    redirects: [`${BASE}/slack/oauth_redirect`],
  });
});

test("a manifest's paths stay below the base URL", async () => {
  const oauth_config = { redirect_urls: ["https://author.invalid/../other", "YOUR_URL/%2e%2e/third?a=1"] };
  const { urls } = await apply(await newBot(team), { oauth_config }, { base_url: `${BASE}/bot` });
  assert.deepEqual(urls.redirects, [`${BASE}/bot/other`, `${BASE}/bot/third?a=1`]);
});

test("an import names what it skips, and applies the rest", async () => {
  const [bot, other] = [await newBot(team), await newBot(team)];
  const [taken, hooked, own] = [newCommand(), newCommand(), newCommand()];
  await configure(team, other, { commands: [taken] });
  await owner.ok("POST", "/outgoing-hooks", {
    name: team.newName("Hook"),
    command: hooked,
    url: BASE,
    secret: newSecret(),
  });
  const many = Array.from({ length: 25 }, (_, index) => `${own}-${index}`);
  const shortcut = (name, callback_id = name, type = "global") => ({ name, callback_id, type });
  const report = await apply(bot, {
    features: {
      slash_commands: [
        { command: `/${own}`, description: "é".repeat(101), usage_hint: "[dish]" },
        ...["remind", taken, hooked, "größe", own.toUpperCase(), ...many].map((name) => ({
          command: `/${name}`,
        })),
      ],
      shortcuts: [
        shortcut("Odd", "odd", "file"),
        ...[..."abcdefghijk"].map((id) => shortcut(id)),
        shortcut("Twin", "a"),
      ],
      unfurl_domains: ["example.org"],
      workflow_steps: [],
    },
    oauth_config: { scopes: { bot: ["chat:write", "calls:write"], user: ["search:read"] } },
    settings: {
      socket_mode_enabled: true,
      event_subscriptions: {
        bot_events: ["reaction_added", "function_executed"],
        user_events: ["message.im"],
      },
      incoming_webhooks: { incoming_webhooks_enabled: false },
      token_rotation_enabled: true,
    },
    functions: { order: { title: "Order" } },
    workflows: {},
  });
  assert.deepEqual(skipped(report), [
    "built_in_command /remind",
    `command_taken /${taken}`,
    `command_taken /${hooked}`,
    "invalid_command /größe",
    `invalid_command /${own}`,
    `too_many_commands /${own}-24`,
    `long_description /${own}`,
    "invalid_shortcut Odd",
    "invalid_shortcut Twin",
    "too_many_shortcuts k",
    "unsupported_feature functions",
    "unsupported_feature features.unfurl_domains",
    "unsupported_feature settings.token_rotation_enabled",
    "unsupported_feature features.slash_commands.usage_hint",
    "unsupported_event function_executed",
    "unsupported_scope calls:write",
    "user_event message.im",
    "user_scope search:read",
  ]);
  const entry = await botEntry(team, bot);
  assert.deepEqual(column(entry.commands, "name"), [own, ...many.slice(0, 24)].sort());
  assert.equal(entry.commands[0].description, "é".repeat(100));
  assert.deepEqual([entry.shortcuts.length, entry.subscriptions], [10, ["reaction_added"]]);
});

test("a byte order mark and Windows line endings change nothing", async () => {
  for (const text of [lunch(newCommand()), textOf({ features: { app_home: { home_tab_enabled: true } } })])
    assert.deepEqual(await preview(`\ufeff${text.replaceAll("\n", "\r\n")}`), await preview(text));
});

test("a rejected import names the cause and changes nothing", async () => {
  const [bot, valid] = [await newBot(team), lunch(newCommand())];
  const before = await botEntry(team, bot);
  const repeated = [..."bcdefghi"].map(
    (name, at) => `${name}: &${name} [${Array(9).fill(`*${"abcdefgh"[at]}`)}]`,
  );
  for (const [manifest, base_url, message] of [
    ["", "", /not a Slack app manifest/],
    ['{"name": "A web app", "icons": []}', "", /not a Slack app manifest/],
    ['{"display_information": {},}', "", /invalid JSON.*line 1/],
    ["display_information:\n  name: [Lunch\n", "", /invalid YAML.*line \d/],
    [{ features: { slash_commands: "/lunch" } }, "", /features\.slash_commands: invalid type/],
    [Buffer.from(valid, "utf16le").toString(), "", /UTF-16/],
    [`${valid}a: &a [x]\n${repeated.join("\n")}`, "", /invalid YAML/],
    [`${valid}a: ${"[".repeat(100)}${"]".repeat(100)}`, "", /invalid YAML/],
    [valid, "bot.example.org", /base_url/],
    [valid, `${BASE}?key=1`, /base_url/],
    [valid.replace("/options", `/${"o".repeat(5000)}`), BASE, /longer than 1024 bytes/],
  ]) {
    for (const dry_run of [true, false]) {
      const { status, body } = await send(bot, manifest, { base_url, dry_run });
      assert.equal(status, 400, `${message}`);
      assert.match(body.error.message, message);
    }
  }
  for (const dry_run of [true, false]) assert.equal((await send(owner, valid, { dry_run })).status, 404);
  const admin = await newPerson(team);
  assert.equal((await send(bot, valid, { dry_run: true }, admin)).status, 403);
  await owner.ok("PATCH", `/people/${admin.id}`, { role: "admin" });
  await newRoom(team, [bot], { private: true });
  assert.equal(
    (await send(bot, valid, { base_url: BASE }, admin)).status,
    403,
    "only an owner may set its URLs",
  );
  assert.deepEqual(await botEntry(team, bot), before);
});
