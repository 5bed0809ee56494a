//! WebSockets: a session per socket, a queue per session, and one hub that distributes events.

// The lifecycle of a socket.
pub(crate) mod admission;
pub mod upgrade;

mod session;
pub mod start;

mod huddles;
mod markers;
pub mod presence;
pub mod requests;

// A socket's outgoing frames.
pub(crate) mod connection;
mod outbox;
mod presence_queue;
mod writer;

// The events for all sockets.
pub(crate) mod hub;

mod fanout;
mod replay;

pub(crate) mod cluster_updates;
mod team_updates;
mod terms;
mod unanswered;

/// Why a socket is closed: docs/protocol.md, section 3.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CloseReason {
    /// No frame for too long.
    Idle,
    /// No `start` in time.
    StartTimeout,
    /// The gateway cannot serve the client now. For example, it has not reached the client's slot,
    /// is overloaded, or cannot read the session.
    Behind,
    /// The gateway is shutting down, or is moving its users to another gateway.
    Drain,
    /// The client reads too slowly: a frame that must be delivered did not fit into its queue, or
    /// the session's inbox overflowed.
    Slow,
    /// The account or the gateway has too many open sockets.
    TooManySockets,
    /// A frame that no correct client sends. The text is the reason on the wire.
    BadRequest(&'static str),
    /// There is no session, or it has ended.
    Unauthenticated,
    /// Too many malformed frames.
    TooManyErrors,
    /// More frames than the rate limit allows.
    TooManyFrames,
}

impl CloseReason {
    pub fn code(self) -> u16 {
        match self {
            Self::Idle => 4400,
            Self::StartTimeout => 4408,
            Self::Behind => 4409,
            Self::Drain => 4410,
            Self::Slow => 4413,
            Self::TooManySockets => 4429,
            Self::BadRequest(_) => 4500,
            Self::Unauthenticated => 4501,
            Self::TooManyErrors => 4503,
            Self::TooManyFrames => 4504,
        }
    }

    pub fn reason(self) -> &'static str {
        match self {
            Self::Idle => "idle",
            Self::StartTimeout => "start_timeout",
            Self::Behind => "behind",
            Self::Drain => "drain",
            Self::Slow => "slow",
            Self::TooManySockets => "too_many_sockets",
            Self::BadRequest(what) => what,
            Self::Unauthenticated => "unauthenticated",
            Self::TooManyErrors => "too_many_errors",
            Self::TooManyFrames => "too_many_frames",
        }
    }
}
