// Prints each message that it handles. logbook.py does the same.

import { App } from "@slack/bolt";

const {
  SLACK_BOT_TOKEN: token,
  SLACK_APP_TOKEN: appToken,
  SLACK_SIGNING_SECRET: signingSecret,
} = process.env;
const app = new App(signingSecret ? { token, signingSecret } : { token, appToken, socketMode: true });

app.message(async ({ body, message }) => {
  console.log(JSON.stringify({ id: body.event_id, text: message.text }));
});

await app.start({ host: "127.0.0.1", port: process.env.PORT });
