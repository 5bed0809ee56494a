// A fresh package gives a stranger no account, however it is published. The setup link creates the owner, who
// invites a colleague.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";

import { Client } from "../support/client.mjs";
import { CHATTERBOX, invitationIn } from "../support/cluster.mjs";
import { newCid, newSecret, PASSWORD } from "../support/credentials.mjs";
import { serverCertificate } from "../support/servers/certificate.mjs";
import { DOMAIN, labTest, URL } from "./src/lab.mjs";
import { debianPackage, ROOT } from "./src/package.mjs";
import { clientOf, errorOf } from "./src/servers.mjs";

const MANUAL_NGINX = /```nginx\n(.*?)```/s.exec(
  readFileSync(path.join(ROOT, "docs/operate/proxies.md"), "utf8"),
)[1];

/** Passes no header of its own, so the gateway sees a request from 127.0.0.1 for 127.0.0.1. */
const BARE_NGINX = `server {
    listen 443 ssl;
    ssl_certificate /etc/ssl/chat/tls.crt;
    ssl_certificate_key /etc/ssl/chat/tls.key;
    location / { proxy_pass http://127.0.0.1:1050; }
}`;

/** Installs the package, and returns the host with the command that the installation prints. */
async function install(lab) {
  const host = await lab.addHost("chat-1", { install: false });
  await lab.publish([host]);
  const printed = await host.install(await debianPackage(CHATTERBOX));
  const [, command] = /sudo (chatterbox .*)/.exec(printed) ?? assert.fail(printed);
  return { host, command };
}

/** Adds settings, and returns the output of a repeated `up`. */
async function restartWith(host, settings) {
  await host.run("cat >>/etc/default/chatterbox && systemctl restart chatterbox", { input: `${settings}\n` });
  await host.run("timeout 120 sh -c 'until chatterbox status; do sleep 0.2; done'");
  return host.run("chatterbox up");
}

/** Returns a function that creates clients of the proxy. */
async function startNginx(lab, host, configuration) {
  const { cert, key } = serverCertificate([DOMAIN]);
  host.write("/etc/ssl/chat/tls.crt", cert);
  host.write("/etc/ssl/chat/tls.key", key);
  host.write("/etc/nginx/conf.d/chat.conf", configuration);
  await host.run("rm -f /etc/nginx/sites-enabled/* && systemctl restart nginx");
  return () => new Client(URL, { retries: true, connection: { ...lab.connectionTo(host), ca: cert } });
}

async function assertClosed(stranger, url, invitation) {
  for (const headers of [[], ["Host: localhost"], ["Host: localhost:1050", "X-Forwarded-For: 127.0.0.1"]]) {
    const options = [...headers, "Content-Type: application/json"].map((one) => `-H '${one}'`).join(" ");
    const input = JSON.stringify({ cid: newCid(), name: "Mallory", password: PASSWORD, invitation });
    const reply = await stranger.run(`curl -sSk ${options} -d @- ${url}/api/v1/sign-up`, { input });
    assert.equal(JSON.parse(reply).error?.code, "sign_up_closed", reply);
  }
}

/** `printed` has the setup link. */
async function onlyTheLinkOpens(lab, host, printed, { url = URL, client }) {
  assert.ok(printed.includes(`${url}/#/invitation/`), printed);
  const link = invitationIn(printed);
  const stranger = await lab.addHost("stranger", { install: false });
  await assertClosed(stranger, url);
  await assertClosed(stranger, url, newSecret());
  assert.match(await host.run("chatterbox status --strict"), /no owner/);
  const journal = await host.run("journalctl --unit chatterbox");
  assert.match(journal, /sudo chatterbox setup-link/);
  assert.doesNotMatch(journal, /#\/invitation\//);

  const owner = await client().signUp("Olga", link);
  await assertClosed(stranger, url);
  await assertClosed(stranger, url, link);
  const secret = newSecret();
  await owner.ok("POST", "/invitations", { secret, role: "member", uses: 1 });
  await client().signUp("Ben", secret);

  const { users } = JSON.parse(await host.run("chatterbox user list --json --data /var/lib/chatterbox"));
  assert.deepEqual(
    users.map(({ name, role }) => `${name} ${role}`),
    ["Olga owner", "Ben member"],
  );
  assert.match(await errorOf(host, "chatterbox setup-link"), /owner/);
  assert.doesNotMatch(await host.run("chatterbox up && chatterbox status"), /invitation|no owner/);
}

labTest("a package with --domain is closed to strangers", {}, async (lab) => {
  const { host } = await install(lab);
  const printed = await host.run(`chatterbox up --domain ${DOMAIN} ${lab.acme}`);
  await onlyTheLinkOpens(lab, host, printed, { client: () => clientOf(lab) });
});

labTest("a package behind the manual's nginx is closed to strangers", {}, async (lab) => {
  const { host, command } = await install(lab);
  // At once, while the cluster is still starting.
  const printed = await host.run(`${command} --url ${URL}`);
  await onlyTheLinkOpens(lab, host, printed, { client: await startNginx(lab, host, MANUAL_NGINX) });
});

labTest("a package behind a bare proxy_pass is closed to strangers", {}, async (lab) => {
  const { host } = await install(lab);
  // Without the Host header, the gateway must be told its origin.
  const settings = `CHATTERBOX_GATEWAY_PUBLIC_URL=${URL}/\nCHATTERBOX_GATEWAY_PUBLIC_ORIGINS=${URL}`;
  const printed = await restartWith(host, settings);
  await onlyTheLinkOpens(lab, host, printed, { client: await startNginx(lab, host, BARE_NGINX) });
});

labTest("a package on the network is closed, and does not start over after a data loss", {}, async (lab) => {
  const { host } = await install(lab);
  const printed = await restartWith(host, 'CHATTERBOX_UP="--host 0.0.0.0"');
  const url = `http://${host.address}:1050`;
  const client = () => new Client(url, { retries: true });
  await onlyTheLinkOpens(lab, host, printed, { url, client });

  await host.run("systemctl stop chatterbox && cd /var/lib/chatterbox && rm -r r1 r2 r3 membership");
  await host.run("systemctl start chatterbox");
  await host.run(
    "timeout 60 sh -c 'until journalctl --unit chatterbox | grep had.a.cluster; do sleep 1; done'",
  );
  await host.run("test ! -e /var/lib/chatterbox/r1");
});
