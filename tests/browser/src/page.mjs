// A user with a page in Chromium.
//
// Tests find elements by their `data-testid`: search `web/src` for it. Some elements have further
// attributes:
//
// message                      data-seq (once it is committed), data-cid, data-own,
//                              data-state: queued, proposed, chosen, applied or failed
// notice (a system message)    data-seq, data-what: the kind of the event
// thread-link                  data-new: whether there are new replies
// toast                        data-result: done or failed
// gap                          data-from, data-to
// room-item                    data-room-name, data-unread, data-unread-count, data-mentions
// completion, palette          data-name and data-key on the options
// waiting (pending requests)   data-what: the type of the request
// banner                       data-kind: offline, loading, reconnecting, electing, no-quorum, back or stopped
// cluster-chip                 data-state: good, degraded or paused; data-up, data-voters, data-quorum
// replica                      data-node, data-role
// import-run                   data-state: running, finished, failed or stopped
// commit-latency               data-count
// xray (message details)       data-slot, data-seq

import path from "node:path";

import { chromium } from "@playwright/test";

import { PASSWORD } from "../../support/credentials.mjs";
import { findProgram } from "../../support/not-run.mjs";

const FLAGS = [
  "--headless",
  "--disable-gpu",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

/** The folder for screenshots. */
export const OUTPUT = path.resolve(import.meta.dirname, "../output");

export { PASSWORD };

/** Controls that are in a menu, with the button that opens it. `id` opens it before a click. */
export const IN_MENU = {
  account: "open-account-menu",
  "open-security": "account",
  "open-blocked": "account",
  "open-tokens": "account",
  "open-sign-in": "account",
  "open-data": "account",
  "set-status": "open-account-menu",
  "clear-status": "open-account-menu",
  notifications: "open-account-menu",
  administration: "open-account-menu",
  "open-people": "administration",
  "open-rooms": "administration",
  "open-invitations": "administration",
  "open-providers": "administration",
  "open-hooks": "administration",
  "open-bots": "administration",
  "open-audit": "administration",
  "open-delivery": "administration",
  "open-storage": "administration",
  "open-import": "administration",
  "open-export": "administration",
  "open-retention": "administration",
  "open-holds": "administration",
  "open-help": "open-account-menu",
  "sign-out": "open-account-menu",
  "copy-room-link": "open-room-menu",
  "save-room": "open-room-menu",
  "room-settings": "open-room-menu",
  "safety-details": "cluster-chip",
  "cluster-room": "safety-details",
};

const BROWSERS = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];
/** The same engine without a browser's windows, which take a third of the CPU time of a test. */
const HEADLESS_SHELL = "chromium-headless-shell";

/**
 * The path of the browser; undefined if none is installed. `full`: for notifications and other features
 * that the headless shell lacks.
 */
export function findChromium({ full = false } = {}) {
  const names = full ? BROWSERS : [HEADLESS_SHELL, ...BROWSERS];
  return process.env.CHROMIUM || names.map(findProgram).find(Boolean);
}

export function launch(executablePath, env = process.env, flags = []) {
  // Chromium refuses to start its sandbox as root.
  return chromium.launch({ executablePath, env, args: [...FLAGS, ...flags], chromiumSandbox: process.getuid() !== 0 });
}

/** Has a browser context, and thereby cookies and storage, of their own. */
export class Person {
  /**
   * Signs up. `gateway`: the index of the gateway to use, if the cluster has several. `keepsWelcome`:
   * leaves the new member's welcome card open. All other options are those of the browser context.
   */
  static async open(browser, cluster, name, { gateway, keepsWelcome, ...context } = {}) {
    const address = gateway === undefined ? cluster.url : cluster.urls[gateway];
    const person = await Person.visit(browser, cluster, address, context);
    person.name = name;
    await person.showForm("sign-up");
    await person.id("sign-up-name").fill(name);
    await person.id("sign-up-password").fill(PASSWORD);
    await person.id("sign-up-submit").click();
    await person.id("composer").waitFor();
    if (!keepsWelcome) await person.hideWelcome();
    return person;
  }

  /** The card loads after the room, and would change the history's height in the middle of a test. */
  async hideWelcome() {
    const isDue = () => Object.keys(localStorage).some((key) => key.endsWith(".member-welcome"));
    // As a mouse click, but without moving the pointer or the focus.
    if (await this.page.evaluate(isDue)) await this.id("member-welcome-hide").dispatchEvent("click", { detail: 1 });
  }

  /** Submits the sign-in form. The caller checks the result. */
  static async signIn(browser, cluster, name, password) {
    const person = await Person.visit(browser, cluster);
    person.name = name;
    await person.id("sign-in-name").fill(name);
    await person.id("sign-in-password").fill(password);
    await person.id("sign-in-submit").click();
    return person;
  }

