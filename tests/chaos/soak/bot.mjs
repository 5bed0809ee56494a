// A Bolt app that answers "ping 7" with "pong 7" over Socket Mode.

import assert from "node:assert/strict";

import { App } from "@slack/bolt";

const { SLACK_API_URL: slackApiUrl, BOT_TOKEN: token } = process.env;
// Without this URL the SDK would call Slack.
assert.match(slackApiUrl, /^http:\/\/127\.0\.0\.1:/);

const app = new App({
  token: `xoxb-${token}`,
  appToken: `xapp-${token}`,
  socketMode: true,
  clientOptions: { slackApiUrl, retryConfig: { retries: 300, factor: 1 } },
});
app.message(/^ping/, ({ message, say }) => say(message.text.replace("ping", "pong")));
await app.start();
