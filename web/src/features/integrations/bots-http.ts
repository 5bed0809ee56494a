// A bot's request URLs and manifest over HTTP.

import { request, withBody } from "../../core/http/api.ts";
import type {
  BotSecrets,
  BotUrls,
  ImportManifest,
  ManifestReport,
  BotVerification,
  UserId,
} from "../../generated/api.ts";

export function setBotUrls(bot: UserId, urls: BotUrls, newSecrets: boolean): Promise<BotSecrets> {
  return request(`api/v1/bots/${bot}/urls`, withBody("PUT", { ...urls, new_secrets: newSecrets }));
}

export async function removeBotUrls(bot: UserId): Promise<void> {
  await request(`api/v1/bots/${bot}/urls`, { method: "DELETE" });
}

export function verifyBotUrl(bot: UserId): Promise<BotVerification> {
  return request(`api/v1/bots/${bot}/urls/verify`, withBody("POST", {}));
}

/** Without `bot`, previews the manifest for a bot that does not exist yet. */
export function previewManifest(bot: UserId | undefined, body: ImportManifest): Promise<ManifestReport> {
  return bot === undefined
    ? request("api/v1/bot-manifests/preview", withBody("POST", body))
    : importManifest(bot, { ...body, dry_run: true });
}

export function importManifest(bot: UserId, body: ImportManifest): Promise<ManifestReport> {
  return request(`api/v1/bots/${bot}/manifest`, withBody("PUT", body));
}
