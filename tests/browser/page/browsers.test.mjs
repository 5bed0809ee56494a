// What browsers, their storage and proxies do to a page that is open for weeks.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { Person } from "../src/page.mjs";
import { startProxy } from "../../support/servers/proxy.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ users: ["alice"] });
const [alice] = users;

/** Opens a page in which a script runs before each load. The service worker would hide requests. */
async function open(name, prepare, options = {}) {
  const person = await Person.visit(browser, cluster, "about:blank", {
    serviceWorkers: "block",
    ...options,
  });
  users.push(person);
  person.name = name;
  await person.context.addInitScript(prepare);
  await person.page.goto(cluster.url);
  await person.showForm("sign-up");
  await person.id("sign-up-name").fill(name);
  await person.id("sign-up-password").fill("correct horse battery");
  await person.id("sign-up-submit").click();
  await person.id("composer").waitFor();
  return person;
}

test("loads the page again when the file of a dialog is gone, and keeps the draft", async () => {
  const bert = await open("bert", () => {});
  // As after an upgrade: the page is older than the gateway.
  let is_gone = true;
  let loads = 0;
  await bert.page.route("**/assets/extras-*.js", (route) =>
    is_gone ? route.fulfill({ status: 404 }) : route.fallback(),
  );
  bert.page.on("load", () => {
    loads += 1;
  });
  await bert.page.reload();
  await bert.id("composer").fill("half a thought");
  const reloaded = bert.page.waitForEvent("load");
  await bert.id("account").click();
  await reloaded;
  await bert.id("composer").waitFor();
  await expect(bert.id("composer")).toHaveValue("half a thought");

  // It is still missing. The page does not reload in a loop, but says what to do.
  await bert.id("account").click();
  await bert.id("reload").waitFor();
  assert.equal(loads, 2);
  is_gone = false;
  await bert.id("reload").click();
  await bert.page.waitForEvent("load");
  await bert.id("account").click();
  await bert.id("open-security").waitFor();
});

test("works on after an upgrade, and loads the page again for what it lacks", async () => {
  const gina = await open("gina", () => {});
  // What the page needs later is loaded right after its start.
  await gina.page.waitForLoadState("networkidle");
  await gina.page.route("**/assets/**", (route) => route.fulfill({ status: 404 }));
  await gina.send("```js\nconst answer = 42;\n```");
  await gina.sees("const answer");
  await gina.act("const answer", "reply");
  await gina.id("reply-field").fill("half a reply");
  await gina.id("close-panel").click();
  for (const dialog of ["open-help", "new-room", "browse-rooms"]) {
    await gina.id(dialog).click();
    await gina.page.locator("dialog[open] h2").waitFor();
    await gina.page.keyboard.press("Escape");
  }
  await gina.act("const answer", "edit");
  await gina.id("edit-field").fill("const answer = 43;");
  await gina.id("composer").fill("half a thought :smi");

  // The other language was never loaded.
  await gina.page.unroute("**/assets/**");
  await gina.page.route("**/assets/de-*.js", (route) => route.fulfill({ status: 404 }), { times: 1 });
  const reloaded = gina.page.waitForEvent("framenavigated");
  await gina.id("open-account-menu").click();
  await gina.id("language").selectOption("de");
  await reloaded;
  await gina.page.locator('html[lang="de"]').waitFor();
  await expect(gina.id("composer")).toHaveValue("half a thought :smi");
  await gina.act("const answer", "edit");
  await expect(gina.id("edit-field")).toHaveValue("const answer = 43;");
  await gina.page.keyboard.press("Escape");
  await gina.act("const answer", "reply");
  await expect(gina.id("reply-field")).toHaveValue("half a reply");
});

test("loads the page again if another version of the gateway answered for its files", async () => {
  const page = await (await browser.newContext({ serviceWorkers: "block" })).newPage();
  let refused = 0;
  await page.route("**/assets/*.js", (route) => {
    refused += 1;
    return refused < 4 ? route.fulfill({ status: 404 }) : route.fallback();
  });
  await page.goto(cluster.url);
  await page.getByTestId("sign-up-lead").waitFor();
  assert.ok(refused >= 4);
  await page.context().close();
});

test("starts without errors if the rooms arrive before the texts", async () => {
  const tess = await open("tess", () => {});
  await tess.page.goto("about:blank");
  // The first render then opens a room, and so renders again while its lazy components are still loading.
  const roomsArrived = tess.page
    .waitForEvent("websocket")
    .then((socket) => socket.waitForEvent("framereceived", ({ payload }) => JSON.parse(payload).t === "live"));
  await tess.page.route("**/assets/en-*.js", async (route) => {
    await roomsArrived;
    await settle(tess.page);
    await route.fallback();
  });
  await tess.page.goto(cluster.url);
  await tess.send("After a slow start");
  await alice.sees("After a slow start");
  assert.deepEqual(tess.errors, []);
});

