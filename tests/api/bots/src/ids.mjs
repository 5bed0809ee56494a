// Slack's ids and timestamps, as the manual describes them.

export const TEAM_ID = "T00000001";

export const slackId = (letter, number) => `${letter}${String(number).padStart(8, "0")}`;

/** The `ts` of an event, or of the answer to a posted message. */
export const slackTs = ({ ts, seq }) => `${Math.floor(ts / 1000)}.${String(seq).padStart(6, "0")}`;

/** The `seq` of a message in a room with fewer than a million events. */
export const seqOf = (ts) => Number(ts.split(".")[1]);

/** The `event_id` of a message with Slack's `ts`. */
export const eventId = (room, { seq, ts }) => `Ev${room.id}X${seq}T${Math.floor(ts)}`;
