// A mail server that keeps what it gets.

import { once } from "node:events";
import { createServer } from "node:net";

export class MailServer {
  #mails = [];
  #waiting = [];
  /** While it is set, this is the reply to every recipient, such as `550 no such user`. */
  refusal;
  /** The reply to a complete email. `next` returns the email whatever this is. */
  reply = "250 stored";

  static async start() {
    const server = new MailServer();
    server.server = createServer((socket) => server.#talk(socket));
    server.server.listen(0, "127.0.0.1");
    await once(server.server, "listening");
    server.url = `smtp://127.0.0.1:${server.server.address().port}`;
    return server;
  }

  stop() {
    this.server.close();
  }

  /** The next mail: its lines, decoded. */
  async next() {
    const sent = this.#mails.shift() ?? (await new Promise((resolve) => this.#waiting.push(resolve)));
    // A sender doubles the dot at the start of a line, which a long link may be broken at (RFC 5321).
    const mail = sent.replaceAll("\r\n..", "\r\n.");
    const encoded = /^Content-Transfer-Encoding: quoted-printable/im.test(mail);
    const text = encoded ? unquote(mail) : mail;
    return text.replaceAll("\r\n", "\n");
  }

  #talk(socket) {
    const say = (line) => socket.write(`${line}\r\n`);
    let received = "";
    let is_mail = false;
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
          say(this.reply);
          const waiting = this.#waiting.shift();
          if (waiting === undefined) this.#mails.push(part);
          else waiting(part);
        } else if (part === "DATA") {
          is_mail = true;
          say("354 go on");
        } else if (part.startsWith("RCPT") && this.refusal !== undefined) {
          say(this.refusal);
        } else {
          say(part === "QUIT" ? "221 bye" : "250 fine");
        }
      }
    });
    say("220 test");
  }
}

function unquote(text) {
  const bytes = text
    .replaceAll("=\r\n", "")
    .replace(/=([0-9A-F]{2})/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
  return Buffer.from(bytes, "latin1").toString("utf8");
}
