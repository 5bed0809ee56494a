// Each problem reaches an owner by email and by message, its remedy works as printed, and the owner hears of its end.

import assert from "node:assert/strict";

import { PASSWORD } from "../support/credentials.mjs";
import { MailServer } from "../support/servers/mail-server.mjs";
import { SeaweedFs } from "../support/servers/seaweedfs.mjs";
import { eventually, until } from "../support/waiting.mjs";
import { DOMAIN, labTest } from "./src/lab.mjs";
import { TEST_ADDRESS } from "./src/network.mjs";
import { clientOf, settled, startServers } from "./src/servers.mjs";

const TIMEOUT_MS = 150_000;
const DATA = "/var/lib/chatterbox";

class Owner {
  /** Turns on email, and confirms the owner's address. */
  static async start(lab, host, t) {
    const mail = await MailServer.start(TEST_ADDRESS);
    t.after(() => mail.stop());
    await host.run(`chatterbox set smtp_url=${mail.url} mail_from=chat@example.org problem_after_seconds=10`);
    const client = clientOf(lab, host);
    await client.signIn("Owner", PASSWORD);
    await client.ok("PUT", "/me/email", { email: "owner@example.org", language: "en" });
    const { pathname } = new URL(/^http\S+$/m.exec(await mail.next())[0]);
    await client.ok("POST", pathname.replace("/api/v1", ""));
    return Object.assign(new Owner(), { mail, client, t });
  }

  /** Waits for an email about a problem, and returns its cause and the commands of its remedy. */
  async hearsOf(pattern) {
    const { body } = await this.#email(
      (text) => text.includes("has a problem") && pattern.test(text),
      pattern,
    );
    const [, cause, remedy] = /has a problem: (.*)\n\nWhat to do: (.*)/.exec(body);
    this.t.diagnostic(`${cause} => ${remedy}`);
    // The lab's commands run as root, and it has no sudo.
    const commands = [...remedy.matchAll(/`(.*?)`/g)].map(([, command]) => `sudo() { "$@"; }; ${command}`);
    return { cause, commands };
  }

  async hearsEndOf({ cause }) {
    await this.#email((text) => text.includes(`has ended: ${cause}`), `the end of ${cause}`);
    await eventually(async () => {
      const texts = await this.client.texts(
        (await this.client.rooms()).find(({ kind }) => kind === "direct"),
      );
      for (const words of ["has a problem", "has ended"])
        assert.ok(
          texts.some((text) => text.includes(`${words}: ${cause}`)),
          texts.join("\n"),
        );
    }, TIMEOUT_MS);
  }

  /** Removes the email, so that a problem can be awaited twice. */
  async #email(matches, what) {
    const { items } = this.mail.emails;
    const index = () => items.findIndex(({ body }) => matches(body));
    await until(`an email about ${what}`, () => index() >= 0);
    return items.splice(index(), 1)[0];
  }
}

const uptime = (host) =>
  host.run(
    `curl --silent --insecure --output /dev/null --write-out '%{http_code}' --resolve ${DOMAIN}:443:127.0.0.1 https://${DOMAIN}/health/cluster`,
  );

