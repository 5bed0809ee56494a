// Starts a browser under WebDriver with a display and a home folder of its own, and ends its processes.
//
// Selenium is only the client of a driver that is started here, so its manager, which downloads
// drivers and sends statistics, never runs.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { Capabilities, WebDriver } from "selenium-webdriver";
import { Executor, HttpClient } from "selenium-webdriver/http/index.js";
import { findFreePort } from "selenium-webdriver/net/portprober.js";

import { expect } from "../../../support/expect.mjs";
import { findProgram } from "../../../support/not-run.mjs";

const SCREEN = { width: 1440, height: 1000 };

/** Stops the groups of processes that still run, which a signal to this process does not reach. */
const running = new Set();
process.on("exit", () => {
  for (const kill of running) kill();
});
for (const signal of ["SIGHUP", "SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

/** Guards against hanging only: WebKit's driver waits for ever for a browser that has crashed. */
const COMMAND_MS_MAX = 60_000;

class ImpatientExecutor extends Executor {
  execute(command) {
    const overdue = sleep(COMMAND_MS_MAX, undefined, { ref: false }).then(() => {
      throw new Error(`the driver does not answer the command ${command.getName()}`);
    });
    return Promise.race([super.execute(command), overdue]);
  }
}

export class Browser {
  /** The addresses beyond loopback that the browser has asked for. All were refused. */
  refused = [];
  /** What the display, the driver and the browser have printed. */
  output = "";
  #cleanUps = [];

  /** `engine`: one of `ENGINES`. `is_dark`: whether the system prefers dark colours. */
  static async start(engine, { is_dark = false } = {}) {
    const browser = new Browser();
    try {
      await browser.#start(engine, is_dark);
    } catch (error) {
      await browser.stop();
      throw new Error(`cannot start ${engine.name}: ${error.message}\n${browser.output}`, { cause: error });
    }
    return browser;
  }

  async stop() {
    for (const cleanUp of this.#cleanUps.splice(0).reverse()) await cleanUp();
  }

  async #start(engine, is_dark) {
    this.home = await mkdtemp(path.join(tmpdir(), "chatterbox-engine-"));
    this.#cleanUps.push(() => rm(this.home, { recursive: true, force: true, maxRetries: 5 }));
    const proxy = await this.#startDeadEnd();
    // Nothing else is inherited, so that the browser finds neither the user's desktop nor their profile.
    const env = {
      PATH: process.env.PATH,
      HOME: this.home,
      TMPDIR: this.home,
      XDG_RUNTIME_DIR: this.home,
      LANG: "C.UTF-8",
      DISPLAY: await this.#startDisplay(),
      DBUS_SESSION_BUS_ADDRESS: "disabled:",
      DBUS_SYSTEM_BUS_ADDRESS: "disabled:",
      NO_AT_BRIDGE: "1",
      GTK_THEME: is_dark ? "Adwaita:dark" : "Adwaita",
      ...engine.env(proxy),
    };
    const port = await findFreePort("127.0.0.1");
    this.#spawn(engine.driver, ["--host=127.0.0.1", `--port=${port}`], "SIGKILL", env);
    const address = `http://127.0.0.1:${port}`;
    await expect(() => fetch(`${address}/status`)).toPass({ timeout: 30_000, intervals: [50] });
    const capabilities = new Capabilities(engine.capabilities(proxy));
    this.driver = WebDriver.createSession(new ImpatientExecutor(new HttpClient(address)), capabilities);
    await this.driver.getSession();
    await this.driver.manage().window().setRect(SCREEN);
  }

  /** Starts the browser's proxy for all hosts but loopback, which forwards nothing. Returns its address. */
  async #startDeadEnd() {
    const server = createServer((request, response) => {
      this.refused.push(request.url);
      response.writeHead(403).end();
    });
    server.on("connect", (request, socket) => {
      this.refused.push(request.url);
      socket.destroy();
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    this.#cleanUps.push(() => server.close().closeAllConnections());
    return `127.0.0.1:${server.address().port}`;
  }

  /** Returns the name of the display. Xvfb chooses a free number, and prints it once it is ready. */
  async #startDisplay() {
    const size = `${SCREEN.width}x${SCREEN.height}x24`;
    // After SIGTERM, Xvfb removes its socket.
    const xvfb = this.#spawn(
      "Xvfb",
      ["-displayfd", "1", "-noreset", "-nolisten", "tcp", "-screen", "0", size],
      "SIGTERM",
    );
    const [number] = await once(xvfb.stdout, "data", { signal: AbortSignal.timeout(30_000) });
    return `:${Number.parseInt(number, 10)}`;
  }

  /** Starts a group of processes, which `signal` ends as a whole, even if the browser in it hangs. */
  #spawn(program, args, signal, env) {
    const child = spawn(findProgram(program), args, { env, detached: true });
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (text) => {
        this.output += text;
      });
    }
    // The pipes close when the last process that inherited them has ended.
    const closed = once(child, "close");
    const kill = () => {
      running.delete(kill);
      try {
        process.kill(-child.pid, signal);
      } catch (error) {
        if (error.code !== "ESRCH") throw error;
      }
    };
    running.add(kill);
    this.#cleanUps.push(() => {
      kill();
      return closed;
    });
    return child;
  }
}
