//! Previews of links: which messages become jobs, and how long a result lasts.

use machine::{Caller, HistoryRange, Related, Role, RoomId, Seq, UserId, limits};
use proto::v1::{command::Body, *};

use super::emoji_and_photos::{can_read, exists, latest_audit, posted, refusal};
use crate::support::workspace::{ADMIN, ELSEWHERE, FIRST, OTHER, SUBJECT, Workspace, set_role};
use crate::support::{command, room_effects};

const ROOM: u64 = 1;
const GATEWAY: u64 = 0;
const LINK: &str = "https://a.example/plan";

fn enable(enabled: bool) -> Body {
    Body::EnableLinkPreviews(EnableLinkPreviews { enabled })
}

fn enabled() -> Workspace {
    let mut workspace = Workspace::new();
    workspace.must(ADMIN, enable(true));
    workspace
}

fn edit(seq: u64, text: &str) -> Body {
    let (room, body) = (ROOM, text.to_owned());
    Body::EditMessage(EditMessage {
        room,
        seq,
        body,
        ..Default::default()
    })
}

fn jobs(workspace: &Workspace) -> Vec<LinkPreviewJob> {
    let mut reader = workspace.fixture.machine.reader().unwrap();
    reader.link_preview_jobs(RoomId(0), Seq(0)).unwrap().value
}

/// Builds a result for the only job: a preview of [`LINK`] with a new image. Also returns the
/// image's file id.
fn result(workspace: &mut Workspace) -> (StoreLinkPreviews, u64) {
    let [job] = <[LinkPreviewJob; 1]>::try_from(jobs(workspace)).unwrap();
    let picture = workspace.fixture.uploaded(job.author, "picture.png");
    let preview = LinkPreview {
        url: LINK.to_owned(),
        title: "The plan".to_owned(),
        picture,
        ..LinkPreview::default()
    };
    let result = StoreLinkPreviews {
        room: job.room,
        seq: job.seq,
        version: job.version,
        links: vec![LINK.to_owned()],
        previews: vec![preview],
    };
    (result, picture)
}

/// Completes the only job, and returns the image.
fn finish(workspace: &mut Workspace) -> u64 {
    let (result, picture) = result(workspace);
    workspace.must(GATEWAY, Body::StoreLinkPreviews(result));
    picture
}

/// The images of the message's previews, as history has them.
fn shown(workspace: &Workspace, seq: u64) -> Vec<u64> {
    let mut reader = workspace.fixture.machine.reader().unwrap();
    let range = HistoryRange::After(Seq(seq - 1));
    let page = reader.history(Caller::User(UserId(OTHER)), RoomId(ROOM), range, 1);
    let event = page.unwrap().value.unwrap().events.remove(0);
    let Some(room_event::Kind::Message(message)) = event.kind else {
        panic!("{event:?}");
    };
    let previews = message.state.unwrap_or_default().link_previews;
    previews.iter().map(|preview| preview.picture).collect()
}

#[test]
fn makes_jobs_only_while_enabled_and_only_for_links_of_people() {
    let mut w = Workspace::new();
    posted(&mut w, SUBJECT, LINK);
    assert_eq!(jobs(&w), []);
    w.must(ADMIN, enable(true));
    let (author, record) = latest_audit(&w);
    assert_eq!(
        (author, record.action()),
        (ADMIN, AuditAction::LinkPreviewsEnabled)
    );
    w.must(FIRST, set_role(ELSEWHERE, Role::Bot));
    posted(&mut w, ELSEWHERE, LINK);
    posted(&mut w, SUBJECT, "no link");
    assert_eq!(jobs(&w), []);

    let seq = posted(&mut w, SUBJECT, LINK);
    let (late, picture) = result(&mut w);
    w.must(ADMIN, enable(false));
    w.must(GATEWAY, Body::StoreLinkPreviews(late));
    assert!(jobs(&w).is_empty() && shown(&w, seq).is_empty() && !exists(&w, picture));
}

#[test]
fn reports_a_preview_once_by_an_event_that_releases_know() {
    let mut w = enabled();
    let seq = posted(&mut w, SUBJECT, LINK);
    let (result, picture) = result(&mut w);
    let store = command(7, GATEWAY, Body::StoreLinkPreviews(result));
    let (_, effects) = w.fixture.one_applied(store.clone());
    let changed = room_event::Kind::ReactionRemoved(ReactionEvent {
        target: seq,
        ..ReactionEvent::default()
    });
    assert_eq!(effects.len(), 1);
    assert_eq!(room_effects(&effects)[0].kind, Some(changed));
    assert_eq!(w.fixture.one_applied(store).1, []);
    assert_eq!(shown(&w, seq), [picture]);
    assert!(exists(&w, picture) && jobs(&w).is_empty());

    let mut reader = w.fixture.machine.reader().unwrap();
    let rooms = reader
        .user_state(UserId(OTHER))
        .unwrap()
        .value
        .unwrap()
        .rooms;
    let room = rooms.iter().find(|room| room.room == ROOM).unwrap();
    assert_eq!(room.unread, 1, "the message alone");
    let with_files = reader.related(
        Caller::Gateway,
        RoomId(ROOM),
        Related::WithFiles(Seq(999)),
        9,
    );
    assert_eq!(with_files.unwrap().value.unwrap().unwrap().events, []);
}

