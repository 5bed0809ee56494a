// The limits of `sync/`, each with its reason.

/** Longer missing ranges become a gap, as in the gateway's replay. */
export const REPLAY_EVENTS_MAX = 500;

/** The newest events that are loaded after such a gap: about two screens. */
export const REPLAY_EVENTS_AFTER_GAP = 50;

/** The gateway's limit for one page. */
export const PAGE_EVENTS_MAX = 200;

/** The size of a page that is loaded by scrolling. */
export const SCROLL_PAGE_EVENTS = 100;

/** Live events that are kept until a missing range is loaded; further ones are loaded later. */
export const HELD_EVENTS_MAX = 512;

/** Loaded events per room; the oldest ones above it turn back into a gap. */
export const ROOM_EVENTS_MAX = 2_000;

/** What remains after trimming: below the maximum, so that not every new event trims. */
export const ROOM_EVENTS_KEPT = 1_500;

/** The minimum time between two `read` requests of a room: docs/protocol.md 2.2. */
export const READ_INTERVAL_MS = 1_000;

/** Unanswered `read` requests. Half of a socket's limit, so that markers from offline reading leave room for messages. */
export const READS_IN_FLIGHT_MAX = 8;

/** Unanswered requests of threads, above which further markers wait for the next interval. */
export const THREAD_REQUESTS_MAX = 64;

/** After `lag`, each room with missing events costs an HTTP request. For more rooms, a reconnect is cheaper. */
export const LAG_REPAIRS_MAX = 100;

/** Events that are loaded before and after the target of a jump. */
export const JUMP_EVENTS_AROUND = 50;

/** The gateway answers within 5 s even without a quorum: after this time, repeat the request. */
export const ANSWER_MS_MAX = 10_000;