labTest("the problems of three servers", { clocks: true }, async (lab, t) => {
  const hosts = await startServers(lab, { diskMib: 1024 });
  const [first, second, third] = hosts;
  const owner = await Owner.start(lab, first, t);

  /** `remedy` gets the printed commands. */
  const check = (name, cause, pattern, remedy) =>
    t.test(name, async () => {
      await cause();
      const problem = await owner.hearsOf(pattern);
      await eventually(async () => assert.equal(await uptime(first), "503"));
      await remedy(problem.commands);
      await owner.hearsEndOf(problem);
      await settled(hosts);
      await eventually(async () => assert.equal(await uptime(first), "200"));
    });

  await t.test("no backup off the servers", async () => {
    const problem = await owner.hearsOf(/no recent backup is off the servers/);
    assert.equal(await uptime(first), "200");
    assert.deepEqual(owner.mail.emails.items, []);
    const bucket = await SeaweedFs.start(TEST_ADDRESS);
    t.after(() => bucket.stop());
    await first.run("chatterbox backup keygen --output /srv/key");
    const key = (await first.run("chatterbox backup keygen --confirm /srv/key")).trim();
    const command = problem.commands[0].replace("s3://BUCKET/FOLDER", bucket.url("chat"));
    await second.run(`${command} --recipient ${key}`, { env: bucket.env });
    await owner.hearsEndOf(problem);
  });

  await check(
    "a certificate that cannot be renewed",
    async () => {
      await lab.ca.setDown(true);
      await first.attempt("chatterbox server renew");
    },
    /cannot get a certificate for chat\.example\.org/,
    async ([renew]) => {
      await lab.ca.setDown(false);
      await third.run(renew);
    },
  );

  await check(
    "a full disk, also at a start",
    async () => {
      await third.run(`systemctl stop chatterbox; cat /dev/zero >${DATA}/filler || true`);
      await third.powerOff();
      await third.powerOn();
      await eventually(async () =>
        assert.match((await third.attempt("chatterbox status")).output, /disk of chat-3 is full/),
      );
    },
    /disk of chat-3 is full/,
    () => third.run(`rm ${DATA}/filler`),
  );

  await check(
    "a closed port",
    () => second.firewall({ input: ["tcp dport 1059 reject with tcp reset"] }),
    /chat-1 cannot connect to \S+:1059/,
    () => second.firewall(),
  );

  await check(
    "a wrong clock",
    () => second.setClock(60_000),
    /the clock of the replica on chat-2/,
    () => second.setClock(0),
  );

  await check(
    "a service that does not start",
    () => third.run(`chmod 000 ${DATA}/r?; pkill -KILL -f 'chatterbox [r]eplica'`),
    /the replica on chat-3 does not respond/,
    async ([logs]) => {
      assert.match(await third.run(logs), /[Pp]ermission denied/);
      await third.run(`chmod 700 ${DATA}/r?`);
    },
  );

  await check(
    "metrics at an address that the server does not have",
    () => first.run("chatterbox set gateway.metrics=192.0.2.99:1100 replica.metrics=192.0.2.99:1090"),
    /chat-1 serves no metrics at 192\.0\.2\.99/,
    ([set]) => first.run(set),
  );

  await check(
    "a broken archive",
    async () => {
      for (const host of hosts) await host.run("chmod 500 /var/backups/chatterbox-archive");
      await first.run("chatterbox set archive_to=/var/backups/chatterbox-archive");
    },
    /the archiver of chat-1 has exited/,
    async ([logs]) => {
      assert.match(await first.run(logs), /cannot write to the archive/);
      for (const host of hosts) await host.run("chmod 700 /var/backups/chatterbox-archive");
    },
  );

  await check(
    "no quorum",
    () => Promise.all([second.powerOff(), third.powerOff()]),
    /no quorum/,
    () => Promise.all([second.powerOn(), third.powerOn()]),
  );

  await check(
    "a lost server",
    () => third.powerOff(),
    /the server chat-3 does not respond.*server remove/s,
    async ([remove]) => {
      await second.run(remove);
      hosts.pop();
      await lab.publish(hosts);
    },
  );

  await t.test("a single point of failure", async () => {
    const problem = await owner.hearsOf(/single point of failure/);
    hosts.push(await lab.addHost("chat-4"));
    await hosts[2].run(await first.run(problem.commands[0]));
    await owner.hearsEndOf(problem);
  });

  await t.test("each command finds the package's data", async () => {
    await second.run(`echo '${await first.run("cat /srv/key")}' >/srv/key`);
    for (const command of ["verify", "user list", "backup /srv/backup", "settings", "node list"])
      await second.run(`chatterbox ${command}`);
  });

  await t.test("a restored copy does not act in the name of its running original", async () => {
    await second.run(
      "chatterbox restore /srv/backup --identity /srv/key --data /srv/copy --port 2050 --base-port 2061",
    );
    await first.powerOff({ silent: true });
    const printed = await second.run("chatterbox up --data /srv/copy");
    assert.match(printed, /Another server still answers at chat\.example\.org/);
    assert.match(await second.run("chatterbox settings --data /srv/copy"), /domain +- .*smtp_url +- /s);
  });
});
