// Chromium's virtual authenticator, which holds the passkeys of one page.

export class Authenticator {
  /** @type {import("@playwright/test").CDPSession} */
  #session;
  /** @type {string} */
  #id;

  /**
   * Gives the page an authenticator that confirms every request. `verifies: false` makes it a plain
   * security key, which has no PIN and is only a second factor.
   * @param {import("@playwright/test").Page} page
   * @param {{verifies?: boolean, passkeys?: object[]}} [options] `passkeys`: from another authenticator
   */
  static async attach(page, { verifies = true, passkeys = [] } = {}) {
    const authenticator = new Authenticator();
    authenticator.#session = await page.context().newCDPSession(page);
    await authenticator.#session.send("WebAuthn.enable");
    const { authenticatorId } = await authenticator.#session.send("WebAuthn.addVirtualAuthenticator", {
      options: {
        protocol: "ctap2",
        transport: verifies ? "internal" : "usb",
        hasResidentKey: verifies,
        hasUserVerification: verifies,
        isUserVerified: verifies,
      },
    });
    authenticator.#id = authenticatorId;
    for (const credential of passkeys) await authenticator.#send("addCredential", { credential });
    return authenticator;
  }

  /** With their private keys and counters. @returns {Promise<object[]>} */
  async passkeys() {
    return (await this.#send("getCredentials")).credentials;
  }

  /** Forgets all passkeys. */
  async clear() {
    await this.#send("clearCredentials");
  }

  /** @type {(command: string, parameters?: object) => Promise<any>} */
  #send(command, parameters) {
    return this.#session.send(`WebAuthn.${command}`, { authenticatorId: this.#id, ...parameters });
  }
}