test("closes a dialog whose file is still loading", async () => {
  const uma = await open("uma", () => {});
  const held = [];
  await uma.page.route("**/assets/extras-*.js", (route) => held.push(route));
  await uma.page.reload({ waitUntil: "commit" });
  const dialog = uma.page.locator("dialog[open]");
  await uma.id("account").click();
  await expect(dialog).toContainText("Loading");
  await dialog.getByRole("button").click();
  await expect(dialog).toHaveCount(0);
  await uma.send("While the settings load");
  await alice.sees("While the settings load");

  await uma.id("account").click();
  await expect(dialog).toContainText("Loading");
  for (const route of held) await route.fallback();
  await uma.id("open-security").waitFor();
});

async function openWithPendingChunk(name) {
  const user = await open(name, () => {});
  // A download that the reload interrupts would count as a failure.
  await user.page.waitForLoadState("networkidle");
  const held = [];
  await user.page.route("**/assets/parts-*.js", (route) => held.push(route));
  await user.page.reload({ waitUntil: "commit" });
  await user.id("composer").waitFor();
  await settle(user.page);
  return { user, held, dialog: user.page.locator("dialog[open]") };
}

for (const [name, openField, field] of [
  ["palette", (user) => user.id("composer").press("Control+k"), "palette-field"],
  ["search", (user) => user.id("search").click(), "search-field"],
]) {
  test(`keeps text out of the composer while the ${name} is loading`, async () => {
    const { user, held, dialog } = await openWithPendingChunk(`slow-${name}`);
    for (const close of [() => user.page.evaluate(() => history.back()), () => user.page.keyboard.press("Escape")]) {
      await openField(user);
      await expect(dialog).toContainText("Loading");
      await close();
      await expect(dialog).toHaveCount(0);
    }

    await openField(user);
    // Space and Enter activate a focused button.
    await user.page.keyboard.type("secret plans\nsecret plans", { delay: 30 });
    await expect(user.id("composer")).toHaveValue("");
    for (const route of held) await route.fallback();
    await expect(user.id(field)).toBeFocused();
  });

  test(`keeps text out of the composer if the ${name} fails to load`, async () => {
    const { user, held, dialog } = await openWithPendingChunk(`failed-${name}`);
    await openField(user);
    await expect(dialog).toContainText("Loading");
    await user.page.route("**/assets/parts-*.js", (route) => route.abort());
    for (const route of held) await route.abort();
    await expect(dialog).toContainText("could not be loaded");
    await user.page.keyboard.type("secret plans\nsecret plans", { delay: 30 });
    await expect(dialog).toContainText("could not be loaded");
    await expect(user.id("composer")).toHaveValue("");
  });
}

test("keeps the focus in the search field after a reload", async () => {
  const vera = await open("vera", () => {});
  await vera.id("search").click();
  await expect(vera.id("search-field")).toBeFocused();
  await vera.page.waitForLoadState("networkidle");
  await vera.page.reload();
  await vera.id("composer").waitFor();
  await expect(vera.id("search-field")).toBeFocused();
});

test("says so when it cannot show anything", async () => {
  const page = await (await browser.newContext({ serviceWorkers: "block" })).newPage();
  await page.route("**/assets/parts-*.js", (route) => route.fulfill({ status: 404 }));
  await page.goto(cluster.url);
  await page.getByTestId("reload").waitFor();
  await page.unroute("**/assets/parts-*.js");
  await page.getByTestId("reload").click();
  await page.getByTestId("sign-up-lead").waitFor();
  await page.context().close();
});

test("opens a lost database again, and sends without one", async () => {
  const carla = await open("carla", () => {
    window.asked = 0;
    StorageManager.prototype.persist = async () => {
      window.asked += 1;
      return true;
    };
    const { transaction } = IDBDatabase.prototype;
    // How often the database fails.
    window.failures = 0;
    IDBDatabase.prototype.transaction = function (...options) {
      if (window.failures === 0) return transaction.apply(this, options);
      window.failures -= 1;
      throw new DOMException("Connection to Indexed Database server lost", "UnknownError");
    };
  });
  assert.equal(await carla.page.evaluate(() => window.asked), 0);
  await carla.page.evaluate(() => {
    window.failures = 1;
  });
  await carla.send("back from another app");
  await alice.sees("back from another app");
  assert.equal(await carla.id("toast").count(), 0);

  await carla.context.setOffline(true);
  await carla.page.evaluate(() => {
    window.failures = Infinity;
  });
  await carla.send("only in memory");
  await carla.id("toast").filter({ hasText: "Keep this page open" }).waitFor();
  await asksBeforeClosing(carla);
  await carla.act("back from another app", "pin");
  await carla.id("waiting").waitFor();
  await carla.context.setOffline(false);
  await alice.sees("only in memory", 30_000);
  assert.equal(await carla.page.evaluate(() => window.asked), 1, "asked once to keep the storage");
});

