// Sets a bot up for OAuth, and gives consent without a browser.

/** Returns the bot's secrets. */
export function setUrls(admin, bot, urls) {
  return admin.ok("PUT", `/bots/${bot.id}/urls`, { cid: undefined, ...urls });
}

/** Allows an installation, and returns the URL to which the browser would go. */
export async function allow(admin, parameters) {
  return new URL((await admin.ok("POST", "/oauth/consent", { cid: undefined, ...parameters })).url);
}
