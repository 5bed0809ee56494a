// English texts of file cards and uploads. This table defines the keys of all languages.

export const en = {
  openInTab: (name: string) => `Open ${name} in a new tab`,
  notText: "This file isn't text. Download it to open it.",
  notLoaded: "The preview couldn't be loaded. Close it and try again.",
  progress: (sent: string, size: string) => `${sent} of ${size}`,
  stop: (name: string) => `Cancel upload of ${name}`,
  stopped: "Upload cancelled",
  stoppedWithRest: "Upload cancelled. The rest of your message is back in the message field.",
  noField: "To send a file, open a room that you can post in.",
  addedToRoom: "Added to your message in the room",
  missing: {
    not_included: "Not included in the import",
    deleted: "Deleted before the import",
    withheld: "Withheld by the previous chat service",
    too_large: "Too large to import",
  },
};
