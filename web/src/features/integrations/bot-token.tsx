// A bot's new token, which is shown only once.

import type { VNode } from "preact";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { Secret } from "../../ui/secret.tsx";
import { SlackVariables } from "./slack-variables.tsx";

interface BotTokenProps {
  testid: string;
  name: string;
  token: string;
  hint?: string;
}

export function BotToken({ testid, name, token, hint }: BotTokenProps): VNode {
  const text = allWords.value.tokens;
  return (
    <div class="bot-token">
      <Secret testid={testid} label={text.done(name)} value={token} hint={hint ?? text.hint} />
      <SlackVariables token={token} />
    </div>
  );
}
