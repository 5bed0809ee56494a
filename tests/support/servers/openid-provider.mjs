// A real provider of OpenID Connect on loopback, whose answers a test can spoil.

import { createHmac, generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";

import Provider from "oidc-provider";

import { issueCertificate } from "./authority.mjs";

/** @typedef {Record<string, any>} Json */
/** @typedef {"discovery" | "jwks" | "authorization" | "token" | "userinfo"} Endpoint */
/** @typedef {{status: number, body: any}} Answer */
/** @typedef {{header: Json, claims: Json, key: import("node:crypto").KeyObject}} Token */
/** @typedef {"RS256" | "ES256" | "ES512" | "EdDSA"} Algorithm */

/** @type {Record<string, Endpoint>} */
const ENDPOINTS = {
  "/.well-known/openid-configuration": "discovery",
  "/jwks": "jwks",
  "/auth": "authorization",
  "/token": "token",
  "/me": "userinfo",
};

/** The library's own page loads a font from the internet. */
const LOGIN_PAGE = `<!doctype html><html lang="en"><title>Provider</title><link rel="icon" href="data:,">
<form method="post"><input name="login" aria-label="Login" data-testid="provider-login">
<button data-testid="provider-allow">Allow</button>
<button name="deny" value="yes" data-testid="provider-deny">Deny</button></form></html>`;

/** @param {Algorithm} [algorithm] */
export function newSigningKey(algorithm = "RS256") {
  if (algorithm === "RS256") return generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
  if (algorithm === "EdDSA") return generateKeyPairSync("ed25519").privateKey;
  return generateKeyPairSync("ec", { namedCurve: algorithm === "ES256" ? "P-256" : "P-521" }).privateKey;
}

export class OpenIdProvider {
  clientId = "chat";
  clientSecret = `client-secret-${randomUUID()}`;
  /** The claims of each person by login, which is also the `sub`. @type {Record<string, Json>} */
  accounts = {};
  /** Logins that can neither sign in nor use a refresh token. @type {Set<string>} */
  disabled = new Set();
  /** The `sid` of each login's latest sign-in. @type {Record<string, string>} */
  sids = {};
  /** Drops every connection. */
  down = false;
  /** Changes an ID token before it is signed. @type {((token: Token) => void) | undefined} */
  alterToken;
  /** Changes the answers of an endpoint. @type {Partial<Record<Endpoint, (answer: Answer) => void>>} */
  alterAnswer = {};
  /** Answers instead of the provider if it returns true. @type {((...args: Parameters<http.RequestListener>) => unknown) | undefined} */
  intercept;
  /** By how much the provider's clock is ahead, in tokens and in the header `Date`. */
  clockSeconds = 0;
  /** The endpoints that were asked, in order. @type {Endpoint[]} */
  requests = [];
  /** The codes and tokens that were given out. @type {string[]} */
  issued = [];

  /** @type {Map<Endpoint, (() => void)[]>} */
  #held = new Map();
  #redirects = ["http://localhost/none"];
  #logoutUrl = "http://localhost/none";
  #options;
  #server;
  #provider;
  #handle;
  #key;
  #keyId;

  /**
   * With `tls`, `certificate` is the provider's authority. Without `claimsInToken`, only userinfo has the
   * name, the address and the groups. `client` overrides the registered client metadata. Refresh tokens
   * rotate on every use.
   * @param {{accounts?: Record<string, Json>, tls?: boolean, claimsInToken?: boolean,
   *   algorithm?: Algorithm, refreshTokens?: boolean, client?: Json}} [options]
   */
  static async start({
    accounts = {},
    tls = false,
    claimsInToken = false,
    algorithm = "RS256",
    refreshTokens = true,
    client = {},
  } = {}) {
    const provider = new OpenIdProvider();
    const files = tls ? await issueCertificate() : undefined;
    const serve = provider.#serve.bind(provider);
    provider.accounts = accounts;
    provider.certificate = files?.authority ?? "";
    provider.#options = { claimsInToken, algorithm, refreshTokens, client };
    provider.#server = files ? https.createServer(files, serve) : http.createServer(serve);
    await once(provider.#server.listen(0, "127.0.0.1"), "listening");
    // The chat is at localhost, so a browser treats the provider as another site.
    provider.issuer = `${tls ? "https" : "http"}://127.0.0.1:${provider.#server.address().port}`;
    provider.rotateKey();
    return provider;
  }

  stop() {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  /** Registers the chat under the addresses of its page. @param {...string} pages */
  allow(...pages) {
    this.#redirects = pages.map((page) => `${page.replace(/\/$/, "")}/api/v1/sign-in/callback`);
    this.#configure();
  }

  /** The `provider` of `POST /api/v1/providers`. @param {Json} [changes] */
  settings({ openid, ...changes } = {}) {
    return {
      name: "Company",
      enabled: true,
      creates_accounts: true,
      default_role: "member",
      secret: this.clientSecret,
      certificate: this.certificate,
      ...changes,
      openid: { issuer: this.issuer, client_id: this.clientId, ...openid },
    };
  }

  /** Replaces the signing key, and withdraws the old one. */
  rotateKey() {
    this.#key = newSigningKey(this.#options.algorithm);
    this.#keyId = randomUUID();
    this.#configure();
  }

  /**
   * Sends a back-channel logout for one session, or without `sid` for all. Throws unless the chat accepts it.
   * @type {(page: string, providerId: number, login: string | undefined, sid?: string) => Promise<void>}
   */
  async logOut(page, providerId, login, sid) {
    this.#logoutUrl = `${page.replace(/\/$/, "")}/api/v1/providers/${providerId}/backchannel-logout`;
    this.#configure();
    await (await this.#provider.Client.find(this.clientId)).backchannelLogout(login, sid);
  }

  /** A JWT with these claims, after `alterToken`. @param {Json} claims */
  sign(claims, header = { alg: this.#options.algorithm, kid: this.#keyId }) {
    const token = { header, claims, key: this.#key };
    this.alterToken?.(token);
    const signed = [token.header, token.claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
      .join(".");
    const { alg } = token.header;
    if (alg === "none") return `${signed}.`;
    const digest = alg.startsWith("Ed") ? null : `sha${alg.slice(2)}`;
    const signature =
      alg === "HS256"
        ? createHmac(digest, this.clientSecret).update(signed).digest()
        : sign(digest, Buffer.from(signed), { key: token.key, dsaEncoding: "ieee-p1363" });
    return `${signed}.${signature.toString("base64url")}`;
  }

  /** Leaves requests to an endpoint unanswered until `behave`. @param {Endpoint} endpoint */
  hang(endpoint) {
    this.#held.set(endpoint, []);
  }

  /** The number of requests that `hang` has held. */
  get hanging() {
    return [...this.#held.values()].flat().length;
  }

  /** Ends every fault, and answers the requests that hang. */
  behave() {
    this.alterToken = undefined;
    this.alterAnswer = {};
    this.intercept = undefined;
    this.down = false;
    this.clockSeconds = 0;
    for (const release of [...this.#held.values()].flat()) release();
    this.#held.clear();
  }

  /**
   * Fills in the provider's form, once the page shows it.
   * @param {import("@playwright/test").Page} page
   * @param {string} login
   */
  async signIn(page, login) {
    await page.getByTestId("provider-login").fill(login);
    await page.getByTestId("provider-allow").click();
  }

  /**
   * Does the same without a browser, and returns the address to which the provider sends it back.
   * @param {string} url to which the chat sends the browser
   * @param {string} [login] left out: the person denies
   * @returns {Promise<URL>}
   */
  async authorize(url, login) {
    const cookies = new Map();
    let next = new URL(url);
    while (next.origin === this.issuer) {
      const isForm = next.pathname.startsWith("/interaction/");
      const request = (this.certificate ? https : http).request(next, {
        method: isForm ? "POST" : "GET",
        headers: { cookie: [...cookies.values()].join("; ") },
        ca: this.certificate,
      });
      const form = new URLSearchParams(login === undefined ? { deny: "yes" } : { login });
      const [response] = await once(request.end(isForm ? form.toString() : undefined), "response");
      const body = await text(response);
      if (!response.headers.location) throw new Error(`the provider answers ${response.statusCode}: ${body}`);
      for (const line of response.headers["set-cookie"] ?? [])
        cookies.set(line.split("=")[0], line.split(";")[0]);
      next = new URL(response.headers.location, next);
    }
    return next;
  }

  #configure() {
    // Cookies ignore ports, so two providers need different names.
    const cookie = (/** @type {string} */ name) => `${name}_${new URL(this.issuer).port}`;
    const { algorithm, refreshTokens, client } = this.#options;
    this.#provider = new Provider(this.issuer, {
      clients: [
        {
          client_id: this.clientId,
          client_secret: this.clientSecret,
          redirect_uris: this.#redirects,
          id_token_signed_response_alg: algorithm,
          grant_types: ["authorization_code", ...(refreshTokens ? ["refresh_token"] : [])],
          backchannel_logout_uri: this.#logoutUrl,
          backchannel_logout_session_required: true,
          ...client,
        },
      ],
      scopes: ["openid", ...(refreshTokens ? ["offline_access"] : [])],
      rotateRefreshToken: true,
      enabledJWA: { idTokenSigningAlgValues: [algorithm], userinfoSigningAlgValues: [algorithm] },
      httpOptions: () => ({ signal: AbortSignal.timeout(60_000) }),
      jwks: { keys: [{ ...this.#key.export({ format: "jwk" }), kid: this.#keyId }] },
      claims: {
        email: ["email", "email_verified", "xms_edov", "hd"],
        profile: [
          "name",
          "given_name",
          "family_name",
          "preferred_username",
          "groups",
          "roles",
          "realm_access",
        ],
      },
      conformIdTokenClaims: !this.#options.claimsInToken,
      cookies: {
        keys: [this.clientSecret],
        names: { session: cookie("session"), interaction: cookie("interaction"), resume: cookie("resume") },
      },
      features: {
        devInteractions: { enabled: false },
        backchannelLogout: { enabled: true },
        jwtUserinfo: { enabled: true },
      },
      pkce: { required: () => true },
      ttl: {
        AccessToken: 600,
        Grant: 30 * 24 * 3600,
        IdToken: 600,
        Interaction: 600,
        RefreshToken: 30 * 24 * 3600,
        Session: 3600,
      },
      findAccount: (_, sub) =>
        this.disabled.has(sub)
          ? undefined
          : { accountId: sub, claims: () => ({ ...this.accounts[sub], sub }) },
      renderError: (context, error) => {
        context.body = error;
      },
    });
    this.#provider.use(async (context, next) => {
      await next();
      const endpoint = ENDPOINTS[context.path];
      if (endpoint === "token" && context.body?.id_token) {
        context.body.id_token = this.#signAgain(context.body.id_token);
        const { id_token, access_token, refresh_token } = context.body;
        this.issued.push(
          ...[context.oidc.params.code, id_token, access_token, refresh_token].filter(Boolean),
        );
        const code = context.oidc.entities.AuthorizationCode;
        if (code) this.sids[code.accountId] = code.sid;
      }
      const alter = this.alterAnswer[endpoint];
      if (alter === undefined) return;
      const answer = { status: context.status, body: JSON.parse(JSON.stringify(context.body)) };
      alter(answer);
      context.body = answer.body;
      context.status = answer.status;
    });
    this.#handle = this.#provider.callback();
  }

  /** @type {http.RequestListener} */
  async #serve(request, response) {
    const { pathname } = new URL(request.url, this.issuer);
    const endpoint = ENDPOINTS[pathname];
    if (endpoint !== undefined) this.requests.push(endpoint);
    if (this.#held.has(endpoint)) await new Promise((release) => this.#held.get(endpoint).push(release));
    if (this.down) return request.socket.destroy();
    if (this.intercept?.(request, response)) return;
    // Only for the gateway: a browser would take the provider's cookies for expired by this date.
    if (pathname.startsWith("/.well-known/")) {
      response.setHeader("date", new Date(Date.now() + this.clockSeconds * 1000).toUTCString());
    }
    if (!pathname.startsWith("/interaction/")) return this.#handle(request, response);
    await this.#finishLogin(request, response).catch((error) => response.writeHead(400).end(String(error)));
  }

  /** @type {http.RequestListener} */
  async #finishLogin(request, response) {
    const { params, prompt, session } = await this.#provider.interactionDetails(request, response);
    // A person who is signed in at the provider consents without a form.
    if (request.method === "GET" && prompt.name === "login") {
      return response.setHeader("content-type", "text/html").end(LOGIN_PAGE);
    }
    const form = new URLSearchParams(await text(request));
    const accountId = form.get("login") ?? session?.accountId;
    if (form.has("deny") || !Object.hasOwn(this.accounts, accountId) || this.disabled.has(accountId)) {
      return this.#provider.interactionFinished(request, response, { error: "access_denied" });
    }
    const grant = new this.#provider.Grant({ accountId, clientId: this.clientId });
    grant.addOIDCScope(params.scope);
    const result = { login: { accountId }, consent: { grantId: await grant.save() } };
    await this.#provider.interactionFinished(request, response, result);
  }

  /** @param {string} original */
  #signAgain(original) {
    if (this.alterToken === undefined && this.clockSeconds === 0) return original;
    const [header, claims] = original.split(".", 2).map((part) => JSON.parse(Buffer.from(part, "base64url")));
    for (const time of ["iat", "exp", "auth_time"]) if (time in claims) claims[time] += this.clockSeconds;
    return this.sign(claims, header);
  }
}
