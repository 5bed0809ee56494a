//! Converts the messages of replicas (protobuf) into those of clients (JSON).

use proto::v1;
use serde_json::{Map, Value};

use frames::ids::{Cid, FileId, MsgNo, NodeId, RoomId, Seq, Slot, UserId, UserSeq};
use frames::{
    About, ClusterEvent, Edit, Event, EventKind, EventsAnswer, File, Joined, Me, NotificationLevel,
    NotificationSettings, Person, Poll, Reaction, RoomKind, RoomSummary,
};
use gateway_blocks::Layout;

/// Converts a room event. An event of an unknown kind keeps its `seq`, so that clients see no gap.
pub fn event(event: v1::RoomEvent) -> Event {
    let kind = event.kind.and_then(known_kind);
    Event {
        seq: Seq(event.seq),
        slot: Slot(event.slot),
        ts: event.timestamp_ms,
        author: person(event.author, event.author_name),
        kind: kind.unwrap_or_else(|| unknown_kind(&event.client_json)),
    }
}

/// Passes on only what the replica has provided for clients, because the event itself may have private fields.
fn unknown_kind(client_json: &str) -> EventKind {
    let mut fields: Map<String, Value> = serde_json::from_str(client_json).unwrap_or_default();
    if !fields.get("kind").is_some_and(Value::is_string) {
        fields = Map::from_iter([("kind".to_owned(), "unknown".into())]);
    }
    fields.retain(|name, _| !["seq", "slot", "ts", "author"].contains(&name.as_str()));
    EventKind::Unknown(fields)
}

fn known_kind(kind: v1::room_event::Kind) -> Option<EventKind> {
    Some(match kind {
        v1::room_event::Kind::Message(message) => self::message(message)?,
        v1::room_event::Kind::Edited(edited) => EventKind::Edited {
            of: Seq(edited.target),
            body: edited.body,
            mentions: edited.mentions.into_iter().map(UserId).collect(),
            blocks: Layout::of(&edited.blocks).blocks,
        },
        v1::room_event::Kind::Deleted(deleted) => EventKind::Deleted {
            of: Seq(deleted.target),
            expired: deleted.expired.into_iter().map(Seq).collect(),
        },
        v1::room_event::Kind::ReactionAdded(reaction) => EventKind::ReactionAdded {
            of: Seq(reaction.target),
            emoji: reaction.emoji,
        },
        v1::room_event::Kind::ReactionRemoved(reaction) => EventKind::ReactionRemoved {
            of: Seq(reaction.target),
            poll: reaction.poll,
            huddle: reaction.huddle.map(Into::into),
            emoji: reaction.emoji,
        },
        v1::room_event::Kind::Pinned(pin) => EventKind::Pinned {
            of: Seq(pin.target),
        },
        v1::room_event::Kind::Unpinned(pin) => EventKind::Unpinned {
            of: Seq(pin.target),
        },
        v1::room_event::Kind::Created(_) => EventKind::Created,
        v1::room_event::Kind::Joined(_) => EventKind::Joined,
        v1::room_event::Kind::Left(_) => EventKind::Left,
        v1::room_event::Kind::Added(added) => EventKind::Added {
            by: UserId(added.by),
        },
        v1::room_event::Kind::Removed(removed) => EventKind::Removed {
            by: UserId(removed.by),
        },
        v1::room_event::Kind::Renamed(renamed) => EventKind::Renamed { name: renamed.name },
        v1::room_event::Kind::Topic(change) => match change.controls {
            _ if change.manager != 0 => EventKind::Managers {
                user: UserId(change.manager),
                managers: change.managers.into_iter().map(UserId).collect(),
            },
            Some(controls) => EventKind::Controls {
                controls: controls.into(),
            },
            None if change.made_private => EventKind::MadePrivate,
            None => EventKind::Topic {
                topic: change.topic,
            },
        },
        v1::room_event::Kind::Archived(archived) => match archived.archived {
            true => EventKind::Archived,
            false => EventKind::Restored,
        },
        v1::room_event::Kind::Notice(event) => EventKind::ClusterEvent {
            event: cluster_event(event)?,
        },
    })
}

/// Serialises a frame to JSON text, which sockets can share cheaply.
pub fn serialise(frame: &frames::ServerFrame) -> Option<axum::extract::ws::Utf8Bytes> {
    match serde_json::to_string(frame) {
        Ok(text) => Some(text.into()),
        Err(error) => {
            tracing::error!(%error, "cannot serialise a frame");
            None
        }
    }
}

