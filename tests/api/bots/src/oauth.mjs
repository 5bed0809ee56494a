// Gives consent to an OAuth installation without a browser.

/** Allows an installation, and returns the URL to which the browser would go. */
export async function allow(admin, parameters) {
  return new URL((await admin.ok("POST", "/oauth/consent", { cid: undefined, ...parameters })).url);
}
