//! The limits of this crate and those that several features share, each with its reason.

use std::time::Duration;

/// The text in the search field.
pub const SEARCH_CHARS_MAX: usize = 256;
pub const SEARCH_PAGE_MAX: u32 = 50;
pub const SEARCH_PAGE_DEFAULT: u32 = 20;

/// Passwords that wait for a thread. At 25 ms each, the last one waits for a second.
pub(crate) const PASSWORDS_WAITING_MAX: usize = 64;
/// Threads that hash passwords, however many cores there are. Each needs the memory of a hash, 19
/// MiB by default, and eight hash 300 passwords per second.
pub(crate) const PASSWORD_WORKERS_MAX: usize = 8;
/// How long that memory waits for the next password. New pages cost a good part of a hash, which
/// matters only when many users sign in at once.
pub(crate) const PASSWORD_MEMORY_KEPT_FOR: Duration = Duration::from_secs(1);

pub const HISTORY_PAGE_MAX: u32 = 200;
pub const HISTORY_PAGE_DEFAULT: u32 = 50;

/// A part of a file, as replicas accept it.
pub const FILE_CHUNK_BYTES: usize = 1024 * 1024;
/// Chunks of one upload that are on their way to the replicas. One alone would wait for a disk, then
/// for the log, then for a disk. With more, the syncs of messages wait behind theirs.
pub(crate) const UPLOAD_WINDOW: usize = 3;
/// Chunks in memory for all uploads together: 64 MiB.
pub(crate) const UPLOAD_CHUNKS_MAX: usize = 64;
/// The share of one user: four uploads at full speed.
pub(crate) const UPLOAD_CHUNKS_PER_USER_MAX: usize = 4 * UPLOAD_WINDOW;
/// Requests whose content is received at the same time, each with a chunk or two in memory. Others wait.
pub(crate) const UPLOADS_MAX: usize = 256;
/// The share of one user: more than the files of a message.
pub(crate) const UPLOADS_PER_USER_MAX: usize = 15;
/// Further uploads, of which each user gets only one. They remain when slow clients occupy the others.
pub(crate) const UPLOADS_RESERVED: usize = 256;
/// How long an upload waits for others to end.
pub(crate) const UPLOAD_WAIT_TIMEOUT: Duration = Duration::from_secs(10);
/// Chunks that a download has ready. One is being sent, the next one is read.
pub(crate) const DOWNLOAD_WINDOW: usize = 2;
/// Downloads that read ahead, each with up to three chunks in memory. Others read piece by piece.
pub(crate) const DOWNLOADS_READING_AHEAD_MAX: usize = 64;
/// What one of those others keeps of a chunk. Each piece costs a read of the whole chunk.
pub(crate) const DOWNLOAD_PIECE_BYTES: usize = FILE_CHUNK_BYTES / 4;
/// Downloads of one user: more than the six connections of a browser.
pub(crate) const DOWNLOADS_PER_USER_MAX: usize = 8;
/// Chunks that are on their way from the replicas: 64 MiB.
pub(crate) const DOWNLOAD_CHUNKS_MAX: usize = 64;
/// A drawing is its own preview, which the browser of every reader has to draw.
pub(crate) const SVG_PREVIEW_BYTES_MAX: u64 = 1 << 20;
/// Previews in memory.
pub(crate) const PREVIEWS_CACHED_BYTES_MAX: u64 = 32 << 20;
/// How long a preview may take, with the time to read the picture.
pub(crate) const PREVIEW_TIMEOUT: Duration = Duration::from_secs(15);
/// For the whole body of a profile picture or an emoji, which is held in memory.
pub(crate) const PICTURE_BODY_TIMEOUT: Duration = Duration::from_secs(60);
/// For a linked page with all its redirects, and once more for its pictures.
pub const LINK_TIMEOUT: Duration = Duration::from_secs(5);
/// Enough for a short link that leads to a site that chooses a language.
pub(crate) const LINK_REDIRECTS_MAX: usize = 5;
/// How long a download waits for the user's other downloads to end.
pub(crate) const DOWNLOAD_WAIT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a download's response waits for the first chunk, so that its status can report an error. A chunk
/// can take minutes on a slow link.
pub(crate) const DOWNLOAD_START_TIMEOUT: Duration = Duration::from_secs(2);
/// An upload ends if nothing arrives for this long. What has arrived is kept.
pub const UPLOAD_STALL_TIMEOUT: Duration = Duration::from_secs(60);
/// For storing or reading a chunk at one replica. [`UPLOAD_CHUNKS_MAX`] chunks cross a link of 1 Mbit/s in
/// this time. A call ends much sooner if its replica or its connection stops responding.
pub(crate) const FILE_CHUNK_TIMEOUT: Duration = Duration::from_mins(10);
/// A replica that responds faster than this is probably at the same site.
pub(crate) const FILE_NEARBY_ROUND_TRIP: Duration = Duration::from_millis(30);
/// How long a chunk is offered again while no majority takes it: an election, or a restart.
pub const FILE_STORE_TIMEOUT: Duration = Duration::from_secs(30);
/// How much of a file its text preview shows.
pub const TEXT_PREVIEW_BYTES: u64 = 4000;
/// How long a download waits for a replica that may have the next chunk.
pub const FILE_READ_TIMEOUT: Duration = Duration::from_secs(15);
pub const FILE_RETRY_DELAY: Duration = Duration::from_millis(250);
/// How long the other replicas may take to store a chunk that a majority has. Later they fetch it.
pub(crate) const FILE_STORE_REST_TIMEOUT: Duration = Duration::from_secs(1);

