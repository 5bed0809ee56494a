//! Polls: docs/protocol.md, section 1.10.

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::Person;
use crate::ids::{Cid, Seq, Slot, UserId};

#[cfg(feature = "openapi")]
use crate::limits;

/// The poll in a message, with its result as of the message's `rev`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Poll {
    pub question: String,
    pub options: Vec<String>,
    /// A vote can have several choices.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub multiple: bool,
    /// Nobody can see who has voted.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub anonymous: bool,
    /// When the poll ends by itself, as Unix time in milliseconds.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ends_ms: Option<u64>,
    /// The number of votes for each option.
    pub counts: Vec<u32>,
    /// The number of users who have voted.
    pub voters: u32,
    /// When a user closed the poll, as Unix time in milliseconds.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub closed_ms: Option<u64>,
}

impl Poll {
    /// `tally` is `None` for a poll that was just posted.
    pub fn from_wire(poll: v1::Poll, tally: Option<v1::PollTally>) -> Self {
        let mut tally = tally.unwrap_or_default();
        tally.counts.resize(poll.options.len(), 0);
        Self {
            question: poll.question,
            options: poll.options,
            multiple: poll.multiple,
            anonymous: poll.anonymous,
            ends_ms: (poll.ends_ms > 0).then_some(poll.ends_ms),
            counts: tally.counts,
            voters: tally.voters,
            closed_ms: (tally.closed_ms > 0).then_some(tally.closed_ms),
        }
    }
}

/// Request body for `POST /api/v1/rooms/{room}/polls`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewPoll {
    /// The idempotency key. A retry with the same `cid` does not post a duplicate.
    pub cid: Cid,
    /// One line of Markdown.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::POLL_QUESTION_CHARS_MAX)))]
    pub question: String,
    /// Each option is one line of Markdown, and differs from the others.
    #[cfg_attr(feature = "openapi", schemars(
        length(min = limits::POLL_OPTIONS_MIN, max = limits::POLL_OPTIONS_MAX),
        inner(length(min = 1, max = limits::POLL_OPTION_CHARS_MAX))
    ))]
    pub options: Vec<String>,
    /// Allows several choices per vote.
    #[serde(default)]
    pub multiple: bool,
    /// Hides who has voted.
    #[serde(default)]
    pub anonymous: bool,
    /// When the poll ends, as Unix time in milliseconds. By default, it stays open until it is closed.
    #[serde(default)]
    pub ends_ms: Option<u64>,
    /// The `seq` of the parent message, for a poll in a thread.
    #[serde(default)]
    pub reply_to: Option<Seq>,
    /// Also shows the reply in the room.
    #[serde(default)]
    pub also_in_room: bool,
}

/// Request body for `PUT /api/v1/rooms/{room}/messages/{seq}/poll/vote`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct PollVote {
    /// The idempotency key. A late retry does not undo a newer vote.
    pub cid: Cid,
    /// Indexes of options, starting at 0. They replace your earlier vote, and an empty list withdraws it.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::POLL_OPTIONS_MAX)))]
    pub choices: Vec<u32>,
}

/// The current result of a poll.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PollResult {
    /// The number of votes for each option.
    pub counts: Vec<u32>,
    /// The number of users who have voted.
    pub voters: u32,
    /// When a user closed the poll, as Unix time in milliseconds.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub closed_ms: Option<u64>,
    /// Your own vote.
    pub choices: Vec<u32>,
    /// A page of each option's voters, sorted by id. Omitted for an anonymous poll.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub people: Vec<Vec<Person>>,
    /// If this is not 0, votes cause no event for this many milliseconds after an event about the poll. Read the poll
    /// again after that time.
    pub refresh_ms: u32,
    /// The result includes the room's events up to this one.
    pub head: Seq,
    /// Pass this value as `min_slot`, so that the next result is not older than this one.
    pub slot: Slot,
}

impl From<v1::GetPollResponse> for PollResult {
    fn from(found: v1::GetPollResponse) -> Self {
        let tally = found.tally.unwrap_or_default();
        let person = |voter: v1::PollVoter| Person {
            id: UserId(voter.user),
            name: voter.name,
        };
        let people = |voters: v1::PollVoters| voters.people.into_iter().map(person).collect();
        Self {
            counts: tally.counts,
            voters: tally.voters,
            closed_ms: (tally.closed_ms > 0).then_some(tally.closed_ms),
            choices: found.choices,
            people: found.voters.into_iter().map(people).collect(),
            refresh_ms: tally.quiet_ms,
            slot: Slot(found.applied),
            head: Seq(found.head),
        }
    }
}
