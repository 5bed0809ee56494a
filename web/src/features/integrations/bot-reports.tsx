// What has gone wrong with a bot, and what an admin can do about it.

import type { BotEntry, UserId } from "../../generated/api.ts";
import { bots, configureBot } from "../../core/http/administration.ts";
import { botWords } from "./texts/words.ts";
import { shortDate } from "../../ui/dates.ts";
import { tell } from "../../ui/toast.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";

export function BotReports({ bot, cleared }: { bot: BotEntry; cleared(): void }) {
  const text = botWords.value;
  const { busy, failure, send } = useRequest({ not_found: text.gone });
  const { troubles = [], unknown_methods: methods = [] } = bot;
  if (troubles.length === 0 && methods.length === 0) return null;
  const clear = () =>
    send(
      () => clearReports(bot.id),
      () => {
        tell(text.cleared);
        cleared();
      },
    );
  return (
    <div class="bot-reports" data-testid="bot-reports">
      {troubles.map(({ kind, at_ms }) => (
        <p key={kind} class="warning" data-trouble={kind}>
          {text.troubles[kind]} <span class="bot-when">{text.lastSeen(shortDate(at_ms))}</span>
        </p>
      ))}
      {methods.length > 0 && (
        <p class="warning" data-testid="bot-unknown-methods">
          {text.unknownMethods} <code>{methods.join(", ")}</code>
        </p>
      )}
      <button
        type="button"
        class="button button-small"
        data-testid="bot-clear"
        aria-label={text.clearOf(bot.name)}
        aria-disabled={busy.value}
        onClick={() => void clear()}
      >
        {text.clear}
      </button>
      <Failure of={failure} />
    </div>
  );
}

/** The request replaces the settings too, and another admin may have changed them since the list was loaded. */
async function clearReports(id: UserId): Promise<void> {
  const bot = (await bots()).find((one) => one.id === id);
  if (bot === undefined) return;
  const { commands = [], without_events = [] } = bot;
  await configureBot(id, { commands, without_events, clear_reports: true });
}
