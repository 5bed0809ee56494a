// An app as one writes it for Slack. harbour.py does the same.

import { App } from "@slack/bolt";

const {
  SLACK_BOT_TOKEN: token,
  SLACK_APP_TOKEN: appToken,
  SLACK_SIGNING_SECRET: signingSecret,
} = process.env;
const app = new App(signingSecret ? { token, signingSecret } : { token, appToken, socketMode: true });

app.event("app_mention", async ({ event, client, say, sayStream, setStatus }) => {
  const { channel, ts, user } = event;
  const wish = event.text.split(" ").at(-1);
  if (wish === "hello") {
    await say({ text: `Hello, *dear* <@${user}>`, thread_ts: ts });
    await client.reactions.add({ channel, timestamp: ts, name: "eyes" });
  } else if (wish === "chart") {
    const file = Buffer.from(Array.from({ length: 1_500_000 }, (_, index) => index % 251));
    const place = { channel_id: channel, thread_ts: ts };
    await client.filesUploadV2({ ...place, file, filename: "tides ä.bin", initial_comment: "The tides" });
  } else if (wish === "whisper") {
    await client.chat.postEphemeral({ channel, user, text: "Only for you" });
  } else if (wish === "story") {
    await setStatus("is thinking");
    const stream = sayStream({ buffer_size: 1 });
    for (let number = 1; number <= 40; number += 1) await stream.append({ markdown_text: `**${number}** ` });
    await stream.stop({ markdown_text: "The end." });
  } else if (wish === "briefly") {
    const stream = sayStream();
    await stream.append({ markdown_text: "Yes." });
    await stream.stop();
  } else if (wish === "count") {
    let count = 0;
    for await (const page of client.paginate("conversations.history", { channel, limit: 2 })) {
      count += page.messages.length;
    }
    await say({ text: `${count} messages`, thread_ts: ts });
  }
});

app.message("echo", ({ message, say }) => say(`${message.text}!`));

app.command("/berth", async ({ ack, command, say }) => {
  await ack(`Looking for berth ${command.text}`);
  const label = { type: "plain_text", text: "Book" };
  const button = { type: "button", action_id: "book", value: command.text, text: label };
  await say({ text: "A berth is free", blocks: [{ type: "actions", elements: [button] }] });
});

app.action("book", async ({ ack, action, body, respond }) => {
  await ack();
  await respond({ text: `<@${body.user.id}> has berth ${action.value}`, replace_original: true });
});

await app.start({ host: "127.0.0.1", port: process.env.PORT });
