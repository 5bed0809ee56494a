// The servers that a gateway calls: push service, webhooks, SMTP, and a website for previews.

import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";

import { png } from "../../support/exports/contents.mjs";
import { MailServer } from "../../support/servers/mail-server.mjs";
import { PushService } from "../../support/servers/push-service.mjs";

/** @typedef {(text: string) => void} Listener */

/** The gateway re-encodes images, so their size is their marker. */
const IMAGE_SIZES = { previewimage: 101, blockimage: 103, viewimage: 107 };

/** @type {(bytes: Buffer) => string | undefined} */
export function imageKind(bytes) {
  const isPng = bytes.toString("latin1", 1, 4) === "PNG";
  if (!isPng && bytes.toString("hex", 0, 2) !== "ffd8") return undefined;
  const width = isPng ? bytes.readUInt32BE(16) : bytes.readUInt16BE(bytes.indexOf("ffc0", "hex") + 7);
  return Object.keys(IMAGE_SIZES).find((kind) => IMAGE_SIZES[kind] === width);
}

export class Receivers {
  /** @type {Listener[]} */
  #listeners = [];
  #isDown = false;

  static async start() {
    const receivers = new Receivers();
    receivers.mail = await MailServer.start();
    receivers.browser = await PushService.start();
    receivers.server = createServer((request, response) => receivers.#serve(request, response));
    await once(receivers.server.listen(0, "127.0.0.1"), "listening");
    receivers.url = `http://127.0.0.1:${receivers.server.address().port}`;
    receivers.#dispatchEmails();
    return receivers;
  }

  stop() {
    this.mail.stop();
    this.browser.stop();
    this.server.close().closeAllConnections();
  }

  /**
   * While down, listeners see each attempt, but it fails and stays in the gateway's queue.
   * @param {boolean} isDown
   */
  setDown(isDown) {
    this.#isDown = isDown;
    this.mail.reply = isDown ? "451 try again later" : "250 stored";
  }

  /** @param {Listener} [listener] */
  subscription(listener) {
    return { ...this.browser.subscription(""), endpoint: `${this.url}/push/${this.#add(listener)}` };
  }

  /** @param {Listener} listener */
  webhookUrl(listener) {
    return `${this.url}/webhook/${this.#add(listener)}`;
  }

  /** @param {Listener} listener */
  emailAddress(listener, domain = "example.org") {
    return `inbox${this.#add(listener)}@${domain}`;
  }

  /** The URL of a page with this title, which the URL does not reveal. @param {string} title */
  pageUrl(title) {
    return `${this.url}/page/${Buffer.from(title).toString("hex")}`;
  }

  #add(listener) {
    return this.#listeners.push(listener) - 1;
  }

  async #dispatchEmails() {
    for (;;) {
      const email = await this.mail.next();
      this.#listeners[/^To: inbox(\d+)@/m.exec(email)?.[1]]?.(email);
    }
  }

  /** @type {import("node:http").RequestListener} */
  async #serve(request, response) {
    const [, kind, id] = request.url.split("/");
    if (kind in IMAGE_SIZES)
      return response.setHeader("content-type", "image/png").end(png("blue", IMAGE_SIZES[kind]));
    if (kind === "page") {
      const head = `<title>${Buffer.from(id, "hex")}</title><meta property="og:image" content="${this.url}/previewimage">`;
      return response.setHeader("content-type", "text/html").end(head);
    }
    // Stopping the receivers aborts the requests in flight.
    const body = await buffer(request).catch(() => undefined);
    if (body === undefined) return;
    this.#listeners[id]?.(String(kind === "push" ? this.browser.decrypt(body) : body));
    // A bot's events URL must return the challenge.
    response.writeHead(this.#isDown ? 503 : 200).end(/"challenge":"(\w+)"/.exec(body)?.[1]);
  }
}
