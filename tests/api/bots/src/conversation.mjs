// What a person does and sees in a conversation with a bot.

import assert from "node:assert/strict";

import { newCid } from "../../../support/credentials.mjs";
import { arrival, eventually } from "../../../support/waiting.mjs";
import { slackTs } from "./ids.mjs";

/** Posts a message once, also through an outage. Returns its `seq` and Slack's `ts`. */
export async function say(client, room, body, fields = {}) {
  const message = { cid: newCid(), body, ...fields };
  const posted = await eventually(() => client.ok("POST", `/rooms/${room.id}/messages`, message));
  return { seq: posted.seq, ts: slackTs(posted) };
}

/** Waits for a message whose present state matches. */
export function sees(client, room, matches) {
  return eventually(async () => {
    const messages = await client.messages(room);
    return messages.find(matches) ?? assert.fail(`nothing matches ${matches}: ${JSON.stringify(messages)}`);
  });
}

/** The messages that this person alone was shown in a room. */
export function ephemerals(client, room) {
  const all = client.socket.frames.filter(({ t }) => t === "ephemeral").map(({ message }) => message);
  return all.filter((message) => message.room === room.id);
}

/** Waits for such a message with this text. */
export async function seesEphemeral(client, room, body) {
  const matches = ({ t, message }) => t === "ephemeral" && message.room === room.id && message.body === body;
  return (await arrival(client.socket.frames, matches)).message;
}

/** Runs a slash command. */
export function runCommand(client, room, text) {
  return client.ok("POST", `/rooms/${room.id}/commands`, { cid: undefined, text });
}

/** Returns the whole answer, because a click may be refused. */
export function sendClick(client, room, action) {
  return client.send("POST", `/rooms/${room.id}/actions`, { cid: undefined, ...action });
}
