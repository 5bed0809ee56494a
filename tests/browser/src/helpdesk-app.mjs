// A Bolt app with a modal, a Home tab and shortcuts.

import { App, LogLevel } from "@slack/bolt";

import { actions, button, plain, section } from "./socket-bot.mjs";

/** A text field whose ids are its label. */
export const textInput = (label, element = {}, optional = false) => ({
  type: "input",
  block_id: label,
  label: plain(label),
  optional,
  element: { type: "plain_text_input", action_id: label, ...element },
});

export const ticketView = ({ details, above = [] } = {}) => ({
  type: "modal",
  callback_id: "ticket",
  title: plain("New ticket"),
  submit: plain("Create"),
  notify_on_close: true,
  blocks: [
    ...above,
    textInput("Subject", { focus_on_load: true }),
    textInput("Details", { multiline: true, initial_value: details }, true),
    actions(button("Add label")),
  ],
});

const LABEL_VIEW = {
  type: "modal",
  callback_id: "label",
  title: plain("Labels"),
  submit: plain("Add"),
  blocks: [textInput("Label")],
};

/** `seen` records the created tickets, the ids of closed views, and a promise of the last opened id. */
export function helpdeskApp({ api, token }) {
  const app = new App({
    token,
    appToken: token,
    socketMode: true,
    clientOptions: { slackApiUrl: api },
    logLevel: LogLevel.ERROR,
  });
  const seen = { tickets: [], closed: [], opened: undefined };
  const open = async ({ ack, body, client }) => {
    await ack();
    const view = ticketView({ details: body.message?.text });
    seen.opened = client.views.open({ trigger_id: body.trigger_id, view }).then((answer) => answer.view.id);
  };
  const publish = (user) => {
    const blocks = [
      section(`*Latest ticket:* ${seen.tickets.at(-1)}`),
      textInput("Filter"),
      actions(button("Report")),
    ];
    return app.client.views.publish({ user_id: user, view: { type: "home", blocks } });
  };
  app.command("/ticket", open);
  app.shortcut(/^(new|from_message)$/, open);
  app.action("Report", open);
  app.action("Add label", async ({ ack, body, client }) => {
    await ack();
    await client.views.push({ trigger_id: body.trigger_id, view: LABEL_VIEW });
  });
  app.view("label", ({ ack }) => ack());
  app.view("ticket", async ({ ack, body, view }) => {
    const subject = view.state.values.Subject.Subject.value;
    if (subject.includes("?"))
      return ack({ response_action: "errors", errors: { Subject: `Too vague: ${subject}` } });
    seen.tickets.push(subject);
    await ack();
    await publish(body.user.id);
  });
  app.view({ callback_id: "ticket", type: "view_closed" }, ({ ack, view }) => {
    seen.closed.push(view.id);
    return ack();
  });
  app.event("app_home_opened", ({ event }) => publish(event.user));
  return { app, seen };
}
