// A refused `cid` stays refused, so a request that is repeated after a confirmation needs another one.
// Tests: test/features/sign-in/confirmation.test.ts

export function withNewCid(init: RequestInit, cid: string): RequestInit {
  if (typeof init.body !== "string") return init;
  const body: object = JSON.parse(init.body);
  return "cid" in body ? { ...init, body: JSON.stringify({ ...body, cid }) } : init;
}
