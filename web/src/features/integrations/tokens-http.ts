// Access tokens and bots over HTTP (docs/protocol.md, section 1.6). Both functions return a token.

import type { CreateBot, CreateToken, TokenAnswer } from "../../generated/api.ts";
import { request, withBody } from "../../core/http/api.ts";

export async function createToken(body: CreateToken): Promise<string> {
  return (await request<TokenAnswer>("api/v1/me/tokens", withBody("POST", body))).token;
}

export async function createBot(body: CreateBot): Promise<string> {
  return (await request<TokenAnswer>("api/v1/bots", withBody("POST", body))).token;
}
