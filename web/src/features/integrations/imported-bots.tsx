// Lists the imported bots that have no token, and creates one.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";

import { makeSecret } from "../../core/store/secret.ts";
import { newCid } from "../../core/store/session.ts";
import type { ImportedBot } from "../../generated/api.ts";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import { BotToken } from "./bot-token.tsx";
import { botWords } from "./texts/words.ts";
import { createImportedBotToken, importedBots } from "./tokens-http.ts";

export function ImportedBots({ onCreated }: { onCreated(): void }): VNode {
  const text = botWords.value.imported;
  const { found, failure: loadFailure, reload } = useLoaded(importedBots);
  const { failure, send } = useRequest({ forbidden: text.needsOwner });
  const created = useSignal<{ name: string; token: string } | undefined>(undefined);
  const create = ({ id, name }: ImportedBot): void =>
    void send(
      () => createImportedBotToken(id, { cid: newCid(), secret: makeSecret() }),
      (token) => {
        created.value = { name, token };
        reload();
        onCreated();
      },
    );
  const section = useRef<HTMLElement>(null);
  // The button that had the focus disappears with its row.
  useEffect(() => section.current?.querySelector("input")?.focus(), [created.value]);
  if (!found.value?.length && created.value === undefined) return <Failure of={loadFailure} />;
  return (
    <section ref={section} class="dialog-part" data-testid="imported-bots">
      <h4>{text.title}</h4>
      <p class="hint">{text.lead}</p>
      <Failure of={failure} />
      {created.value !== undefined && <BotToken testid="imported-bot-token" {...created.value} />}
      <ul class="browse-list">
        {found.value?.map((bot) => (
          <li key={bot.id} class="bot">
            <span class="browse-name">
              <bdi>{bot.name}</bdi>
              {bot.needs_owner && <span class="browse-members">{text.needsOwner}</span>}
            </span>
            {!bot.needs_owner && (
              <ConfirmButton
                action={text.create}
                testid="imported-bot-create"
                label={text.createFor(bot.name)}
                title={text.createFor(bot.name)}
                warning={text.warning}
                run={() => create(bot)}
              />
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}
