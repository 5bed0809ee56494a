// The programs that take part like members, and the user's own access tokens.

import { useSignal } from "@preact/signals";

import type { BotEntry } from "../../generated/api.ts";
import { changePerson } from "../../core/http/accounts.ts";
import { bots } from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { isolated } from "../../core/i18n/isolated.ts";
import { botWords } from "./texts/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { newCid } from "../../core/store/session.ts";
import { shortDate } from "../../ui/dates.ts";
import "./bots.css";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { ImportedBots } from "./imported-bots.tsx";
import { NewBot } from "./new-bot.tsx";
import { lastUse, Sessions } from "./sessions.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { BotPermissions, describePermissions } from "./bot-permissions.tsx";
import { BotReports } from "./bot-reports.tsx";
import { BotSettings } from "./bot-settings.tsx";
import { BotToken } from "./bot-token.tsx";
import { BotUrlsForm } from "./bot-urls.tsx";
import { ManifestImport } from "./manifest-import.tsx";
import { requestUrls } from "./request-urls.ts";
import { adoptBot } from "./tokens-http.ts";
import { usePanel } from "./use-panel.tsx";

export function Bots() {
  const text = administration.value.bots;
  const { found, failure, reload } = useLoaded(bots);
  const manifest = usePanel({ testid: "bot-from-manifest", text: botWords.value.manifest.create }, reload);
  return (
    <>
      <NewBot onCreated={reload} />
      <div class="bot-from-manifest">
        {manifest.button}
        {manifest.isOpen && <ManifestImport reload={reload} close={manifest.close} />}
      </div>
      <Failure of={failure} />
      {found.value?.length === 0 && <p class="hint">{text.none}</p>}
      <ul class="browse-list" data-testid="bots">
        {found.value?.map((bot) => <Bot key={bot.id} bot={bot} reload={reload} />)}
      </ul>
      <ImportedBots onCreated={reload} />
      <Sessions title={text.own} only_tokens />
    </>
  );
}

function Bot({ bot, reload }: { bot: BotEntry; reload(): void }) {
  const text = administration.value.bots;
  const own = botWords.value;
  const { user, userCache } = useWorkspace();
  const { failure, send } = useRequest();
  const adopting = useRequest({ forbidden: own.imported.needsOwner, not_found: own.gone });
  const token = useSignal<string | undefined>(undefined);
  const granting = administration.value.botPermissions;
  // The use of a token is recorded some minutes late, but a connection at once.
  const used_ms = Math.max(bot.used_ms ?? 0, bot.socket_opened_ms ?? 0) || undefined;
  const { name } = bot;
  const settings = usePanel({ testid: "bot-settings", text: own.settings, label: own.settingsOf(name) }, reload);
  const permissions = usePanel({ testid: "bot-permissions", text: granting.title, label: granting.of(name) }, reload);
  const urls = usePanel({ testid: "bot-urls", text: own.urls.title, label: own.urls.of(name) }, reload);
  const manifest = usePanel({ testid: "bot-manifest", text: own.manifest.open, label: own.manifest.of(name) }, reload);
  const cleared = () => {
    // The button that has the focus is about to disappear.
    settings.focus();
    reload();
  };
  const deactivate = () =>
    send(() => changePerson(bot.id, { cid: newCid(), active: false }), reload);
  const adopt = () =>
    adopting.send(async () => {
      token.value = await adoptBot(bot.id, { cid: newCid(), secret: makeSecret() });
    }, reload);
  const adoption = bot.admin === user.id ? own.adoption.replace : own.adoption.adopt;
  const holder = bot.admin === undefined ? undefined : userCache.get(bot.admin);
  return (
    <li class="bot" data-bot={bot.name}>
      <span class="browse-name">
        {bot.name} {bot.suspended && <span class="row-tag">{own.adoption.suspended}</span>}
        {/* A suspended bot may have lost its token. */}
        {bot.created_ms > 0 && (
          <span class="browse-members">
            {holder && `${own.adoption.holder(isolated(holder.name))} · `}
            {allWords.value.people.account.since(shortDate(bot.created_ms))} · {lastUse(used_ms)}
          </span>
        )}
        <span class="browse-members bot-mode" data-testid="bot-socket">
          {describeMode(bot)}
          {bot.commands && ` · ${bot.commands.map(({ name }) => `/${name}`).join(", ")}`}
        </span>
        {bot.permissions && (
          <span class="browse-members" data-testid="bot-granted">
            {describePermissions(bot.permissions)}
          </span>
        )}
      </span>
      <span class="bot-buttons">
        {settings.button}
        {permissions.button}
        {urls.button}
        {manifest.button}
        <ConfirmButton
          action={adoption.action}
          testid="bot-adopt"
          label={adoption.of(name)}
          title={`${adoption.of(name)}?`}
          warning={own.adoption.warning}
          isBusy={adopting.busy.value}
          run={() => void adopt()}
        />
        <ConfirmButton
          action={text.remove}
          testid="bot-deactivate"
          label={text.removeOne(bot.name)}
          title={`${text.removeOne(bot.name)}?`}
          warning={text.removeWarning}
          run={() => void deactivate()}
        />
      </span>
      {bot.suspended && <p class="hint">{own.adoption.suspendedHint(adoption.action)}</p>}
      <Failure of={failure} />
      <Failure of={adopting.failure} />
      {token.value !== undefined && <BotToken testid="adopted-bot-token" name={name} token={token.value} />}
      {settings.isOpen && <BotSettings bot={bot} close={settings.close} />}
      {permissions.isOpen && <BotPermissions bot={bot} close={permissions.close} />}
      {urls.isOpen && <BotUrlsForm bot={bot} reload={reload} close={urls.close} />}
      {manifest.isOpen && <ManifestImport bot={bot} reload={reload} close={manifest.close} />}
      <BotReports bot={bot} cleared={cleared} />
    </li>
  );
}

function describeMode(bot: BotEntry): string {
  const text = botWords.value;
  const urls = requestUrls(bot.urls);
  if (urls.length > 0) return text.urls.mode(urls.join(", "));
  return bot.socket_opened_ms ? text.socketOpened(shortDate(bot.socket_opened_ms)) : text.neverConnected;
}
