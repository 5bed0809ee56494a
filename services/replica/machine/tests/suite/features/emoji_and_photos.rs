//! Profile photos and custom emoji: who changes and reads them, and when their files are deleted.

use machine::{FileId, Role, UserId, limits};
use proto::v1::{command::Body, *};

use crate::support::workspace::{
    ADMIN, ELSEWHERE, FIRST, OTHER, SUBJECT, Workspace, message, set_role,
};
use crate::support::{command, room_effects};

const GENERAL: u64 = 1;

fn upload(workspace: &mut Workspace, owner: u64) -> u64 {
    workspace.fixture.uploaded(owner, "picture.png")
}

fn set_picture(user: u64, file: u64) -> Body {
    Body::SetPicture(SetPicture { user, file })
}

fn add_emoji(name: &str, file: u64) -> Body {
    let name = name.to_owned();
    Body::AddEmoji(AddEmoji { name, file })
}

fn delete_emoji(name: &str) -> Body {
    let name = name.to_owned();
    Body::DeleteEmoji(DeleteEmoji { name })
}

pub(super) fn refusal(workspace: &mut Workspace, author: u64, body: Body) -> RefusalCode {
    workspace.answer(author, body).unwrap_err()
}

pub(super) fn can_read(workspace: &Workspace, user: u64, file: u64) -> bool {
    let mut reader = workspace.fixture.machine.reader().unwrap();
    let found = reader.file(UserId(user), FileId(file)).unwrap();
    found.value.is_some()
}

pub(super) fn exists(workspace: &Workspace, file: u64) -> bool {
    let mut reader = workspace.fixture.machine.reader().unwrap();
    reader.file_size(FileId(file)).unwrap().value.is_some()
}

pub(super) fn latest_audit(workspace: &Workspace) -> (u64, AuditRecord) {
    let mut reader = workspace.fixture.machine.reader().unwrap();
    let entries = reader.audit(UserId(FIRST), 0, 1).unwrap().value;
    let entry = entries.unwrap().remove(0);
    (entry.author, entry.record.unwrap())
}

pub(super) fn posted(workspace: &mut Workspace, author: u64, text: &str) -> u64 {
    match workspace.answer(author, message(GENERAL, text)) {
        Ok(outcome::Result::MessagePosted(posted)) => posted.seq,
        other => panic!("{other:?}"),
    }
}

fn picture_of(workspace: &Workspace, user: u64) -> u64 {
    let mut reader = workspace.fixture.machine.reader().unwrap();
    let state = reader.user_state(UserId(user)).unwrap().value.unwrap();
    state.profile.unwrap().details.unwrap_or_default().picture
}

fn emoji(workspace: &Workspace, user: u64) -> Vec<(String, u64)> {
    let mut reader = workspace.fixture.machine.reader().unwrap();
    let all = reader.emoji(UserId(user)).unwrap().value.into_iter();
    all.map(|one| (one.name, one.created_by)).collect()
}

#[test]
fn deletes_a_picture_that_is_replaced_or_removed() {
    let mut w = Workspace::new();
    let (first, second) = (upload(&mut w, SUBJECT), upload(&mut w, SUBJECT));
    w.must(SUBJECT, set_picture(SUBJECT, first));
    let rename = ChangeProfile {
        name: "Renamed".to_owned(),
        ..ChangeProfile::default()
    };
    w.must(SUBJECT, Body::ChangeProfile(rename));
    assert_eq!(picture_of(&w, SUBJECT), first);
    w.must(SUBJECT, set_picture(SUBJECT, second));
    assert!(!exists(&w, first) && exists(&w, second));

    w.must(ADMIN, set_picture(SUBJECT, 0));
    assert!(picture_of(&w, SUBJECT) == 0 && !exists(&w, second));
    let (author, record) = latest_audit(&w);
    let expected = (ADMIN, AuditAction::PictureRemoved, SUBJECT);
    assert_eq!((author, record.action(), record.user), expected);
    let mut reader = w.fixture.machine.reader().unwrap();
    let storage = reader.storage(UserId(FIRST)).unwrap().value.unwrap();
    assert_eq!(storage.bytes, 0);
}

