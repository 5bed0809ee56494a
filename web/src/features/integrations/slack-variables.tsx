// A new bot's token and the chat's address, as the lines that Slack's libraries read from the environment.

import { botWords } from "./texts/words.ts";
import { copy } from "../../ui/clipboard.ts";
import { TextAreaField } from "../../ui/labelled-controls.tsx";

export function SlackVariables({ token }: { token: string }) {
  const text = botWords.value;
  const lines = [
    `SLACK_API_URL=${new URL("slack/api/", location.href).href}`,
    `SLACK_BOT_TOKEN=xoxb-${token}`,
    `SLACK_APP_TOKEN=xapp-${token}`,
  ].join("\n");
  return (
    <div class="slack-variables">
      <TextAreaField
        label={text.variables}
        testid="bot-variables"
        hint={text.variablesHint}
        readOnly
        wrap="off"
        value={lines}
        onFocus={(event) => event.currentTarget.select()}
      />
      <button
        type="button"
        class="button button-small"
        data-testid="bot-variables-copy"
        onClick={() => void copy(lines)}
      >
        {text.copyVariables}
      </button>
    </div>
  );
}
