import assert from "node:assert/strict";
import { test } from "node:test";

import { upload } from "../../../src/core/uploads/upload.ts";
import { OtherOffset, PartTooLarge } from "../../../src/core/http/uploads.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";

const LOST = new RequestFailed("internal", "the connection was lost", true);

/** A gateway that fails on demand, and the page that uploads to it. */
class Environment {
  content = new Blob([new Uint8Array(5_000_000).map((_, index) => index % 251)]);
  stored = new Map<string, Blob[]>();
  failures: (Error | undefined)[] = [];
  parts: number[] = [];
  private now_ms = 0;

  private fail(): void {
    const failure = this.failures.shift();
    if (failure !== undefined) throw failure;
  }

  run(id?: string, signal = new AbortController().signal): Promise<string> {
    const size = (of: string) => this.stored.get(of)?.reduce((sum, part) => sum + part.size, 0);
    const offsetOf = async (of: string) => {
      const offset = size(of);
      if (offset === undefined) throw new RequestFailed("not_found", "expired", false);
      return offset;
    };
    return upload({
      requests: {
        begin: async () => {
          this.fail();
          const begun = `${this.stored.size + 1}`;
          this.stored.set(begun, []);
          return begun;
        },
        offsetOf,
        append: async (to, offset, part) => {
          this.parts.push(part.size);
          this.fail();
          if (offset !== size(to)) throw new OtherOffset();
          this.stored.get(to)?.push(part);
          return offset + part.size;
        },
      },
      clock: {
        now: () => (this.now_ms += 1),
        after: (_, run) => {
          queueMicrotask(run);
          return () => {};
        },
      },
      random: () => 0,
      file: { name: "plan.pdf" },
      content: this.content,
      id,
      begun: () => {},
      progress: () => {},
      signal,
    });
  }

  async arrived(id: string): Promise<boolean> {
    const stored = await new Blob(this.stored.get(id)).arrayBuffer();
    return Buffer.from(stored).equals(Buffer.from(await this.content.arrayBuffer()));
  }
}

test("uploads in growing parts, whatever breaks in between", async () => {
  const environment = new Environment();
  environment.failures = [LOST, undefined, undefined, LOST, new OtherOffset(), LOST];
  const id = await environment.run();
  assert.ok(await environment.arrived(id));
  assert.ok((environment.parts.at(0) ?? 0) < (environment.parts.at(-2) ?? 0));
});

test("continues an upload of an earlier page, or begins again if it has expired", async () => {
  const environment = new Environment();
  environment.stored.set("7", [environment.content.slice(0, 1234)]);
  assert.equal(await environment.run("7"), "7");
  assert.ok(await environment.arrived("7"));
  const other = await environment.run("gone");
  assert.ok(other !== "gone" && (await environment.arrived(other)));
});

test("sends smaller parts through a proxy with a limit", async () => {
  const environment = new Environment();
  environment.failures = [undefined, new PartTooLarge(), new PartTooLarge()];
  assert.ok(await environment.arrived(await environment.run()));
  assert.ok(Math.max(...environment.parts.slice(2)) <= 262_144);
});

test("reports what will never succeed, and ends when it is cancelled", async () => {
  const environment = new Environment();
  environment.failures = [new RequestFailed("too_large", "too large", false)];
  await assert.rejects(environment.run(), { code: "too_large" });
  const cancelled = new AbortController();
  cancelled.abort();
  environment.failures = [LOST];
  await assert.rejects(environment.run(undefined, cancelled.signal));
});
