// English texts of the cards of links. This table defines the keys of all languages.

export const en = {
  direct: "Direct message",
  reply: (place: string) => `${place} · Reply in a thread`,
  remove: (host: string) => `Remove the preview of ${host}`,
  setting: {
    label: "Show previews of links to other sites",
    reveals:
      "The server fetches each link once, when the message is sent. The linked site sees the full URL and the server's IP address, even if the room is private. Readers' browsers don't contact the site to show a preview.",
    always: "Links to messages on this server always show a preview to people who can read the message.",
    enabled: "New messages will show link previews.",
    disabled: "New messages won't show link previews.",
    offHint: "You can turn them on under Link previews.",
  },
};
