// The authenticator app and the recovery codes: set-up, the second step, and a team that requires a factor.

import assert from "node:assert/strict";
import { text } from "node:stream/consumers";

import { Authenticator } from "../src/authenticator.mjs";
import { expect } from "../../support/expect.mjs";
import { testWith } from "../../support/not-run.mjs";
import { checkScreen } from "../src/screens.mjs";
import {
  addApp,
  addPasskey,
  enterCode,
  enterPassword,
  expectSignedIn,
  signOut,
  takeRecoveryCodes,
} from "../src/sign-in-steps.mjs";
import { PHONE, setUpTeam } from "../src/sign-in-team.mjs";
import { TotpApp } from "../../support/totp.mjs";

const team = await setUpTeam();

testWith(
  "oathtool",
  "sets up an app, and shows the recovery codes although their answer is lost",
  async (t) => {
    const ann = await team.signUp(t, "ann", { permissions: ["clipboard-read", "clipboard-write"] });
    const clipboard = () => ann.page.evaluate(() => navigator.clipboard.readText());
    await ann.id("open-sign-in").click();
    await expect(ann.page.getByText("Email isn't set up on this server")).toBeVisible();
    await ann.id("app-set-up").click();
    const key = new URL(await ann.id("app-link").getAttribute("href")).searchParams.get("secret");
    await ann.id("app-key-copy").click();
    await expect.poll(clipboard).toBe(key);
    const isInside = await ann.id("app-qr").evaluate((svg) => {
      const [code, frame] = [svg.firstChild.getBBox(), svg.viewBox.baseVal];
      return code.x - frame.x === 4 && frame.width - code.width === 8 && frame.height - code.height === 8;
    });
    assert.ok(isInside, "the QR code has its quiet zone on all sides");
    const app = new TotpApp(key);
    await ann.id("app-code").fill(await app.wrong());
    await ann.id("app-submit").click();
    await expect(ann.id("app-code-hint")).toContainText("That code doesn't match");
    await checkScreen(ann.page, "app-setup");

    await team.loseAnswer(t, "/me/totp", async () => {
      await ann.id("app-code").fill(await app.next());
      await ann.id("app-submit").click();
      await ann.id("recovery-codes").waitFor();
    });
    await checkScreen(ann.page, "recovery-codes");
    await ann.page.keyboard.press("Escape");
    await ann.id("unsaved-keep").click();
    await ann.id("recovery-copy").click();
    const [download] = await Promise.all([
      ann.page.waitForEvent("download"),
      ann.id("recovery-download").click(),
    ]);
    const file = await text(await download.createReadStream());
    const codes = await takeRecoveryCodes(ann);
    assert.equal(file, `Recovery codes for ann at ${team.url}\n\n${codes.join("\n")}\n`);
    assert.equal(await clipboard(), codes.join("\n"));

    await signOut(ann);
    await enterPassword(ann, "ann");
    await ann.id("proof-by-recovery").click();
    await enterCode(ann, codes[0]);
    await expectSignedIn(ann, "ann");
  },
);

testWith(
  "oathtool",
  "the password goes to one gateway and the code to the other, and counts once",
  async (t) => {
    const { app } = await addApp(await team.signUp(t, "ben"));
    const phone = await team.visit(t, PHONE);
    await enterPassword(phone, "ben");
    await expect(phone.id("proof-code")).toBeFocused();
    await expect(phone.id("proof-code")).toHaveAttribute("autocomplete", "one-time-code");
    await expect(phone.id("proof-code")).toHaveAttribute("inputmode", "numeric");
    await team.killFirstGateway(t);
    await phone.page.reload();
    await enterCode(phone, "12");
    await expect(phone.id("proof-code-hint")).toHaveText("Enter the 6-digit code.");
    await enterCode(phone, await app.wrong());
    await expect(phone.id("proof-code-hint")).toContainText("wrong or already used");
    await checkScreen(phone.page, "second-step");
    const code = await app.next();
    await enterCode(phone, `${code.slice(0, 3)} ${code.slice(3)}`);
    await expectSignedIn(phone, "ben");

    const other = await team.visit(t);
    await enterPassword(other, "ben");
    await enterCode(other, code);
    await expect(other.id("proof-code-hint")).toContainText("wrong or already used");
  },
);

testWith("oathtool", "a code whose gateway dies before it answers still signs in", async (t) => {
  const cat = await team.signUp(t, "cat");
  const { app } = await addApp(cat);
  await signOut(cat);
  await enterPassword(cat, "cat");
  await team.loseAnswer(t, "/sign-in/second-factor", async () => {
    await enterCode(cat, await app.next());
    await expectSignedIn(cat, "cat");
  });
});

