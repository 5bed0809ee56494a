// Access tokens and bots over HTTP (docs/protocol.md, section 1.6). Each `create` function returns a token.

import type {
  CreateBot,
  CreateBotToken,
  CreateToken,
  ImportedBot,
  ImportedBotsAnswer,
  TokenAnswer,
  UserId,
} from "../../generated/api.ts";
import { get, request, withBody } from "../../core/http/api.ts";

export async function createToken(body: CreateToken): Promise<string> {
  return (await request<TokenAnswer>("api/v1/me/tokens", withBody("POST", body))).token;
}

export async function createBot(body: CreateBot): Promise<string> {
  return (await request<TokenAnswer>("api/v1/bots", withBody("POST", body))).token;
}

export async function adoptBot(bot: UserId, body: CreateBotToken): Promise<string> {
  return (await request<TokenAnswer>(`api/v1/bots/${bot}/token`, withBody("POST", body))).token;
}

export async function importedBots(): Promise<ImportedBot[]> {
  return (await get<ImportedBotsAnswer>("api/v1/imported-bots")).bots;
}

export async function createImportedBotToken(bot: UserId, body: CreateBotToken): Promise<string> {
  return (await request<TokenAnswer>(`api/v1/imported-bots/${bot}/token`, withBody("POST", body))).token;
}
