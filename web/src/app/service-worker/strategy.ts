// Decides how the service worker handles a request. Tests: test/app/service-worker/strategy.test.ts

/**
 * `shell`: the page itself: see `wantsFreshPage`.
 * `asset`: a file whose content never changes, from the cache if it is there.
 * `share`: content that another app shares, as declared in the manifest.
 * `network`: everything else, above all messages, is never cached.
 */
export type Strategy = "shell" | "asset" | "share" | "network";

/** The part of `Request` that is used. */
export interface WorkerRequest {
  method: string;
  mode: string;
  url: string;
}

const ASSETS = "assets/";
/** A file in index.html. */
const FILE = /"\.\/(assets\/[\w.-]+)"/g;
const TEXTS = /<meta name="texts" lang="([\w-]+)" content="([^"]+)"/g;
/** Files of index.html outside of `assets/`. */
const OTHER_FILES = ["favicon.svg", "favicon-unread.svg", "manifest.webmanifest", "retry.js"];
/** The addresses of the page. Another chat may be below the same host, at a longer path. */
const PAGES = ["", "index.html"];

/** `folder`: the address of the page, which ends with a slash. */
export function strategyOf({ method, mode, url }: WorkerRequest, folder: string): Strategy {
  const { origin, pathname } = new URL(url);
  const address = origin + pathname;
  if (method === "POST" && address === `${folder}share`) return "share";
  if (method !== "GET" || !address.startsWith(folder)) return "network";
  const path = address.slice(folder.length);
  if (path.startsWith(ASSETS) || OTHER_FILES.includes(path)) return "asset";
  return mode === "navigate" && PAGES.includes(path) ? "shell" : "network";
}

/**
 * Whether the page must come from the network, and from the cache only if the network does not answer. That is so
 * for a reload, and for the return from an identity provider, which has a query. Other visits start from the cache.
 */
export function wantsFreshPage({ url, cache }: Pick<Request, "url" | "cache">): boolean {
  return ["no-cache", "no-store", "reload"].includes(cache) || new URL(url).search !== "";
}

/** Whether a window shows this web app, and not the user guide or another site on the same host. */
export function isApp(url: string, folder: string): boolean {
  return strategyOf({ method: "GET", mode: "navigate", url }, folder) === "shell";
}

/** The files that the page needs to start, relative to its address. */
export function filesOf(index_html: string, language?: string): string[] {
  const named = [...index_html.matchAll(FILE)].flatMap((found) => found[1] ?? []);
  const texts = [...index_html.matchAll(TEXTS)].flatMap(([, tag, file = ""]) => (tag === language ? file : []));
  return [...new Set([...named, ...texts, ...OTHER_FILES])];
}

/**
 * Whether the answer to a navigation must reach the browser. `keep`: it is the page itself, for the
 * next start without a network. `show`: something in front of the gateway asks the user to sign in,
 * or tells why the chat is down. `replace`: the cached page is better, if there is one.
 */
export type Answer = "keep" | "show" | "replace";

/** The part of `Response` that is used, and its text if the status is 200. */
export interface NavigationAnswer {
  type: ResponseType;
  status: number;
  html: string;
}

export function judge({ type, status, html }: NavigationAnswer): Answer {
  // The browser follows the redirect: a worker may not answer a navigation with its target.
  if (type === "opaqueredirect" || status === 401 || status === 403) return "show";
  if (status !== 200) return "replace";
  return isOwnPage(html) ? "keep" : "show";
}

/** The page has this element and a script of ours; a login or maintenance page has not. */
function isOwnPage(html: string): boolean {
  return html.includes('id="page"') && filesOf(html).some((name) => name.endsWith(".js") && name.startsWith(ASSETS));
}
