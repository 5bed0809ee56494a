// A second real OpenID Connect provider: the LemonLDAP::NG portal, with its users in Samba. A proxy in
// front of it lets a test act while a token response is in flight.

import { spawn } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import http from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { reservePorts } from "../cluster.mjs";
import { findProgram, skipFile } from "../not-run.mjs";
import { SAMBA_PASSWORD } from "./samba.mjs";

/** @typedef {Record<string, any>} Json */

const PORTAL = "/usr/share/lemonldap-ng/portal";

/** The filter from docs/admin/openid-connect.md, which hides disabled and expired users. */
const ACTIVE_USERS =
  "(&(sAMAccountName=$user)(objectClass=person)(!(userAccountControl:1.2.840.113556.1.4.803:=2))" +
  "(|(accountExpires=0)(accountExpires>=@{[time+11644473600]}0000001)))";

/** Ends the test file as not run if the portal is not installed. */
export async function needLemonLdap() {
  if (!findProgram("plackup") || !existsSync(PORTAL)) {
    await skipFile("LemonLDAP::NG is not installed (make setup FOR=sso)");
  }
}

export class LemonLdap {
  /** The portal does not decode these characters in the Authorization header. */
  clientSecret = `a+b/${randomUUID()}==`;
  /** Delays each response of the token endpoint. @type {(() => Promise<unknown>) | undefined} */
  beforeTokenResponse;
  #folder;
  #port;
  #process;
  #proxy;

