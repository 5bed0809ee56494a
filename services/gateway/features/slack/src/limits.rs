//! The bounds of Slack's API for bots. docs/integrate/slack-bots.md lists those that bots notice.

use std::time::Duration;

use gateway_core::limits::RELAY_MESSAGE_BYTES_MAX;
use gateway_shared::jobs::Pace;

/// How long a call repeats a command or a read, for example through a change of leader.
pub(crate) const OUTAGE_WAIT: Duration = Duration::from_secs(15);
/// A whole call. The SDK for Python gives up after 30 s.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(28);
/// Between two attempts of a read.
pub(crate) const READ_RETRY_PAUSE: Duration = Duration::from_millis(250);

/// Calls of one account that wait for its rate limit. The SDK for Python does not repeat a refused call, and
/// runs at most 15 listeners at once.
pub(crate) const WAITING_CALLS_MAX: usize = 16;
/// How long they wait.
pub(crate) const TURN_WAIT_MAX: Duration = Duration::from_secs(4);
/// How long `conversations.invite` waits for turns: enough for 100 users at the default rate, and well
/// below [`REQUEST_TIMEOUT`].
pub(crate) const INVITE_PACED_FOR: Duration = Duration::from_secs(12);

/// A trouble, or the same unknown method, is written to the log once in this time.
pub(crate) const REPORT_INTERVAL: Duration = Duration::from_secs(10 * 60);
/// Different reports of one bot within that time.
pub(crate) const REPORTS_PER_BOT_MAX: usize = 32;

/// As in Slack.
pub(crate) const BLOCKS_MAX: usize = 50;
/// The people and rooms whose names one message can have looked up.
pub(crate) const REFERENCES_MAX: usize = 100;
/// The people or rooms in a page, and how many it has unless the call says otherwise.
pub(crate) const LIST_PAGE_MAX: usize = 1000;
pub(crate) const MESSAGE_PAGE_DEFAULT: usize = 100;
/// As in Slack.
pub(crate) const FILE_COUNT_DEFAULT: usize = 100;
pub(crate) const SEARCH_COUNT_DEFAULT: usize = 20;
pub(crate) const SEARCH_COUNT_MAX: usize = 100;
/// Slack's pages are numbered, so each call repeats the search for all earlier pages.
pub(crate) const SEARCH_MATCHES_MAX: usize = 500;
/// How long `search.messages` continues a search from cursor to cursor.
pub(crate) const SEARCH_TIMEOUT: Duration = Duration::from_secs(10);
/// Suggested prompts per call, as in Slack.
pub(crate) const PROMPTS_MAX: usize = 4;
/// The files of one call, which become messages of ten.
pub(crate) const SHARED_FILES_MAX: usize = 50;
/// What the form of an upload may have beside the file.
pub(crate) const UPLOAD_FORM_BYTES_MAX: u64 = 64 * 1024;

pub(crate) const UPLOAD_VALIDITY: Duration = Duration::from_secs(60 * 60);
/// The buttons of an ephemeral message.
pub(crate) const EPHEMERAL_VALIDITY: Duration = Duration::from_secs(24 * 60 * 60);
/// What is left of a relay message for a text.
pub(crate) const RELAYED_BYTES_MAX: usize = RELAY_MESSAGE_BYTES_MAX - 1024;

/// A streamed message is edited at most once in this time.
pub(crate) const STREAM_EDIT_INTERVAL: Duration = Duration::from_secs(1);

/// Older events are not delivered: an answer to them would surprise more than help.
pub(crate) const EVENT_AGE_MAX: Duration = Duration::from_secs(7 * 24 * 60 * 60);
/// The events that a socket reads at once. After a change of holder, so many can reach both sockets.
pub(crate) const EVENTS_PER_READ: u32 = 50;
/// Events that are sent, and not known to have arrived.
pub(crate) const EVENTS_IN_FLIGHT_MAX: usize = 500;
/// How long the next event waits for the acknowledgement of the last one, so that listeners start in order.
pub(crate) const ACK_WAIT: Duration = Duration::from_millis(250);
/// The same after a kind of event that the bot has left unacknowledged.
pub(crate) const IGNORED_ACK_WAIT: Duration = Duration::from_millis(10);
/// Slack's time for an acknowledgement. A bot that still answers pings afterwards has declined the event.
pub(crate) const ACK_TIMEOUT: Duration = Duration::from_secs(3);
/// Declined events in a row, after which admins are told.
pub(crate) const DECLINED_EVENTS_MAX: u32 = 100;
/// The position of a bot is written to the log at most once in this time.
pub(crate) const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);