#[test]
fn gives_access_to_a_preview_as_long_as_to_its_message() {
    let mut w = enabled();
    let (room, seq) = (ROOM, posted(&mut w, SUBJECT, LINK));
    let picture = finish(&mut w);
    assert!(can_read(&w, ELSEWHERE, picture));
    w.must(ELSEWHERE, Body::LeaveRoom(LeaveRoom { room }));
    assert!(!can_read(&w, ELSEWHERE, picture));
    let mut reader = w.fixture.machine.reader().unwrap();
    let previews = reader.link_previews(UserId(ELSEWHERE), RoomId(room), Seq(seq));
    assert!(previews.unwrap().value.is_err());

    w.must(SUBJECT, edit(seq, &format!("see {LINK}")));
    w.must(SUBJECT, Body::DeleteMessage(DeleteMessage { room, seq }));
    assert!(shown(&w, seq).is_empty() && !exists(&w, picture) && jobs(&w).is_empty());
}

#[test]
fn keeps_a_removed_preview_from_returning() {
    let mut w = enabled();
    let (room, seq) = (ROOM, posted(&mut w, SUBJECT, LINK));
    let picture = finish(&mut w);
    let remove = || {
        Body::RemoveLinkPreview(RemoveLinkPreview {
            room,
            seq,
            url: LINK.to_owned(),
        })
    };
    assert_eq!(refusal(&mut w, ADMIN, remove()), RefusalCode::Forbidden);
    w.must(SUBJECT, remove());
    assert!(shown(&w, seq).is_empty() && !exists(&w, picture));

    w.must(SUBJECT, edit(seq, "no link"));
    w.must(SUBJECT, edit(seq, LINK));
    let picture = finish(&mut w);
    assert!(shown(&w, seq).is_empty() && !exists(&w, picture));
}

#[test]
fn drops_a_preview_with_its_link_even_while_disabled() {
    let mut w = enabled();
    let seq = posted(&mut w, SUBJECT, LINK);
    let picture = finish(&mut w);
    w.must(ADMIN, enable(false));
    w.must(SUBJECT, edit(seq, &format!("Have you read {LINK}?")));
    assert_eq!(shown(&w, seq), [picture]);
    w.must(SUBJECT, edit(seq, &format!("{LINK}-b")));
    assert!(shown(&w, seq).is_empty() && !exists(&w, picture));
}

#[test]
fn discards_the_result_for_an_earlier_text_or_an_archived_room() {
    let mut w = enabled();
    let seq = posted(&mut w, SUBJECT, LINK);
    let (late, picture) = result(&mut w);
    w.must(SUBJECT, edit(seq, "https://b.example"));
    w.must(GATEWAY, Body::StoreLinkPreviews(late));
    assert!(shown(&w, seq).is_empty() && !exists(&w, picture));
    assert_eq!(jobs(&w).len(), 1, "the new text still waits");
    finish(&mut w);

    let (name, private, room) = ("old".to_owned(), false, 3);
    w.must(SUBJECT, Body::CreateRoom(CreateRoom { name, private }));
    w.must(SUBJECT, crate::support::workspace::message(room, LINK));
    w.must(
        SUBJECT,
        Body::ArchiveRoom(ArchiveRoom {
            room,
            archived: true,
        }),
    );
    let picture = finish(&mut w);
    assert!(!exists(&w, picture) && jobs(&w).is_empty());
}

#[test]
fn bounds_the_texts_of_a_preview_and_the_jobs_of_one_user() {
    let mut w = enabled();
    posted(&mut w, SUBJECT, LINK);
    let (result, _) = result(&mut w);
    for title in [
        "x".repeat(limits::LINK_TITLE_CHARS_MAX + 1),
        "a\nb".to_owned(),
    ] {
        let mut invalid = result.clone();
        invalid.previews[0].title = title;
        let refused = refusal(&mut w, GATEWAY, Body::StoreLinkPreviews(invalid));
        assert_eq!(refused, RefusalCode::BadRequest);
    }
    let seqs = (0..limits::LINK_PREVIEW_JOBS_PER_PERSON_MAX).map(|_| posted(&mut w, SUBJECT, LINK));
    let seqs: Vec<u64> = seqs.collect();
    posted(&mut w, OTHER, LINK);
    let authors: Vec<u64> = jobs(&w).iter().map(|job| job.author).collect();
    assert_eq!(authors, [SUBJECT, SUBJECT, SUBJECT, OTHER]);
    let mut reader = w.fixture.machine.reader().unwrap();
    let mut waits = |seq| {
        !reader
            .link_preview_jobs(RoomId(ROOM), Seq(seq))
            .unwrap()
            .value
            .is_empty()
    };
    assert!(waits(seqs[seqs.len() - 2]) && !waits(seqs[seqs.len() - 1]));
}
