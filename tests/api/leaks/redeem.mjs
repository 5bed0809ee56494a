// Turns the result of a request into sessions and tokens. It goes by the shape of a value, not by the route.

import { newSecret } from "../../support/credentials.mjs";
import { BOT_PERMISSIONS } from "./readers.mjs";

/** @typedef {import("../../support/client.mjs").Client} Client */
/**
 * @typedef {object} Harvest
 * @property {Client} caller
 * @property {string} text the request's secret, the response, and any emails to the request's address
 * @property {string} [account] the name of the account for which the request had a password
 */

/** Not the password of the other test users, which the search must not know. */
const CHOSEN_PASSWORD = "chosen by the search";

const SECRET = /(?<![\w-])(?:xox.-)?[\w-]{32,128}(?![\w-])/g;
const UUID = /^\w{8}(-\w{4}){3}-\w{12}$/;

/**
 * Yields each candidate for a bearer token, with the requests that led to it.
 * @type {(team: import("../../support/team.mjs").Team, harvest: Harvest) => AsyncGenerator<[string, string[]]>}
 */
export async function* redeem(team, { caller, text, account }) {
  const password = CHOSEN_PASSWORD;
  async function* session(route, body, ...before) {
    const browser = team.visitor();
    if ((await browser.send("POST", route, { password, ...body })).status < 300)
      yield [browser.cookies.get("chatterbox_session"), [...before, `POST ${route}`]];
  }

  if (account) yield* session("/sign-in", { name: account });
  for (const [, link] of text.matchAll(/\/api\/v1(\/mail\/[\w.-]+)/g))
    await team.visitor().send("POST", link);
  for (const secret of new Set(text.match(SECRET)?.filter((one) => !UUID.test(one)))) {
    yield [secret, []];
    yield* session("/sign-up", { name: team.newName("second"), invitation: secret });
    const reset = await team.visitor().send("POST", "/sign-in/password", { link: secret, password });
    if (reset.status < 300) yield* session("/sign-in", { name: reset.body.name }, "POST /sign-in/password");
  }

  const [client_id, client_secret] = ["id", "secret"].map(
    (part) => new RegExp(`"client_${part}":"(.+?)"`).exec(text)?.[1],
  );
  if (client_secret === undefined) return;
  const { url } = (await caller.send("POST", "/oauth/consent", { client_id })).body;
  if (url === undefined) return;
  const code = new URL(url).searchParams.get("code");
  const { access_token } = await team.visitor().slack("oauth.v2.access", { client_id, client_secret, code });
  if (access_token) yield [access_token, ["POST /oauth/consent", "slack oauth.v2.access"]];
}

/**
 * The arguments that let the caller collect something, by name.
 * @type {(team: import("../../support/team.mjs").Team, listener: (text: string) => void) => Record<string, unknown>}
 */
export function ownValues({ receivers }, listener) {
  const url = receivers.webhookUrl(listener);
  return {
    secret: newSecret(),
    password: CHOSEN_PASSWORD,
    email: receivers.emailAddress(listener),
    url,
    events: url,
    redirects: ["https://bot.example.org/"],
    permissions: BOT_PERMISSIONS,
  };
}
