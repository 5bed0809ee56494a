// The programs that take part like members, and the user's own access tokens.

import type { BotEntry } from "../../../generated/api.ts";
import { changePerson } from "../../../http/accounts.ts";
import { bots } from "../../../http/administration.ts";
import { administration } from "../../../i18n/administration/words.ts";
import { allWords } from "../../../i18n/on-demand/words.ts";
import { newCid } from "../../../store/session.ts";
import { shortDate } from "../../elements/dates.ts";
import { ConfirmButton } from "../confirm.tsx";
import { Failure } from "../failure.tsx";
import { NewBot } from "../programs/new-bot.tsx";
import { lastUse, Sessions } from "../programs/sessions.tsx";
import { useLoaded, useRequest } from "../use-request.ts";

export function Bots() {
  const text = administration.value.bots;
  const { found, failure, reload } = useLoaded(bots);
  return (
    <>
      <NewBot onCreated={reload} />
      <Failure of={failure} />
      {found.value?.length === 0 && <p class="hint">{text.none}</p>}
      <ul class="browse-list" data-testid="bots">
        {found.value?.map((bot) => <Bot key={bot.id} bot={bot} reload={reload} />)}
      </ul>
      <Sessions title={text.own} only_tokens />
    </>
  );
}

function Bot({ bot, reload }: { bot: BotEntry; reload(): void }) {
  const text = administration.value.bots;
  const { failure, send } = useRequest();
  const deactivate = () =>
    send(() => changePerson(bot.id, { cid: newCid(), active: false }), reload);
  return (
    <li data-bot={bot.name}>
      <span class="browse-name">
        {bot.name}
        <span class="browse-members">
          {allWords.value.people.account.since(shortDate(bot.created_ms))} · {lastUse(bot.used_ms)}
        </span>
      </span>
      <ConfirmButton
        action={text.remove}
        testid="bot-deactivate"
        label={text.removeOne(bot.name)}
        title={`${text.removeOne(bot.name)}?`}
        warning={text.removeWarning}
        run={() => void deactivate()}
      />
      <Failure of={failure} />
    </li>
  );
}
