// An app on Bolt for JavaScript that has no token, and gets one by OAuth.

import { App } from "@slack/bolt";

const { env } = process;
const app = new App({
  signingSecret: env.SLACK_SIGNING_SECRET,
  clientId: env.SLACK_CLIENT_ID,
  clientSecret: env.SLACK_CLIENT_SECRET,
  stateSecret: "only for tests",
  scopes: ["app_mentions:read", "chat:write", "commands", "users:read"],
  installerOptions: { authorizationUrl: env.AUTHORIZATION_URL },
});

app.event("app_mention", async ({ event, say }) => {
  await say(`Ahoy ${event.text.split(" ").at(-1)}`);
});

app.command(/.*/, async ({ ack, command, say }) => {
  await ack();
  await say(`Berth ${command.text}`);
});

await app.start({ port: Number(env.PORT), host: "127.0.0.1" });