pub const HTTP_TIMEOUT: Duration = Duration::from_secs(10);

/// The limits of a kind of jobs.
#[derive(Clone, Copy, Debug)]
pub struct Pace {
    /// Announcements within this time share one `Kind::find`.
    pub find_pause: Duration,
    /// Attempts at the same time.
    pub parallel_max: usize,
    /// An attempt that takes longer is cancelled and retried.
    pub timeout: Duration,
    /// From the start of a failed attempt to the next one. It doubles up to `retry_pause_max`.
    pub retry_pause_min: Duration,
    pub retry_pause_max: Duration,
}

/// How long the lease for jobs runs. After a crash, another gateway continues after this time.
pub(crate) const JOB_LEASE: Duration = Duration::from_secs(6);
/// Between two renewals without urgent progress. Each takes a slot, and the other half of the lease
/// must outlast an election.
pub const JOB_RENEWAL_INTERVAL: Duration = Duration::from_secs(3);
/// After this many room events, all kinds read the state and report their progress, even if no event
/// has made work. It bounds what the next lease holder examines before its first job.
pub(crate) const JOB_UNEXAMINED_EVENTS_MAX: usize = 10_000;
/// Between two reads of another gateway's lease, when the tail says that it may have been freed.
pub(crate) const JOB_LEASE_READ_PAUSE: Duration = Duration::from_millis(250);
/// Entries of progress in one renewal, and the length of an error, as replicas accept them.
pub(crate) const JOB_PROGRESS_MAX: usize = 1000;
pub(crate) const JOB_ERROR_CHARS_MAX: usize = 500;
/// Keys of one kind that have a task, of about 5 KB each. Above `PUSH_WAITING_MAX`, because the
/// browsers in the outbox are found only once.
pub(crate) const JOB_KEYS_MAX: usize = 2 * PUSH_WAITING_MAX;
/// Concurrent attempts of one kind for one account: more than the devices that a user has in use.
pub(crate) const JOB_ATTEMPTS_PER_ACCOUNT_MAX: usize = 8;
/// Before the runner asks replicas again that did not answer, doubled each time.
pub(crate) const JOB_OUTAGE_PAUSE_MIN: Duration = Duration::from_millis(100);
pub(crate) const JOB_OUTAGE_PAUSE_MAX: Duration = Duration::from_secs(3);
/// Failed reads in a row after which a job shows as failing. With their pauses, they outlast an election.
pub(crate) const JOB_FAILED_READS_MAX: u32 = 8;
/// How often a waiting job checks whether the wall clock has jumped.
pub(crate) const JOB_CLOCK_INTERVAL: Duration = Duration::from_millis(500);
/// Longer pauses end after this time, so that no sum of times overflows.
pub(crate) const JOB_TIMER_MAX: Duration = Duration::from_secs(24 * 60 * 60);
/// Between two log lines with the same error.
pub(crate) const JOB_LOG_INTERVAL: Duration = Duration::from_secs(60);
/// How long a gateway that stops waits for running attempts: half of `DRAIN_TIMEOUT`.
pub(crate) const JOB_STOP_TIMEOUT: Duration = Duration::from_millis(1500);

/// Browsers for which a notification is on its way or waits for another attempt.
pub const PUSH_WAITING_MAX: usize = 50_000;

/// For handing one mail to the mail server.
pub const MAIL_SEND_TIMEOUT: Duration = Duration::from_secs(60);
/// For a test mail, and the one that confirms an address. It must fail, and be logged, before the user's request does.
pub(crate) const MAIL_QUESTION_TIMEOUT: Duration = Duration::from_secs(8);
/// The shortest time between two emails that a user sends to unconfirmed addresses.
pub const MAIL_QUESTION_PAUSE: Duration = Duration::from_secs(60);

pub const REMINDER_PACE: Pace = Pace {
    find_pause: Duration::from_millis(100),
    parallel_max: 1,
    // For the 100 reminders of one read.
    timeout: Duration::from_secs(60),
    retry_pause_min: Duration::from_secs(1),
    retry_pause_max: Duration::from_secs(60),
};
/// Before a reminder is submitted again that was not due by the leader's clock.
pub const REMINDER_CLOCK_PAUSE: Duration = Duration::from_secs(1);

/// The body of a request to a webhook.
pub const HOOK_BODY_BYTES_MAX: usize = 1024 * 1024;
/// As Slack allows.
pub const HOOK_ATTACHMENTS_MAX: usize = 100;
/// The messages into which a long text is split. Any plain text of [`HOOK_BODY_BYTES_MAX`] fits, because
/// senders such as Alertmanager do not retry a rejected request.
pub const HOOK_MESSAGES_MAX: usize = 150;
/// How long the request of a program waits, when it sends too fast or there is no quorum.
pub const HOOK_WAIT_MAX: Duration = Duration::from_secs(8);
/// For the response to a program: this wait, a read before it and a command after it.
pub const HOOK_REQUEST_TIMEOUT: Duration = Duration::from_secs(20);

/// As Slack allows. The user waits for it.
pub const SLASH_COMMAND_TIMEOUT: Duration = Duration::from_secs(3);
/// How often and how long a program may answer a slash command later, as Slack allows.
pub const LATE_ANSWERS_MAX: u8 = 5;
pub const LATE_ANSWER_VALIDITY: Duration = Duration::from_secs(30 * 60);

/// How far the clock of the gateway that issued a token may be ahead of the one that checks it.
pub(crate) const ISSUER_AHEAD_MAX: Duration = Duration::from_secs(60);