/// Converts a message event. `None` if it has no valid `cid`.
fn message(message: v1::MessageEvent) -> Option<EventKind> {
    let state = message.state.unwrap_or_default();
    let tally = state.poll.map(|tally| *tally);
    let known = |seq: u64| (seq > 0).then_some(Seq(seq));
    let reactor = |one: v1::Reactor| person(one.user, one.name);
    let reaction = |reaction: v1::Reaction| Reaction {
        emoji: reaction.emoji,
        people: reaction.people.into_iter().map(reactor).collect(),
    };
    Some(EventKind::Message {
        msg_no: MsgNo(message.msg_no),
        cid: Cid::from_bytes(&message.cid)?,
        later: message
            .later
            .map(frames::LaterNote::from_wire)
            .map(Box::new),
        body: message.body,
        reply_to: known(message.reply_to),
        also_in_room: message.also_in_room,
        thread_only: message.thread_only,
        following: message.following,
        deleted: message.deleted,
        removed_by: (state.taken_away_by > 0).then_some(UserId(state.taken_away_by)),
        rev: known(state.rev),
        edited: known(state.edited_seq).map(|seq| Edit {
            seq,
            ts: state.edited_ms,
        }),
        pinned: known(state.pinned_seq),
        replies: state.replies,
        reactions: state.reactions.into_iter().map(reaction).collect(),
        mentions: message.mentions.into_iter().map(UserId).collect(),
        files: message.files.into_iter().map(file).collect(),
        previews: state.link_previews.into_iter().map(Into::into).collect(),
        shown_name: message.shown_name,
        shown_emoji: message.shown_emoji,
        imported: message.imported,
        missing_files: message.missing_files.into_iter().map(Into::into).collect(),
        lost: message.lost,
        expired: message.expired,
        none_before: message.none_before,
        blocks: Layout::of(&message.blocks).blocks,
        huddle: message.huddle.map(Into::into),
        poll: message
            .poll
            .map(|poll| Box::new(Poll::from_wire(*poll, tally))),
    })
}

pub fn file(file: v1::File) -> File {
    File {
        id: FileId(file.file),
        name: file.name,
        size: file.size,
        media_type: file.media_type,
        width: file.width,
        height: file.height,
        blurhash: file.blurhash,
    }
}

pub fn person(id: u64, name: String) -> Person {
    let id = UserId(id);
    Person { id, name }
}

/// Converts a cluster event. `None` for a kind that a newer version has added.
fn cluster_event(event: v1::Notice) -> Option<ClusterEvent> {
    let nodes = |nodes: Vec<u64>| nodes.into_iter().map(NodeId).collect();
    let known = |node: u64| (node > 0).then_some(NodeId(node));
    let measured = |ms: u64| (ms > 0).then_some(ms);
    Some(match event.kind? {
        v1::notice::Kind::Elected(elected) => ClusterEvent::LeaderElected {
            node: NodeId(elected.node),
            ballot: format!("{}.{}", elected.round, elected.node),
            epoch: elected.epoch,
            previous: known(elected.previous),
            gap_ms: measured(elected.gap_ms),
        },
        v1::notice::Kind::Silent(silent) => ClusterEvent::VoterUnreachable {
            node: NodeId(silent.node),
            for_ms: silent.for_ms,
        },
        v1::notice::Kind::Heard(heard) if heard.ends_outage => ClusterEvent::Outage {
            duration_ms: heard.after_ms,
        },
        v1::notice::Kind::Heard(heard) => ClusterEvent::VoterReachable {
            node: NodeId(heard.node),
            after_ms: measured(heard.after_ms),
        },
        v1::notice::Kind::Voters(changed) => ClusterEvent::VotersChanged {
            epoch: changed.epoch,
            voters: nodes(changed.voters),
            added: nodes(changed.added),
            removed: nodes(changed.removed),
        },
        v1::notice::Kind::Skipped(step) => ClusterEvent::StepSkipped { slot: step.slot },
        v1::notice::Kind::Finding(_) => ClusterEvent::SharedFinding,
        // This kind occurs only in commands, never in stored events.
        v1::notice::Kind::Outage(_) => return None,
    })
}

pub fn events(page: v1::GetHistoryResponse) -> EventsAnswer {
    let head = Seq(page.head);
    let events = page.events.into_iter().map(event).collect();
    let slot = Slot(page.applied);
    EventsAnswer { events, head, slot }
}

