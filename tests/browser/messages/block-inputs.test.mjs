// Every Block Kit input element can be filled in, and the bot receives the values in Slack's format.

import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";
import { actions, button, mrkdwn, plain, SocketBot, section } from "../src/socket-bot.mjs";

const { cluster, users } = await setUp({ users: [["ann", { timezoneId: "Asia/Tokyo" }]] });
const [ann] = users;
const { page } = ann;
let bot;
let channel;

before(async () => {
  bot = await SocketBot.create(ann, cluster, "Travel");
  channel = await bot.invitedBy(ann);
  await bot.connect();
});
afterEach(() => assert.deepEqual(bot.waiting.splice(0), [], "the bot got nothing else"));
after(() => bot?.socket?.terminate());

const SIZES = { phone: [360, 800], desktop: [1280, 900] };
/** With the default that the server adds, as Slack does. */
const label = (text) => ({ ...plain(text), emoji: true });
const [oslo, lima] = ["Oslo", "Lima"].map((name) => ({ text: label(name), value: name.toLowerCase() }));
const rome = {
  text: { ...mrkdwn("*Rome*"), verbatim: false },
  description: label("<b>Italy</b>"),
  value: "rome",
};
const options = [oslo, lima];
/** Its label and `block_id` are its type. */
const input = (type, element, more) => ({
  type: "input",
  block_id: type,
  label: plain(type),
  element: { type, action_id: "a", ...element },
  ...more,
});
const field = (name) => page.getByLabel(name, { exact: true });
const press = (name) => page.getByRole("button", { name, exact: true }).click();
const fill = (text) => (type) => field(type).fill(text);
const check = (name) => (type) => field(type).getByText(name).click();
const pick =
  (...names) =>
  async (type) => {
    await field(type).click();
    const dialog = page.getByRole("dialog", { name: type });
    const isMultiple = type.startsWith("multi_");
    for (const name of names) {
      await dialog.getByLabel("Search").fill(name);
      if (type.includes("external")) assert.equal((await bot.next({ options })).value, name);
      await dialog.getByRole(isMultiple ? "checkbox" : "button", { name }).click();
    }
    if (type === "multi_conversations_select") await checkScreen(page, "block-picker", SIZES);
    if (isMultiple) await press("Done");
    await expect(dialog).toHaveCount(0);
    await expect(field(type)).toBeFocused();
  };

