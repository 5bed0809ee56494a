// A small team with something of every kind, as an export of Slack and as one of Mattermost.

import { pdf, png } from "./contents.mjs";
import { MattermostExport } from "./mattermost.mjs";
import { SlackExport } from "./slack.mjs";

export const PLAN = pdf("plan");
export const CHART = png("blue", 300, 200);
export const ROTA = Buffer.from("Monday: Ann\nTuesday: Ben\n");

/** What the report of an import says about `slackSample`. */
export const SLACK_COUNTS = {
  people: 6,
  rooms: 6,
  messages: 13,
  replies: 2,
  reactions: 4,
  files: 5,
  skipped: 1,
};

/**
 * Ann, Ben, Cem (no address), the guest Gil, the deactivated Dora and the bot Tide; the public `berths`,
 * `küche` and the archived `regatta`, the private `pilots`, and two direct rooms. Two files have no bytes.
 */
export function slackSample() {
  const slack = new SlackExport();
  const ann = slack.user("Ann", {
    email: "ann@example.org",
    is_admin: true,
    is_owner: true,
    profile: { title: "Pilot" },
  });
  const ben = slack.user("Ben", { email: "ben@example.org" });
  const cem = slack.user("Cem");
  const gil = slack.user("Gil", { email: "gil@example.org", is_restricted: true });
  const dora = slack.user("Dora", { deleted: true });
  const tide = slack.bot("Tide");
  slack.emoji("buoy", png("red"));

  const berths = slack.channel("berths", [ann, ben, cem, gil], { topic: "Who lies where" });
  slack.post(berths, ben, `<@${ben.id}> has joined the channel`, { subtype: "channel_join" });
  const free = slack.post(berths, ann, `Berth 4 &amp; 5 are *free*, <@${ben.id}>`);
  slack.reply(berths, free, ben, "I take the fourth.");
  slack.react(slack.reply(berths, free, cem, "And I the fifth."), "ship", ann);
  slack.react(free, "+1", ben, cem);
  slack.react(free, "buoy", gil);
  slack.pin(berths, free);
  slack.edit(slack.post(berths, ben, "The crane comes at 8"), "The crane comes at 9");
  slack.post(berths, ann, "The plan and the chart", {
    files: [slack.upload("plan.pdf", PLAN), slack.upload("chart.png", CHART)],
  });
  slack.post(berths, cem, "Older papers", {
    files: [slack.link("survey.pdf", 48_211), { id: slack.id("F", "gone"), mode: "tombstone" }],
  });
  slack.post(berths, undefined, "High water at 14:10", {
    subtype: "bot_message",
    bot_id: tide.profile.bot_id,
  });

  slack.post(slack.channel("küche", [ann, cem]), cem, "Grüße aus der Kombüse :wave:");
  slack.post(slack.channel("regatta", [ann, dora], { is_archived: true }), dora, "We came second.");
  slack.post(slack.group("pilots", [ann, ben]), ann, "The rota", { files: [slack.upload("rota.txt", ROTA)] });
  slack.post(slack.dm([ann, ben]), ben, "Coffee?");
  slack.post(slack.mpim([ann, ben, cem]), cem, "Lunch at noon?");
  slack.post(berths, gil, "Thank you for having me.");
  return slack;
}

/** What the report of an import says about `mattermostSample`. */
export const MATTERMOST_COUNTS = {
  people: 6,
  rooms: 5,
  messages: 11,
  replies: 3,
  reactions: 4,
  files: 3,
  skipped: 1,
};

/**
 * ann (with a picture), ben, cem, the guest gil, the deactivated dora and the bot tide; the public `berths`
 * and `galley`, the private `pilots`, and two direct rooms.
 */
export function mattermostSample() {
  const source = new MattermostExport();
  const ann = source.user("ann", {
    roles: "system_admin system_user",
    position: "Pilot",
    picture: png("lime"),
  });
  const ben = source.user("ben");
  const cem = source.user("cem");
  const gil = source.user("gil", { roles: "system_guest" });
  const dora = source.user("dora", { delete_at: 1_773_100_000_000 });
  const tide = source.bot("tide", ann);
  source.emoji("buoy", png("red"));

  const berths = source.channel("berths", [ann, ben, cem, gil], { header: "Who lies where" });
  source.post(berths, ben, "ben joined the channel.", { type: "system_join_channel" });
  const free = source.post(berths, ann, "Berth 4 & 5 are **free**, @ben", { is_pinned: true });
  source.reply(free, ben, "I take the fourth.");
  source.react(source.reply(free, cem, "And I the fifth."), "ship", ann);
  source.react(free, "+1", ben, cem);
  source.react(free, "buoy", gil);
  const crane = source.post(berths, ben, "The crane comes at 9");
  crane.edit_at = crane.create_at + 30_000;
  source.post(berths, ann, "The plan and the chart", {
    attachments: [source.upload("plan.pdf", PLAN), source.upload("chart.png", CHART)],
  });
  source.post(berths, tide, "High water at 14:10");

  source.post(source.channel("galley", [ann, cem]), dora, "Grüße aus der Kombüse :wave:");
  const pilots = source.channel("pilots", [ann, ben], { type: "P" });
  source.post(pilots, ann, "The rota", { attachments: [source.upload("rota.txt", ROTA)] });
  source.reply(source.post(source.direct([ann, ben]), ben, "Coffee?"), ann, "Yes, please.");
  source.post(source.direct([ann, ben, cem]), cem, "Lunch at noon?");
  return source;
}