/** Tries to close the page, and stays when the browser asks. */
async function asksBeforeClosing(person) {
  const dialog = person.page.waitForEvent("dialog");
  await person.page.close({ runBeforeUnload: true });
  const question = await dialog;
  assert.equal(question.type(), "beforeunload");
  await question.dismiss();
}

test("copies from a dialog without TLS", async () => {
  // Browsers offer no clipboard to plain HTTP, except on this machine.
  await alice.page.evaluate(() => {
    Object.defineProperty(navigator, "clipboard", { value: undefined, configurable: true });
  });
  await alice.id("sign-ups").click();
  // It is created when the dialog opens.
  await alice.page.locator('[data-testid="invitation-copy"][aria-disabled="false"]').waitFor();
  const link = await alice.id("invitation-link").inputValue();
  await alice.id("invitation-copy").click();
  await alice.page.keyboard.press("Escape");
  await alice.id("composer").fill("");
  await alice.id("composer").press("ControlOrMeta+v");
  await expect(alice.id("composer")).toHaveValue(link);
  await alice.id("composer").fill("");
});

test("prints all messages of the room, and nothing else", async () => {
  const minutes = Array.from({ length: 30 }, (_, line) => `Minute ${line + 1}`).join("\n");
  for (const day of ["Monday", "Tuesday", "Wednesday"]) await alice.send(`${day}\n${minutes}`);
  await alice.sees("Wednesday");
  await alice.page.emulateMedia({ media: "print" });
  await settle(alice.page);
  for (const part of ["composer", "search", "new-room"])
    assert.equal(await alice.id(part).isVisible(), false, part);
  assert.ok(await alice.page.locator("h1").isVisible());
  const cut = await alice.page.evaluate(() => {
    const page = document.documentElement;
    const texts = [...document.querySelectorAll(".message-body")];
    return texts.filter((text) => {
      const { top, bottom } = text.getBoundingClientRect();
      const is_outside = top + scrollY < 0 || bottom + scrollY > page.scrollHeight;
      return is_outside || text.scrollHeight > text.clientHeight + 1;
    }).length;
  });
  assert.equal(cut, 0, "messages that are not printed whole");
  await alice.page.emulateMedia({ media: null });
});

test("stays above the keyboard of an iPhone, and does not make it zoom", async () => {
  const dora = await open(
    "dora",
    () => {
      // Safari reports the keyboard only as a smaller visual viewport.
      const viewport = Object.assign(new EventTarget(), { height: innerHeight, scale: 1 });
      Object.defineProperty(window, "visualViewport", { value: viewport });
    },
    { viewport: { width: 390, height: 800 }, hasTouch: true, isMobile: true },
  );
  const height = () =>
    dora.page.evaluate(() => document.querySelector(".shell").getBoundingClientRect().height);
  const keyboard = (visible) =>
    dora.page.evaluate((height) => {
      visualViewport.height = height;
      visualViewport.dispatchEvent(new Event("resize"));
    }, visible);
  await keyboard(450);
  assert.equal(await height(), 450);
  await keyboard(800);
  assert.equal(await height(), 800);
  await dora.id("search").click();
  const sizes = await dora.page.evaluate(() =>
    [...document.querySelectorAll("input, textarea, select")].map((field) =>
      parseFloat(getComputedStyle(field).fontSize),
    ),
  );
  assert.ok(sizes.length > 0 && sizes.every((size) => size >= 16), sizes.join());
});

test("shows the login page of a proxy in front instead of the cached page", async () => {
  const proxy = await startProxy(cluster);
  const emil = await Person.open(browser, { ...cluster, url: proxy.url }, "emil");
  await emil.page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  await emil.page.reload();
  await emil.id("composer").waitFor();
  proxy.asks = true;
  await emil.page.reload();
  await emil.page.getByText("Company login").waitFor();
  proxy.asks = false;
  await emil.page.goto(proxy.url);
  await emil.id("composer").waitFor();

  // The same while the page is open.
  await emil.id("composer").fill("unfinished");
  proxy.asks = true;
  for (const socket of proxy.sockets) socket.destroy();
  await emil.page.getByText("Company login").waitFor({ timeout: 60_000 });
  proxy.asks = false;
  await emil.page.goto(proxy.url);
  await emil.id("composer").waitFor();
  await expect(emil.id("composer")).toHaveValue("unfinished");
  await emil.close();
  proxy.stop();
});