pub fn thread_state(state: v1::ThreadState) -> frames::ThreadState {
    frames::ThreadState {
        room: RoomId(state.room),
        thread: Seq(state.thread),
        read: Seq(state.read_seq),
        following: state.following,
        unread: state.unread,
        mentions: state.mentions,
        head: Seq(state.head),
    }
}

pub(crate) fn joined(room: v1::JoinedRoom) -> Joined {
    Joined {
        level: level(room.level()),
        favourite: room.favourite,
        muted_until_ms: room.muted_until_ms,
        hidden: room.hidden,
        id: RoomId(room.room),
        name: room.name,
        head: Seq(room.head),
        members: room.members,
        system: room.system,
        last_ms: room.last_ms,
        read: Seq(room.read_seq),
        unread: room.unread,
        unread_more: room.unread_more,
        mentions: room.mentions,
        without_threads: room.without_threads.map(|counts| frames::UnreadCounts {
            unread: counts.unread,
            unread_more: counts.unread_more,
            mentions: counts.mentions,
        }),
        threads: room.threads.into_iter().map(thread_state).collect(),
        threads_more: room.threads_more,
        about: About {
            kind: kind(room.kind),
            topic: room.topic,
            archived: room.archived,
            controls: room.controls.map(|controls| Box::new(controls.into())),
            people: room.people.into_iter().map(UserId).collect(),
            managers: room.managers.into_iter().map(UserId).collect(),
        },
    }
}

pub(crate) fn notification_settings(settings: v1::RoomWishes) -> NotificationSettings {
    NotificationSettings {
        room: RoomId(settings.room),
        level: level(settings.level()),
        favourite: settings.favourite,
        muted_until_ms: settings.muted_until_ms,
        hidden: settings.hidden,
    }
}

/// Converts a notification level. Levels that a later version has added are read as the default.
fn level(level: v1::NotificationLevel) -> NotificationLevel {
    match level {
        v1::NotificationLevel::Unspecified => NotificationLevel::Mentions,
        v1::NotificationLevel::All => NotificationLevel::All,
        v1::NotificationLevel::Nothing => NotificationLevel::Nothing,
    }
}

pub(crate) fn level_to_wire(level: NotificationLevel) -> v1::NotificationLevel {
    match level {
        NotificationLevel::Mentions => v1::NotificationLevel::Unspecified,
        NotificationLevel::All => v1::NotificationLevel::All,
        NotificationLevel::Nothing => v1::NotificationLevel::Nothing,
    }
}

pub fn summary(room: v1::RoomSummary) -> RoomSummary {
    RoomSummary {
        id: RoomId(room.room),
        name: room.name,
        members: room.members,
        joined: room.joined,
        created_ms: room.created_ms,
        created_by: (room.created_by > 0).then_some(UserId(room.created_by)),
        head: Seq(room.head),
        about: About {
            kind: kind(room.kind),
            topic: room.topic,
            archived: room.archived,
            controls: room.controls.map(|controls| Box::new(controls.into())),
            people: room.people.into_iter().map(UserId).collect(),
            managers: room.managers.into_iter().map(UserId).collect(),
        },
    }
}

/// Converts a room kind. Kinds that a later version has added are treated as private.
fn kind(kind: i32) -> RoomKind {
    match v1::RoomKind::try_from(kind) {
        Ok(v1::RoomKind::Public) => RoomKind::Public,
        Ok(v1::RoomKind::Direct) => RoomKind::Direct,
        Ok(v1::RoomKind::Private | v1::RoomKind::Unspecified) | Err(_) => RoomKind::Private,
    }
}

/// The user's profile and rooms, from which a WebSocket session starts.
pub struct UserState {
    pub user: Me,
    pub(crate) user_seq: UserSeq,
    pub rooms: Vec<Joined>,
    /// The user's other rooms, for which the client is already up to date.
    pub unchanged: Vec<RoomId>,
    pub team: Option<String>,
    /// The slot at which the replica read this state.
    pub applied: Slot,
}

pub fn user_state(state: v1::GetUserStateResponse) -> UserState {
    UserState {
        user: Me::from_wire(state.user, state.name, state.profile),
        user_seq: UserSeq(state.useq),
        rooms: state.rooms.into_iter().map(joined).collect(),
        unchanged: state.unchanged.into_iter().map(RoomId).collect(),
        team: team(state.team),
        applied: Slot(state.applied),
    }
}

fn team(name: String) -> Option<String> {
    (!name.is_empty()).then_some(name)
}
