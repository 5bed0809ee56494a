// Prints each message that it handles. logbook.py does the same.

import { App } from "@slack/bolt";

const app = new App({
  token: process.env.SLACK_BOT_TOKEN,
  appToken: process.env.SLACK_APP_TOKEN,
  socketMode: true,
});

app.message(async ({ body, message }) => {
  console.log(JSON.stringify({ id: body.event_id, text: message.text }));
});

await app.start();