  /** Opens the page without an account. */
  static async visit(browser, cluster, address = cluster.url, options = {}) {
    const person = new Person();
    person.name = "visitor";
    person.errors = [];
    person.context = await browser.newContext({
      viewport: { width: 1280, height: 800 },
      locale: "en-GB",
      ...options,
    });
    person.page = await person.context.newPage();
    person.page.on("pageerror", (error) => person.errors.push(`page error: ${error.message}`));
    person.page.on("console", (message) => {
      // Tests stop gateways on purpose, which makes requests fail.
      const is_expected = /Failed to load resource|WebSocket connection|ERR_|Push API in incognito/.test(message.text());
      if (message.type() === "error" && !is_expected) person.errors.push(message.text());
    });
    await person.page.goto(address);
    return person;
  }

  /** Switches the first screen to `form`, "sign-up" or "sign-in", unless it starts with that form. */
  async showForm(form) {
    await this.id("sign-in-name").or(this.id("sign-up-name")).waitFor();
    if (!(await this.id(`${form}-name`).isVisible())) await this.id("sign-up-turn").click();
  }

  id(testId) {
    const found = this.page.locator(`[data-testid="${testId}"]`);
    const opener = IN_MENU[testId];
    if (opener === undefined) return found;
    const click = found.click.bind(found);
    found.click = async (options) => {
      if (!(await found.isVisible())) await this.id(opener).click();
      await click(options);
    };
    return found;
  }

  room(name) {
    return this.page.locator(`[data-testid="room-item"][data-room-name="${name}"]`);
  }

  /** The latest message that contains the text. */
  message(text) {
    return this.id("message").filter({ hasText: text }).last();
  }

  /** Does something with a message: by its toolbar, or by the menu behind "more". */
  async act(text, action) {
    await this.message(text).hover();
    const button = this.message(text).getByTestId(`action-${action}`);
    await this.message(text).getByTestId("action-more").waitFor();
    if (await button.count()) return button.click();
    await this.message(text).getByTestId("action-more").click();
    await this.id(`menu-${action}`).click();
  }

  /** Reloads the web app, and waits for the lists that it loads after connecting. */
  async restart() {
    // The old page's requests must not count, and one that the reload aborts would never finish.
    let isReloading = false;
    const reloading = this.page.waitForRequest((request) => request.isNavigationRequest()).then(() => (isReloading = true));
    const loaded = ["people", "groups", "emoji", "settings", "later", "me/notifications", "me/sections", "me/blocked"].map((list) =>
      this.page.waitForEvent("requestfinished", (request) => isReloading && request.url().includes(`/api/v1/${list}`)),
    );
    await Promise.all([this.page.reload(), reloading, ...loaded]);
  }

  async createRoom(name, { is_private = false } = {}) {
    await this.id("new-room").click();
    await this.id("new-room-name").fill(name);
    if (is_private) await this.id("new-room-private").check();
    await this.id("new-room-submit").click();
    await this.opened(name);
  }

  async joinRoom(name) {
    await this.id("browse-rooms").click();
    await this.page.locator(`[data-testid="join-room"][data-room-name="${name}"]`).click();
    await this.room(name).waitFor();
    await this.enter(name);
    await this.opened(name);
  }

  /** A room is in the sidebar before it is open, and a message sent meanwhile goes to the old room. */
  async opened(name) {
    await this.room(name).and(this.page.locator('[aria-current="page"]')).waitFor();
  }

  /** Opens a room, after closing an open dialog. The cluster room is behind the server status. */
  async enter(name) {
    if (await this.page.locator("dialog[open]").count()) await this.page.keyboard.press("Escape");
    if (name === "cluster") await this.id("cluster-room").click();
    else await this.room(name).click();
  }

  /** `language`: its code, such as `de`. */
  async chooseLanguage(language) {
    await this.id("open-account-menu").click();
    await this.id("language").selectOption(language);
    await this.page.locator(`html[lang="${language}"]`).waitFor();
    await this.page.keyboard.press("Escape");
  }

  async send(text, { button = false } = {}) {
    await this.id("composer").fill(text);
    if (button) await this.id("send").click();
    else await this.id("composer").press("Enter");
  }

  /** The messages that are shown, in order. */
  async messages() {
    return this.id("message").evaluateAll((nodes) =>
      nodes.map((node) => ({
        seq: Number(node.dataset.seq ?? 0),
        cid: node.dataset.cid ?? "",
        state: node.dataset.state ?? "",
        own: node.dataset.own === "true",
        text: node.querySelector(".message-body")?.textContent ?? "",
      })),
    );
  }

  /** Waits for a message that contains the text. */
  async sees(text, timeout = 15_000) {
    const message = this.id("message").filter({ hasText: text }).first();
    await message.waitFor({ timeout }).catch(async () => {
      const shown = (await this.messages()).map(({ seq, text: body }) => `${seq} ${body}`);
      throw new Error(`${this.name} does not see "${text}" at ${this.page.url()}: ${shown}`);
    });
  }

  /** Waits until exactly `count` messages are shown, all of them committed. */
  async committed(count, timeout = 30_000) {
    await this.page.waitForFunction(
      (wanted) => {
        const nodes = [...document.querySelectorAll('[data-testid="message"]')];
        return nodes.length === wanted && nodes.every((node) => Number(node.dataset.seq) > 0);
      },
      count,
      { timeout },
    );
  }

  async close() {
    await this.context.close();
  }
}
