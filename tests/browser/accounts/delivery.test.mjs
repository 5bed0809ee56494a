// An admin sees whether mail leaves the chat, sends a test mail, and reads why it failed.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { MailServer } from "../../support/servers/mail-server.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const server = await MailServer.start();
after(() => server.stop());
const { users } = await setUp({
  cluster: {
    env: {
      CHATTERBOX_GATEWAY_SMTP_URL: server.url,
      CHATTERBOX_GATEWAY_MAIL_FROM: "Chat <chat@example.org>",
      CHATTERBOX_GATEWAY_PUBLIC_URL: "http://chat.example.org",
    },
  },
  users: ["Olga"],
});
const [olga] = users;

async function sendTestMail(email) {
  await olga.id("test-mail").fill(email);
  await olga.id("test-mail-send").click();
}

test("lists every kind of job", async () => {
  await olga.id("open-delivery").click();
  for (const kind of ["push", "webhook", "reminder", "retention"]) await olga.id(`job-${kind}`).waitFor();
  await expect(olga.id("job-mail")).toContainText("Nothing sent yet");
});

test("refuses an address that is none, at its field", async () => {
  await sendTestMail("nobody");
  await expect(olga.id("test-mail")).toHaveAccessibleDescription("Enter a valid email address.");
  await expect(olga.id("test-mail")).toHaveAttribute("aria-invalid", "true");
});

test("shows the refusal of the mail server as text, also on a phone", async () => {
  const reason = `<b>unknown</b>-${"x".repeat(80)}`;
  server.refusal = `550 ${reason}`;
  await sendTestMail("olga@example.org");
  await expect(olga.id("test-mail-hint")).toContainText(reason);
  await checkScreen(olga.page, "delivery-refused", { phone: [360, 740], desktop: [1280, 800] });
});

test("sends a test mail, and records it in the audit log", async () => {
  server.refusal = undefined;
  await sendTestMail("olga@example.org");
  assert.match(await server.next(), /^To: olga@example\.org$/m);
  await expect(olga.id("test-mail-hint")).toContainText("accepted the email to olga@example.org");
  await olga.id("open-audit").click();
  await expect(olga.id("audit-entry").first()).toContainText("Olga sent a test email");
});