#[test]
fn lets_an_admin_change_only_the_status_of_another_profile() {
    let mut w = Workspace::new();
    let status = Some(proto::v1::Status {
        text: "On holiday".to_owned(),
        ..Default::default()
    });
    let change = |user| {
        Body::ChangeProfile(ChangeProfile {
            user,
            status: status.clone(),
            title: Some("Ignored".to_owned()),
            ..ChangeProfile::default()
        })
    };
    assert_eq!(
        refusal(&mut w, SUBJECT, change(ADMIN)),
        RefusalCode::Forbidden
    );
    assert_eq!(
        refusal(&mut w, ADMIN, change(FIRST)),
        RefusalCode::Forbidden
    );
    w.must(ADMIN, change(SUBJECT));
    let (author, record) = latest_audit(&w);
    let expected = (ADMIN, AuditAction::StatusChanged, SUBJECT);
    assert_eq!((author, record.action(), record.user), expected);
    let mut reader = w.fixture.machine.reader().unwrap();
    let state = reader.user_state(UserId(SUBJECT)).unwrap().value.unwrap();
    let details = state.profile.unwrap().details.unwrap();
    assert_eq!((details.status, details.title), (status, String::new()));
}

#[test]
fn takes_only_an_own_upload_for_the_own_picture() {
    let mut w = Workspace::new();
    let (file, not_found) = (upload(&mut w, ADMIN), RefusalCode::NotFound);
    assert_eq!(refusal(&mut w, OTHER, set_picture(OTHER, file)), not_found);
    let imposed = refusal(&mut w, ADMIN, set_picture(OTHER, file));
    assert_eq!(imposed, RefusalCode::Forbidden);
    w.must(ADMIN, set_picture(ADMIN, file));
    assert_eq!(refusal(&mut w, ADMIN, add_emoji("me", file)), not_found);
    w.must(ADMIN, Body::DeleteFile(DeleteFile { file }));
    assert!(exists(&w, file));
}

#[test]
fn shows_a_picture_to_those_who_see_its_owner_and_emoji_to_all() {
    let mut w = Workspace::new();
    let (picture, drawing) = (upload(&mut w, OTHER), upload(&mut w, OTHER));
    w.must(OTHER, set_picture(OTHER, picture));
    w.must(OTHER, add_emoji("ship", drawing));
    w.must(FIRST, set_role(ELSEWHERE, Role::Guest));
    assert!(can_read(&w, ELSEWHERE, picture));
    w.must(ELSEWHERE, Body::LeaveRoom(LeaveRoom { room: GENERAL }));
    assert!(!can_read(&w, ELSEWHERE, picture) && can_read(&w, ELSEWHERE, drawing));
    assert_eq!(emoji(&w, ELSEWHERE), [("ship".to_owned(), 0)]);
    w.must(FIRST, set_role(ELSEWHERE, Role::Member));
    assert!(can_read(&w, ELSEWHERE, picture));
    assert_eq!(emoji(&w, ELSEWHERE), [("ship".to_owned(), OTHER)]);

    let (user, active) = (ELSEWHERE, false);
    w.must(
        FIRST,
        Body::SetActive(SetActive {
            user,
            active,
            by_token: false,
        }),
    );
    assert!(!can_read(&w, user, picture) && !can_read(&w, user, drawing));
    assert_eq!(emoji(&w, user), []);
}

#[test]
fn keeps_pictures_from_the_limit_and_the_expiry_of_uploads() {
    let mut w = Workspace::new();
    let (picture, drawing) = (upload(&mut w, OTHER), upload(&mut w, OTHER));
    w.must(OTHER, set_picture(OTHER, picture));
    w.must(OTHER, add_emoji("ship", drawing));
    let uploads: Vec<u64> = (0..limits::UPLOADS_MAX)
        .map(|_| upload(&mut w, OTHER))
        .collect();
    w.fixture.log.later_ms += 2 * limits::UPLOAD_KEPT_MS;
    posted(&mut w, OTHER, "two days later");
    assert!(!exists(&w, uploads[0]));
    assert!(exists(&w, picture) && exists(&w, drawing));
}

