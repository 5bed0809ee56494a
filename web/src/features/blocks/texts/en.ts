// English texts around the blocks of bots' messages. This table defines the keys of all languages.

export const en = {
  picture: "Image",
  choose: "Choose…",
  send: "Send",
  pressEnter: "Press Enter to send your choice",
  question: "Are you sure?",
  askedBy: (bot: string) => `This question comes from the bot ${bot}.`,
  confirm: "Continue",
  sent: (bot: string) => `Sent to ${bot}`,
  changed:
    "This message has changed or was deleted, so nothing was sent. Check the message before you try again.",
  expired: "This message is too old, so nothing was sent. Ask the bot again.",
  archived: "This room is archived, so its buttons no longer work.",
  unanswered: (bot: string) =>
    `The server didn't respond. Check whether ${bot} completed the action before you try again.`,
};

export type BlockWords = typeof en;
