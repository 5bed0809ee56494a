// English texts of the cards of links. This table defines the keys of all languages.

export const en = {
  direct: "Direct message",
  reply: (place: string) => `${place} · Reply in a thread`,
  remove: (host: string) => `Remove the preview of ${host}`,
  setting: {
    label: "Show previews of links to other sites",
    reveals:
      "The chat's server opens each link once, when it is sent. The site then sees the whole link and the server's IP address, also if the room is private. Readers' browsers never contact it.",
    always: "Links to messages of this chat always have a preview, for those who can read the message.",
    enabled: "New messages get link previews.",
    disabled: "New messages get no link previews.",
    offHint: "You can turn them on under Link previews.",
  },
};
