// Mails about unread messages: only to a confirmed address, and until the person says no.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { MailServer } from "../../support/servers/mail-server.mjs";
import { setUp } from "../src/setup.mjs";

const server = await MailServer.start();
after(() => server.stop());
const { cluster, users } = await setUp({
  cluster: {
    env: {
      CHATTERBOX_GATEWAY_SMTP_URL: server.url,
      CHATTERBOX_GATEWAY_MAIL_FROM: "Chat <chat@example.org>",
      CHATTERBOX_GATEWAY_PUBLIC_URL: "http://chat.example.org/team",
      CHATTERBOX_GATEWAY_MAIL_AFTER_MINUTES: "0",
      CHATTERBOX_GATEWAY_MAIL_HOURS: "0",
    },
  },
  users: ["ann", "bob"],
});
const [ann, bob] = users;

/** Opens the link of a mail and presses its button. */
async function follow(link) {
  assert.ok(link.startsWith("http://chat.example.org/team/api/v1/mail/"), link);
  const page = await bob.context.newPage();
  const address = cluster.url + new URL(link).pathname.replace("/team", "");
  await page.goto(address);
  await page.getByRole("button").click();
  await page.getByText("Done.").waitFor();
  await page.close();
}

test("asks the owner of an address, sends what was missed, and ends on request", async () => {
  await ann.id("notifications").click();
  await ann.id("notification-email").fill("nobody");
  await ann.id("email-save").click();
  await ann.page.getByText("Enter a valid email address.").first().waitFor();
  await ann.id("notification-email").fill("ann@example.org");
  await ann.id("email-save").click();
  const question = await server.next();
  assert.match(question, /^To: ann@example\.org$/m);
  await follow(/^http\S+$/m.exec(question)[0]);
  await ann.page.reload();
  await ann.id("notifications").click();
  await ann.id("email-address").getByText("ann@example.org").waitFor();
  // Someone at the page needs no mail.
  await ann.page.goto("about:blank");
  await bob.send("@ann the **bücher** are here");
  const reminder = await server.next();
  assert.match(reminder, /^Subject: You have an unread message$/m);
  assert.match(reminder, /^#general \(1\)\n {2}bob: @ann the \*\*bücher\*\* are here$/m);
  assert.match(reminder, /^List-Unsubscribe-Post: List-Unsubscribe=One-Click$/m);
  await follow(/^Unsubscribe from these emails: (\S+)$/m.exec(reminder)[1]);
});
