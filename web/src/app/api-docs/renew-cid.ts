// A `cid` takes effect once, but who presses the button again wants another message. Tests:
// test/app/api-docs/renew-cid.test.ts

/** Returns a function that gives the body of a request a new `cid` if it repeats that of another one. */
export function renewCid(newCid: () => string): (body: unknown) => unknown {
  const used = new Set<string>();
  return (body) => {
    if (typeof body !== "string") return body;
    const cid = /"cid":\s*"([^"]+)"/.exec(body)?.[1];
    if (cid === undefined) return body;
    if (used.has(cid)) return body.replace(cid, newCid());
    used.add(cid);
    return body;
  };
}