test("a modal with every element keeps its values through an update and submits them", async () => {
  await bot.ok("chat.postMessage", { channel, blocks: [actions(button("Book"))] });
  await press("Book");
  const { trigger_id, user } = await bot.next();
  const { user_id: botUser } = await bot.ok("auth.test");
  const rich_text_value = {
    type: "rich_text",
    elements: [{ type: "rich_text_section", elements: [{ type: "text", text: "Notes" }] }],
  };
  const option_groups = [{ label: plain("Cities"), options }];
  const elements = [
    ["plain_text_input", { multiline: true, min_length: 3 }, fill("a <b>\nc"), { value: "a <b>\nc" }],
    ["email_text_input", {}, fill("ann@example.com"), { value: "ann@example.com" }],
    ["url_text_input", {}, fill("https://example.com"), { value: "https://example.com" }],
    ["number_input", { is_decimal_allowed: true, max_value: "9" }, fill("1,5"), { value: "1.5" }],
    ["rich_text_input", {}, fill("Notes"), { rich_text_value }],
    [
      "checkboxes",
      { options: [oslo, rome], initial_options: [oslo] },
      check("<b>Italy</b>"),
      { selected_options: [oslo, rome] },
    ],
    ["radio_buttons", { options }, check("Lima"), { selected_option: lima }],
    ["datepicker", { initial_date: "2030-01-01" }, fill("2030-02-03"), { selected_date: "2030-02-03" }],
    ["timepicker", { timezone: "UTC" }, fill("09:30"), { selected_time: "09:30", timezone: "UTC" }],
    ["datetimepicker", {}, fill("2030-01-01T09:00"), { selected_date_time: Date.UTC(2030, 0) / 1000 }],
    [
      "static_select",
      { option_groups },
      (type) => field(type).selectOption("Lima"),
      { selected_option: lima },
    ],
    ["multi_static_select", { option_groups }, pick("Lima", "Oslo"), { selected_options: [lima, oslo] }],
    ["external_select", {}, pick("Lima"), { selected_option: lima }],
    ["multi_external_select", { initial_options: [oslo] }, pick("Lima"), { selected_options: options }],
    ["users_select", {}, pick(user.name), { selected_user: user.id }],
    [
      "multi_users_select",
      { initial_users: [user.id] },
      pick("Travel"),
      { selected_users: [user.id, botUser] },
    ],
    ["channels_select", {}, pick("general"), { selected_channel: channel }],
    ["multi_channels_select", {}, pick("general"), { selected_channels: [channel] }],
    [
      "conversations_select",
      { default_to_current_conversation: true },
      (type) => expect(field(type)).toHaveText("#general"),
      { selected_conversation: channel },
    ],
    [
      "multi_conversations_select",
      {},
      pick("general", "Travel"),
      { selected_conversations: [channel, botUser] },
    ],
  ];
  const blocks = [
    ...elements.map(([type, element]) => input(type, element)),
    input("file_input", {}, { optional: true, hint: plain("Your ticket") }),
  ];
  const view = { type: "modal", title: plain("Trip"), submit: plain("Order"), blocks };
  const opened = await bot.ok("views.open", { trigger_id, view });

  const mistakes = [
    ["plain_text_input", "ab", "Enter at least 3 characters."],
    ["email_text_input", "ann", "Enter a valid email address."],
    ["number_input", "10", "Enter 9 or less."],
    ["url_text_input", "", "This field is required."],
  ];
  for (const [type, typed] of mistakes) await field(type).fill(typed);
  await press("Order");
  for (const [type, , error] of mistakes) await expect(field(type)).toHaveAccessibleDescription(error);
  await expect(page.getByText("This type of field isn't supported.")).toBeVisible();
  await checkScreen(page, "block-input-errors", SIZES);

  for (const [type, , enter] of elements) await enter(type);
  await bot.ok("views.update", {
    view_id: opened.view.id,
    view: { ...view, blocks: [section("Updated"), ...blocks] },
  });
  await expect(page.getByText("Updated", { exact: true })).toBeVisible();
  await checkScreen(page, "block-inputs", SIZES);
  await press("Order");
  const expected = [...elements, ["file_input", {}, undefined, { files: [] }]].map(([type, , , value]) => [
    type,
    { a: { type, ...value } },
  ]);
  assert.deepEqual((await bot.next()).view.state.values, Object.fromEntries(expected));
  await expect(page.getByRole("dialog")).toHaveCount(0);
});

test("fields in a message send an action only for a finished, confirmed change", async () => {
  const confirm = {
    title: plain("Sure?"),
    text: plain("It costs more."),
    confirm: plain("Yes"),
    deny: plain("No"),
  };
  const dispatch_action_config = { trigger_actions_on: ["on_character_entered"] };
  const blocks = [
    input("plain_text_input", {}, { dispatch_action: true }),
    input("number_input", { dispatch_action_config }, { dispatch_action: true }),
    actions(
      { type: "datepicker", placeholder: plain("Day") },
      { type: "checkboxes", options: [oslo, rome] },
      { type: "radio_buttons", options, confirm },
    ),
  ];
  await bot.ok("chat.postMessage", { channel, blocks });
  const next = async () => (await bot.next()).actions[0];
  await field("plain_text_input").pressSequentially("Hi there\n");
  assert.equal((await next()).value, "Hi there");
  await field("number_input").fill("7");
  assert.equal((await next()).value, "7");
  await field("Day").pressSequentially("02022030\n");
  assert.equal((await next()).selected_date, "2030-02-02");

  // The second change happens while the bot is still working on the first.
  await page.getByRole("checkbox", { name: "Oslo" }).click();
  await page.getByText("Rome", { exact: true }).click();
  assert.deepEqual(
    [(await next()).selected_options, (await next()).selected_options],
    [[oslo], [oslo, rome]],
  );

  const radio = page.getByRole("radio", { name: "Lima" });
  await radio.click();
  await press("No");
  await expect(radio).not.toBeChecked();
  await radio.click();
  await press("Yes");
  assert.deepEqual((await next()).selected_option, lima);
  await checkScreen(page, "block-inputs-message", SIZES);
});