testWith(
  "oathtool",
  "a recovery code works once, across a dying gateway, and new codes end the old",
  async (t) => {
    const dan = await team.signUp(t, "dan");
    const { codes } = await addApp(dan);
    await signOut(dan);
    await enterPassword(dan, "dan");
    await dan.id("proof-by-recovery").click();
    await team.loseAnswer(t, "/sign-in/second-factor", async () => {
      await enterCode(dan, codes[0]);
      await expect(dan.id("toast")).toContainText("That recovery code is now used up");
    });
    await dan.id("open-sign-in").click();
    await expect(dan.id("recovery-left")).toHaveText("You have 9 unused codes.");

    const other = await team.visit(t);
    await enterPassword(other, "dan");
    await other.id("proof-by-recovery").click();
    await enterCode(other, codes[0]);
    await expect(other.id("proof-code-hint")).toHaveText("That recovery code is wrong or already used.");
    await dan.id("recovery-renew").click();
    await dan.id("confirm").click();
    const renewed = await takeRecoveryCodes(dan);
    await expect(dan.id("recovery-left")).toHaveText("You have 10 unused codes.");
    await other.page.reload();
    await other.id("proof-by-recovery").click();
    await enterCode(other, codes[1]);
    await expect(other.id("proof-code-hint")).toHaveText("That recovery code is wrong or already used.");
    await enterCode(other, renewed[0]);
    await expectSignedIn(other, "dan");
  },
);

testWith("oathtool", "wrong codes lock the app, and a recovery code still works", async (t) => {
  const eve = await team.signUp(t, "eve");
  const { app, codes } = await addApp(eve);
  await signOut(eve);
  await enterPassword(eve, "eve");
  for (let attempt = 0; attempt < 5; attempt += 1) {
    await Promise.all([eve.page.waitForResponse(/second-factor$/), enterCode(eve, await app.wrong())]);
    await expect(eve.id("proof-submit")).toHaveAttribute("aria-disabled", "false");
  }
  await enterCode(eve, await app.next());
  await expect(eve.id("proof-code-hint")).toContainText("Too many wrong codes");
  await eve.id("proof-by-recovery").click();
  await enterCode(eve, codes[0]);
  await expectSignedIn(eve, "eve");
});

testWith("oathtool", "the second step leads back, and ends with the removal of the app", async (t) => {
  const fay = await team.signUp(t, "fay");
  const { app } = await addApp(fay);
  const other = await team.visit(t);
  await enterPassword(other, "fay");
  await other.id("sign-in-back").click();
  await expect(other.id("sign-in-name")).toBeFocused();
  await enterPassword(other, "fay");
  await other.id("proof-code").waitFor();
  await other.context.clearCookies();
  await enterCode(other, await app.next());
  await expect(other.id("sign-in-failure")).toHaveText("That took too long. Sign in again.");

  await fay.id("app-remove").click();
  await expect(fay.page.getByText("This turns off two-factor authentication")).toBeVisible();
  await fay.id("confirm").click();
  await expect(fay.id("app-set-up")).toBeVisible();
  await expect(fay.id("recovery-left")).toBeHidden();
  await enterPassword(other, "fay");
  await expectSignedIn(other, "fay");
});

testWith("oathtool", "a required factor takes the place of the chat, and the draft waits", async (t) => {
  await addPasskey(team.owner);
  const gus = await team.signUp(t, "gus");
  await gus.id("composer").fill("half a thought");
  await team.setPolicy({ second_factor: "all" });
  t.after(() => team.setPolicy());
  await expect(gus.id("required-factor")).toContainText("requires two-factor authentication");
  await checkScreen(gus.page, "required-factor");
  await gus.id("required-sign-out").click();
  await enterPassword(gus, "gus");
  await gus.id("required-factor").waitFor();
  await team.setPolicy();
  await gus.id("composer").waitFor();
  await team.setPolicy({ second_factor: "all" });
  await gus.id("app-set-up").click();
  await gus.id("required-other").click();
  await gus.id("app-set-up").click();
  await checkScreen(gus.page, "required-app");
  await gus.id("app-code").fill(await new TotpApp(await gus.id("app-key").textContent()).next());
  await gus.id("app-code").press("Enter");
  await gus.id("recovery-codes").waitFor();
  await checkScreen(gus.page, "required-codes");
  await takeRecoveryCodes(gus);
  await expect(gus.id("composer")).toHaveValue("half a thought");
  await gus.id("composer").press("Enter");
  await team.owner.sees("half a thought");
  await gus.id("open-sign-in").click();
  await gus.id("app-remove").click();
  await expect(gus.page.locator(".hint-error:visible")).toContainText(
    "Add another method before you remove this one",
  );

  const newcomer = await team.signUp(t, "hal", PHONE);
  await Authenticator.attach(newcomer.page);
  await newcomer.id("passkey-add").tap();
  await takeRecoveryCodes(newcomer);
  await newcomer.sees("half a thought");
});