#[test]
fn lets_insiders_add_emoji_and_their_creator_or_an_admin_delete_them() {
    let mut w = Workspace::new();
    let file = upload(&mut w, SUBJECT);
    for role in [Role::Guest, Role::Bot] {
        w.must(FIRST, set_role(SUBJECT, role));
        let refused = refusal(&mut w, SUBJECT, add_emoji("ship", file));
        assert_eq!(refused, RefusalCode::Forbidden);
    }
    w.must(FIRST, set_role(SUBJECT, Role::Member));
    let long = "x".repeat(limits::EMOJI_NAME_BYTES_MAX + 1);
    for name in ["", "Ship", ":ship:", "a b", "größe", long.as_str()] {
        let refused = refusal(&mut w, SUBJECT, add_emoji(name, file));
        assert_eq!(refused, RefusalCode::BadRequest, "{name}");
    }
    w.must(SUBJECT, add_emoji("ship_it-2+", file));
    let second = upload(&mut w, SUBJECT);
    let taken = refusal(&mut w, SUBJECT, add_emoji("ship_it-2+", second));
    assert_eq!(taken, RefusalCode::NameTaken);
    w.must(SUBJECT, add_emoji("boat", second));

    w.must(FIRST, set_role(OTHER, Role::Moderator));
    let foreign = refusal(&mut w, OTHER, delete_emoji("boat"));
    assert_eq!(foreign, RefusalCode::Forbidden);
    for (author, name, file) in [(SUBJECT, "boat", second), (ADMIN, "ship_it-2+", file)] {
        w.must(author, delete_emoji(name));
        let (by, record) = latest_audit(&w);
        assert_eq!((by, record.action()), (author, AuditAction::EmojiDeleted));
        assert!(record.emoji == name && !exists(&w, file));
    }
}

#[test]
fn refuses_more_emoji_than_the_limit() {
    let mut w = Workspace::new();
    let mut added = 0;
    while added < limits::CUSTOM_EMOJI_MAX {
        if added == limits::EMOJI_PER_PERSON_MAX {
            let file = upload(&mut w, OTHER);
            let refused = refusal(&mut w, OTHER, add_emoji("more", file));
            assert_eq!(refused, RefusalCode::BadRequest, "a member has a share");
            w.must(OTHER, Body::DeleteFile(DeleteFile { file }));
            w.must(FIRST, set_role(OTHER, Role::Admin));
        }
        // Empty files are complete at once.
        let count = limits::UPLOADS_MAX.min(limits::CUSTOM_EMOJI_MAX - added);
        let create = |_| {
            let name = "empty".to_owned();
            let body = Body::CreateFile(CreateFile {
                name,
                ..CreateFile::default()
            });
            command(w.fixture.fresh_cid(), OTHER, body)
        };
        let commands = (0..count).map(create).collect();
        let mut commands_to_add = Vec::new();
        for created in w.fixture.apply(commands).outcomes {
            let Some(outcome::Result::FileCreated(FileCreated { file })) = created.result else {
                panic!("{created:?}");
            };
            let body = add_emoji(&format!("e{file}"), file);
            commands_to_add.push(command(w.fixture.fresh_cid(), OTHER, body));
        }
        w.fixture.apply(commands_to_add);
        added += count;
    }
    assert_eq!(emoji(&w, OTHER).len() as u64, limits::CUSTOM_EMOJI_MAX);
    let file = upload(&mut w, OTHER);
    let refused = refusal(&mut w, OTHER, add_emoji("more", file));
    assert_eq!(refused, RefusalCode::BadRequest);
}

#[test]
fn reacts_with_an_emoji_while_it_exists_and_removes_the_reaction_afterwards() {
    let mut w = Workspace::new();
    let (room, seq) = (GENERAL, posted(&mut w, OTHER, "done"));
    let emoji = || ":ship:".to_owned();
    let react = || {
        Body::AddReaction(AddReaction {
            room,
            seq,
            emoji: emoji(),
        })
    };
    assert_eq!(refusal(&mut w, SUBJECT, react()), RefusalCode::BadRequest);
    let file = upload(&mut w, OTHER);
    w.must(OTHER, add_emoji("ship", file));
    w.must(SUBJECT, react());
    w.must(OTHER, delete_emoji("ship"));
    assert_eq!(refusal(&mut w, OTHER, react()), RefusalCode::BadRequest);

    let remove = Body::RemoveReaction(RemoveReaction {
        room,
        seq,
        emoji: emoji(),
    });
    let (_, effects) = w.fixture.one_applied(command(7, SUBJECT, remove));
    let removed = room_event::Kind::ReactionRemoved(ReactionEvent {
        target: seq,
        emoji: emoji(),
        poll: false,
        huddle: None,
    });
    assert_eq!(room_effects(&effects)[0].kind, Some(removed));
}
