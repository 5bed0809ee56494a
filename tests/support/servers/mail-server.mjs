// A mail server that keeps what it gets.

import { once } from "node:events";
import { createServer } from "node:net";
import { TLSSocket } from "node:tls";

import { Queue } from "./queue.mjs";

export class Email {
  /** @param {string} recipient of the envelope @param {string} sent the lines after `DATA` */
  constructor(recipient, sent) {
    // A sender doubles the dot at the start of a line, which a long link may be broken at (RFC 5321).
    const mail = sent.replaceAll("\r\n..", "\r\n.");
    const encoded = /^Content-Transfer-Encoding: quoted-printable/im.test(mail);
    this.recipient = recipient;
    /** Headers and body, decoded. */
    this.text = (encoded ? unquote(mail) : mail).replaceAll("\r\n", "\n");
    this.body = this.text.slice(this.text.indexOf("\n\n") + 2);
    this.headers = mail.split("\r\n\r\n")[0].replaceAll("\r\n ", " ").split("\r\n");
  }

  /** @type {(name: string) => string | undefined} */
  header(name) {
    const line = this.headers.find((one) => one.startsWith(`${name}:`));
    return line?.slice(name.length + 1).trim();
  }

  /** The last link in the body. */
  get link() {
    return this.body.split(/\s/).findLast((word) => word.startsWith("http"));
  }
}

export class MailServer {
  /** @type {Queue<Email>} */
  emails = new Queue();
  /** Offer `AUTH PLAIN` without TLS, and reject every password with a reply that quotes it. */
  rejectsPasswords = false;
  /** Offer STARTTLS with this certificate, and reject unencrypted emails. @type {{cert: string, key: string} | undefined} */
  certificate;
  /** @type {Map<string, Promise<unknown> | undefined>} */
  #greylisted = new Map();
  #refusals = 0;
  /** While it is set, this is the reply to every recipient, such as `550 no such user`. */
  refusal;
  /** The reply to a complete email. `next` returns the email whatever this is. */
  reply = "250 stored";

  static async start(host = "127.0.0.1") {
    const server = new MailServer();
    server.server = createServer((socket) => server.#talk(socket));
    server.server.listen(0, host);
    await once(server.server, "listening");
    server.url = `smtp://${host}:${server.server.address().port}`;
    return server;
  }

  stop() {
    this.server.close();
  }

  /** The next mail: its lines, decoded. */
  async next() {
    return (await this.emails.shift()).text;
  }

  /**
   * Rejects the next email to this recipient with 451. The test receives it all the same.
   * @param {string} recipient
   * @param {Promise<unknown>} [delay] the server is silent until this resolves
   */
  greylist(recipient, delay) {
    this.#greylisted.set(recipient, delay);
  }

  async #replyTo(recipient) {
    const delay = this.#greylisted.get(recipient);
    if (!this.#greylisted.delete(recipient)) return this.reply;
    await delay;
    // A gateway logs the same error only once a minute.
    return `451 try again later, refusal ${++this.#refusals}`;
  }

  #talk(socket) {
    const say = (line) => socket.write(`${line}\r\n`);
    let received = "";
    let is_mail = false;
    let recipient;
    socket.on("error", () => {});
    socket.on("data", (data) => {
      received += data;
      for (;;) {
        const end = received.indexOf(is_mail ? "\r\n.\r\n" : "\r\n");
        if (end === -1) return;
        const part = received.slice(0, end);
        received = received.slice(end + (is_mail ? 5 : 2));
        if (is_mail) {
          is_mail = false;
          this.#replyTo(recipient).then(say);
          this.emails.push(new Email(recipient, part));
        } else if (part === "DATA") {
          is_mail = true;
          say("354 go on");
        } else if (part.startsWith("RCPT")) {
          recipient = /<(.*)>/.exec(part)[1];
          say(this.refusal ?? "250 fine");
        } else if (part === "STARTTLS") {
          say("220 go on");
          socket.removeAllListeners("data");
          return this.#talk(new TLSSocket(socket, { isServer: true, ...this.certificate }));
        } else if (this.certificate && !socket.encrypted) {
          say(part.startsWith("EHLO") ? "250-test\r\n250 STARTTLS" : "530 encrypt first");
        } else if (part.startsWith("EHLO") && this.rejectsPasswords) {
          say("250-test\r\n250 AUTH PLAIN");
        } else if (part.startsWith("AUTH") && this.rejectsPasswords) {
          say(`535 rejected: ${part}`);
        } else {
          say(part === "QUIT" ? "221 bye" : "250 fine");
        }
      }
    });
    if (!socket.encrypted) say("220 test");
  }
}

function unquote(text) {
  const bytes = text
    .replaceAll("=\r\n", "")
    .replace(/=([0-9A-F]{2})/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
  return Buffer.from(bytes, "latin1").toString("utf8");
}
