// An outgoing webhook that gives each message a ticket number: slash-commands.md.

import { receive } from "./receive.mjs";

/** Ticket numbers by `post_id`. A real program keeps them in its database. */
const tickets = new Map();

receive(({ post_id }) => {
  // A message can arrive more than once, and must not open a second ticket then.
  if (!tickets.has(post_id)) tickets.set(post_id, tickets.size + 1);
  return { response_type: "comment", text: `Opened ticket ${tickets.get(post_id)}.` };
});
