// A bot's token and secrets, as the lines that Slack's libraries read from the environment.

import type { BotSecrets, BotUrls } from "../../generated/api.ts";
import { requestUrls } from "./request-urls.ts";
import { botWords } from "./texts/words.ts";
import { copy } from "../../ui/clipboard.ts";
import { TextAreaField } from "../../ui/labelled-controls.tsx";

interface SlackVariablesProps {
  /** Known only when it has just been created. */
  token?: string | undefined;
  secrets?: BotSecrets | undefined;
  urls?: BotUrls | undefined;
}

export function SlackVariables({ token, secrets, urls }: SlackVariablesProps) {
  const text = botWords.value;
  const usesHttp = requestUrls(urls).length > 0;
  // Bolt for Python switches to OAuth, and ignores its token, as soon as it finds a client ID and secret.
  const usesOauth = Boolean(urls?.redirects?.length);
  const lines = Object.entries({
    SLACK_API_URL: new URL("slack/api/", location.href).href,
    SLACK_BOT_TOKEN: token && `xoxb-${token}`,
    SLACK_APP_TOKEN: token && !usesHttp && `xapp-${token}`,
    SLACK_SIGNING_SECRET: secrets?.signing_secret,
    SLACK_VERIFICATION_TOKEN: secrets?.verification_token,
    SLACK_CLIENT_ID: usesOauth && secrets?.client_id,
    SLACK_CLIENT_SECRET: usesOauth && secrets?.client_secret,
  }).flatMap(([name, value]) => (value ? `${name}=${value}` : []));
  return (
    <div class="slack-variables">
      <TextAreaField
        label={text.variables}
        testid="bot-variables"
        hint={token ? text.variablesHint : text.secretsHint}
        readOnly
        wrap="off"
        rows={lines.length}
        value={lines.join("\n")}
        onFocus={(event) => event.currentTarget.select()}
      />
      <button
        type="button"
        class="button button-small"
        data-testid="bot-variables-copy"
        onClick={() => void copy(lines.join("\n"))}
      >
        {text.copyVariables}
      </button>
    </div>
  );
}
