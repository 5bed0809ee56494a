//! Converts the replicas' responses to queries (protobuf) into those of the HTTP API (JSON).

use proto::v1;

use frames::ids::{FileId, RoomId, Seq};
use frames::{
    AccountRole, EventKind, InvitationEntry, LastReply, MentionsAnswer, MessagesAnswer,
    SearchAnswer, SearchHit, SettingsAnswer, SignUpMode, SnippetPiece, Thread, ThreadsAnswer,
};
use gateway_core::auth::trial::Trial;
use gateway_core::convert::{event, person, thread_state};
use gateway_core::errors::Error;

pub fn messages(found: v1::ListMessagesResponse) -> MessagesAnswer {
    MessagesAnswer {
        events: found.events.into_iter().map(event).collect(),
        more: found.more,
        thread: found.thread.map(thread_state),
    }
}

pub fn search(found: v1::SearchResponse, unknown_filters: Vec<String>) -> SearchAnswer {
    SearchAnswer {
        unknown_filters,
        lags: found.indexed < found.applied,
        indexed_percent: (found.missing_percent > 0)
            .then(|| 100_u32.saturating_sub(found.missing_percent)),
        next: cursor(found.next),
        hits: found.hits.into_iter().map(hit).collect(),
    }
}

pub fn mentions(found: v1::ListMentionsResponse) -> MentionsAnswer {
    MentionsAnswer {
        hits: found.hits.into_iter().map(hit).collect(),
        next: cursor(found.next),
    }
}

pub fn threads(found: v1::ListThreadsResponse) -> Result<ThreadsAnswer, Error> {
    Ok(ThreadsAnswer {
        threads: found
            .threads
            .into_iter()
            .map(thread)
            .collect::<Result<_, _>>()?,
        next: cursor(found.next),
    })
}

fn cursor(next: u64) -> Option<u64> {
    (next > 0).then_some(next)
}

fn hit(hit: v1::SearchHit) -> SearchHit {
    let piece = |piece: v1::SnippetPiece| SnippetPiece {
        text: piece.text,
        hit: piece.hit,
    };
    SearchHit {
        room: RoomId(hit.room),
        room_name: hit.room_name,
        seq: Seq(hit.seq),
        ts: hit.timestamp_ms,
        author: person(hit.author, hit.author_name),
        snippet: hit.snippet.into_iter().map(piece).collect(),
        reply_to: (hit.reply_to > 0).then_some(Seq(hit.reply_to)),
        thread_only: hit.thread_only,
        unread: hit.unread,
        message: hit.message.map(event),
    }
}

fn thread(thread: v1::Thread) -> Result<Thread, Error> {
    let message = thread
        .message
        .ok_or_else(|| Error::internal("the thread's first message is missing"))?;
    let room = RoomId(message.room);
    let message = event(message);
    let replies = match &message.kind {
        EventKind::Message { replies, .. } => *replies,
        _ => 0,
    };
    Ok(Thread {
        room,
        room_name: thread.room_name,
        message,
        replies,
        state: thread.state.map(thread_state),
        last: LastReply {
            seq: Seq(thread.last_seq),
            ts: thread.last_ms,
            author: person(thread.last_author, thread.last_author_name),
        },
    })
}

/// Modes that a later version has added are treated as the strictest one.
/// The sign-up mode is the one that applies to this request.
pub fn settings(settings: v1::GetSettingsResponse, Trial(trial): Trial) -> SettingsAnswer {
    let is_chosen = settings.settings.iter().any(|team| team.sign_up_chosen);
    SettingsAnswer {
        sign_up: match settings.sign_up() {
            v1::SignUpMode::Open if is_chosen || trial => SignUpMode::Open,
            v1::SignUpMode::Open | v1::SignUpMode::Invitation => SignUpMode::Invitation,
            v1::SignUpMode::Closed | v1::SignUpMode::Unspecified => SignUpMode::Closed,
        },
        logo: settings
            .settings
            .as_ref()
            .and_then(|stored| (stored.logo > 0).then_some(FileId(stored.logo))),
        has_accounts: settings.has_accounts,
        team: Some(settings.team).filter(|name| !name.is_empty()),
    }
}

pub fn invitation(invitation: v1::InvitationInfo) -> InvitationEntry {
    InvitationEntry {
        id: invitation.invitation,
        role: AccountRole::from_wire(invitation.role()),
        created_by: invitation.created_by,
        created_ms: invitation.created_ms,
        uses_left: invitation.uses_left,
        unlimited: invitation.unlimited,
        until_ms: invitation.until_ms,
        room: (invitation.room > 0).then_some(RoomId(invitation.room)),
        email: Some(invitation.address).filter(|address| !address.is_empty()),
    }
}
