// A client of the HTTP API with cookies of its own, for tests that need no page.

import assert from "node:assert/strict";

import { newCid } from "../browser/src/http.mjs";

/** @typedef {{status: number, body: any, code?: string, location: string | null}} Answer */

/** Routes that change nothing, and refuse a `cid`. */
const WITHOUT_CID = /^\/(providers\/test|sign-in\/providers\/)/;

export class ApiClient {
  /** @type {Map<string, string>} */
  cookies = new Map();

  /**
   * @param {string} url of a gateway
   * @param {string[]} received gets the headers and the body of each answer
   */
  constructor(url, received) {
    this.url = url;
    this.received = received;
  }

  /** A client that starts with the present cookies of this one. */
  copy() {
    return Object.assign(new ApiClient(this.url, this.received), { cookies: new Map(this.cookies) });
  }

  /** `path` follows `/api/v1`. @type {(method: string, path: string, body?: object) => Promise<Answer>} */
  async send(method, path, body) {
    const cookie = [...this.cookies].map((pair) => pair.join("=")).join("; ");
    const response = await fetch(`${this.url}/api/v1${path}`, {
      method,
      redirect: "manual",
      headers: { origin: this.url, cookie, ...(body && { "content-type": "application/json" }) },
      body: body && JSON.stringify(WITHOUT_CID.test(path) ? body : { cid: newCid(), ...body }),
    });
    for (const line of response.headers.getSetCookie()) {
      const [, name, value] = /^([^=]+)=([^;]*)/.exec(line);
      if (/; Max-Age=0/i.test(line)) this.cookies.delete(name);
      else this.cookies.set(name, value);
    }
    const text = await response.text();
    this.received.push(`${[...response.headers].join("\n")}\n${text}`);
    const parsed = response.headers.get("content-type")?.includes("json") ? JSON.parse(text) : text;
    const location = response.headers.get("location");
    return { status: response.status, body: parsed, code: parsed.error?.code, location };
  }

  /** The body; fails on an error. @type {(method: string, path: string, body?: object) => Promise<any>} */
  async ok(method, path, body) {
    const answer = await this.send(method, path, body);
    assert.ok(answer.status < 300, `${method} ${path}: ${JSON.stringify(answer.body)}`);
    return answer.body;
  }

  /** The account that is signed in, if any. */
  async me() {
    const { status, body } = await this.send("GET", "/me");
    assert.ok(status === 200 || status === 401, JSON.stringify(body));
    return body.user;
  }

  /** The address by which the account signs in, if any. @returns {Promise<string | undefined>} */
  async address() {
    return (await this.ok("GET", "/me/sign-in")).email;
  }

  /** `signed_in`, or the code of the error. @type {(name: string, password: string) => Promise<string>} */
  async signIn(name, password) {
    const { status, code } = await this.send("POST", "/sign-in", { name, password });
    return status === 200 ? "signed_in" : code;
  }

  /** Where the browser would go. @type {(provider: number, purpose?: string) => Promise<string>} */
  async beginVisit(provider, purpose = "sign_in") {
    return (await this.ok("POST", `/sign-in/providers/${provider}`, { purpose })).url;
  }

  /** Returns from a provider, and gives the result that the page would get. @param {URL} callback */
  async endVisit(callback) {
    const { status, body, location } = await this.send("GET", `/sign-in/callback${callback.search}`);
    assert.equal(status, 303, JSON.stringify(body));
    return new URL(location).searchParams.get("sign_in");
  }

  /**
   * The whole way to a provider and back. Without a `login`, the person denies.
   * @param {{id: number, server: import("./servers/openid-provider.mjs").OpenIdProvider}} provider
   * @param {string} [login]
   * @param {string} [purpose]
   */
  async visit({ id, server }, login, purpose) {
    return this.endVisit(await server.authorize(await this.beginVisit(id, purpose), login));
  }
}