  /**
   * @param {import("./samba.mjs").Samba} samba
   * @param {string} page the URL of the chat
   * @param {Json} [changes] to the portal's configuration
   */
  static async start(samba, page, changes = {}) {
    const portal = new LemonLdap();
    portal.#folder = await mkdtemp(path.join(tmpdir(), "chatterbox-lemonldap-"));
    portal.#port = await reservePorts();
    portal.#proxy = http.createServer(portal.#forward.bind(portal));
    await once(portal.#proxy.listen(0, "127.0.0.1"), "listening");
    portal.issuer = `http://127.0.0.1:${portal.#proxy.address().port}`;
    await portal.#configure(samba, page, changes);
    await portal.up();
    return portal;
  }

  async stop() {
    await this.down();
    this.#proxy.close();
    this.#proxy.closeAllConnections();
    await rm(this.#folder, { recursive: true, force: true });
  }

  /** Kills the portal. Its sessions and tokens survive until `up`. */
  async down() {
    if (this.#process?.kill("SIGKILL")) await once(this.#process, "exit");
    this.#process = undefined;
  }

  async up() {
    if (this.#process !== undefined) return;
    const env = { ...process.env, LLNG_DEFAULTCONFFILE: `${this.#folder}/portal.ini` };
    const args = ["-E", "deployment", "--listen", `127.0.0.1:${this.#port}`, `${PORTAL}/htdocs/index.psgi`];
    const server = spawn("plackup", args, { env, stdio: ["ignore", "ignore", "inherit"] });
    const kill = () => server.kill("SIGKILL");
    process.once("exit", kill);
    server.once("exit", () => process.off("exit", kill));
    while (!(await fetch(this.issuer).catch(() => false))) {
      if ((server.exitCode ?? server.signalCode) !== null) throw new Error("LemonLDAP::NG has exited");
      await sleep(200);
    }
    this.#process = server;
  }

  /** Restarts the portal with a changed configuration. @param {Json} changes */
  async reconfigure(changes) {
    const file = `${this.#folder}/lmConf-1.json`;
    await this.down();
    await writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, "utf8")), ...changes }));
    await this.up();
  }

  /** The `provider` of `POST /api/v1/providers`. @param {Json} [changes] */
  settings({ openid, ...changes } = {}) {
    const scopes = "openid email profile offline_access";
    return {
      name: "LemonLDAP",
      enabled: true,
      creates_accounts: true,
      trusts_addresses: true,
      default_role: "member",
      secret: this.clientSecret,
      ...changes,
      openid: { issuer: this.issuer, client_id: "chat", scopes, ...openid },
    };
  }

  /**
   * Signs in at the portal, and returns the URL to which it sends the browser back.
   * @type {(url: string, login: string) => Promise<URL>}
   */
  async authorize(url, login) {
    const signedIn = await fetch(this.issuer, {
      method: "POST",
      headers: { accept: "application/json" },
      body: new URLSearchParams({ user: login, password: SAMBA_PASSWORD }),
    });
    if (!signedIn.ok) throw new Error(`the portal rejects ${login}: ${await signedIn.text()}`);
    const headers = { accept: "text/html", cookie: `lemonldap=${(await signedIn.json()).id}` };
    return new URL((await fetch(url, { headers, redirect: "manual" })).headers.get("location"));
  }

  /** @type {http.RequestListener} */
  #forward(request, response) {
    const { method, url, headers } = request;
    const options = { host: "127.0.0.1", port: this.#port, method, path: url, headers };
    const forwarded = http.request(options, async (answer) => {
      if (url === "/oauth2/token") await this.beforeTokenResponse?.();
      answer.pipe(response.writeHead(answer.statusCode, answer.headers));
    });
    request.pipe(forwarded.on("error", () => response.destroy()));
  }

  /** @type {(samba: import("./samba.mjs").Samba, page: string, changes: Json) => Promise<void>} */
  async #configure(samba, page, changes) {
    const folder = this.#folder;
    const storage = {
      Directory: `${folder}/sessions`,
      LockDirectory: `${folder}/sessions`,
      generateModule: "Lemonldap::NG::Common::Apache::Session::Generate::SHA256",
    };
    const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const configuration = {
      cfgNum: 1,
      cfgDate: 1,
      locationRules: {},
      portal: `${this.issuer}/`,
      domain: "127.0.0.1",
      key: randomUUID(),
      requireToken: 0,
      whatToTrace: "_user",
      globalStorage: "Apache::Session::File",
      globalStorageOptions: storage,
      persistentStorage: "Apache::Session::File",
      persistentStorageOptions: storage,
      localSessionStorageOptions: { cache_root: `${folder}/cache` },
      authentication: "AD",
      userDB: "Same",
      passwordDB: "Null",
      ldapServer: samba.url,
      ldapCAFile: samba.certificateFile,
      ldapBase: samba.baseDn,
      managerDn: samba.bindDn,
      managerPassword: samba.bindPassword,
      AuthLDAPFilter: ACTIVE_USERS,
      ldapExportedVars: { cn: "displayName", mail: "mail" },
      ldapGroupBase: "CN=Users,DC=corp,DC=test",
      ldapGroupObjectClass: "group",
      issuerDBOpenIDConnectActivation: 1,
      oidcServiceMetaDataIssuer: this.issuer,
      oidcServiceIgnoreScopeForClaims: 1,
      oidcServicePrivateKeySig: privateKey.export({ type: "pkcs1", format: "pem" }),
      oidcServicePublicKeySig: publicKey.export({ type: "spki", format: "pem" }),
      oidcRPMetaDataExportedVars: { chat: { name: "cn", email: "mail", groups: "groups" } },
      oidcRPMetaDataOptions: {
        chat: {
          oidcRPMetaDataOptionsClientID: "chat",
          oidcRPMetaDataOptionsClientSecret: this.clientSecret,
          oidcRPMetaDataOptionsRedirectUris: `${page}/api/v1/sign-in/callback`,
          oidcRPMetaDataOptionsIDTokenSignAlg: "RS512",
          oidcRPMetaDataOptionsUserInfoSignAlg: "RS512",
          oidcRPMetaDataOptionsBypassConsent: 1,
          oidcRPMetaDataOptionsAllowOffline: 1,
        },
      },
      ...changes,
    };
    const ini = [
      ...["[all]", "logLevel = error", "logger = Lemonldap::NG::Common::Logger::Std"],
      ...["[configuration]", "type = File", `dirName = ${folder}`],
      ...["[portal]", "staticPrefix = /static", `templateDir = ${PORTAL}/templates`, "languages = en"],
    ];
    await mkdir(storage.Directory);
    await writeFile(`${folder}/lmConf-1.json`, JSON.stringify(configuration));
    await writeFile(`${folder}/portal.ini`, `${ini.join("\n")}\n`);
  }
}