/// The SDKs give up after 30 s without a ping.
pub(crate) const PING_INTERVAL: Duration = Duration::from_secs(10);
/// While events are in flight.
pub(crate) const BUSY_PING_INTERVAL: Duration = Duration::from_secs(1);
/// A socket that answers no ping for so long is closed.
pub(crate) const SILENCE_MAX: Duration = Duration::from_secs(30);
/// How long a stopping gateway waits for the last acknowledgements.
pub(crate) const LAST_ACKS_WAIT: Duration = Duration::from_secs(1);
/// A socket that stands by takes over when an event has waited so long.
pub(crate) const TAKE_OVER_AFTER: Duration = Duration::from_secs(15);
/// Frames of a bot in one second. Each event in flight needs one.
pub(crate) const FRAMES_PER_SECOND_MAX: u32 = 10_000;

/// Messages and typing indicators of an RTM socket that wait for their turn.
pub(crate) const RTM_FRAMES_QUEUED_MAX: usize = 64;

/// A bot's own messages in a row in one room, after which it gets no more of them.
pub(crate) const ECHOES_MAX: u32 = 50;
/// A pause that ends such a row.
pub(crate) const ECHO_PAUSE: Duration = Duration::from_secs(60);

/// A command or click is relayed again after this time.
pub(crate) const CALL_REPEAT_INTERVAL: Duration = Duration::from_millis(500);
/// The commands and clicks that one socket remembers, to recognise repetitions.
pub(crate) const CALLS_REMEMBERED: usize = 4096;
/// The latest of those, whose responses it also keeps.
pub(crate) const RESPONSES_REMEMBERED: usize = 128;
/// A bot's response to a call, which can contain a view.
pub(crate) const RESPONSE_BYTES_MAX: usize = proto::limits::VIEW_BYTES_MAX + 1024;
/// Large calls and receipts that are being reassembled.
pub(crate) const PARTIAL_MESSAGES_MAX: usize = 16;
/// Calls that wait for their socket.
pub(crate) const CALLS_QUEUED_MAX: usize = 64;
/// Calls whose envelopes one socket builds concurrently.
pub(crate) const CALLS_PENDING_MAX: usize = 256;

/// The pictures of blocks that are being fetched, and how many of them for one reader.
pub(crate) const IMAGE_FETCHES_MAX: usize = 16;
pub(crate) const IMAGE_FETCHES_PER_USER_MAX: usize = 4;
pub(crate) const IMAGES_CACHED_BYTES_MAX: u64 = 16 * 1024 * 1024;
/// A picture that could not be fetched is not requested again for so long.
pub(crate) const IMAGE_RETRY_AFTER: Duration = Duration::from_secs(60);

/// Slack allows 3 s. This is longer, so that a modal still opens after a change of leader.
pub(crate) const TRIGGER_VALIDITY: Duration = Duration::from_secs(30);
/// These three as in Slack.
pub(crate) const VIEW_BLOCKS_MAX: usize = 100;
pub(crate) const VIEW_LABEL_CHARS_MAX: usize = 24;
pub(crate) const VIEW_METADATA_CHARS_MAX: usize = 3000;

/// The job that sends events to request URLs.
pub(crate) const BOT_JOB_PACE: Pace = Pace {
    find_pause: Duration::from_millis(20),
    // A bot that hangs keeps its permit for two timeouts.
    parallel_max: 256,
    timeout: Duration::from_secs(30),
    retry_pause_min: Duration::from_millis(500),
    retry_pause_max: Duration::from_secs(15),
};
/// Shorter than [`ACK_TIMEOUT`], so that a host that drops packets counts as unreachable and not as slow.
pub(crate) const BOT_CONNECT_TIMEOUT: Duration = Duration::from_millis(2500);
/// The pauses before the three retries of an event, as in Slack.
pub(crate) const EVENT_RETRY_PAUSES: [Duration; 3] = [
    Duration::ZERO,
    Duration::from_secs(60),
    Duration::from_secs(5 * 60),
];

/// The nesting of a YAML manifest. Workflows, its deepest part, need about ten levels.
pub(crate) const MANIFEST_DEPTH_MAX: usize = 32;
/// The values of a YAML manifest. Aliases count each time, so a short text cannot expand without bounds.
pub(crate) const MANIFEST_NODES_MAX: usize = 20_000;
/// The text in those values.
pub(crate) const MANIFEST_TEXT_BYTES_MAX: usize = 1024 * 1024;
