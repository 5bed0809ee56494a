//! Repeats the permission table by hand, and compares it with the state machine: each role, in each
//! kind of room, as a member and from outside, for every command and read.
//!
//! Each cell is tested after the account's role and membership have changed, because the usual bug
//! is a permission that survives such a change.

use std::collections::BTreeSet;

use crate::support::sign_in::{self, ANN, BEN, OWNER, Team};
use crate::support::token;
use crate::support::workspace::{
    ADMIN, ELSEWHERE, FIRST, PHC, Room, RoomCase, SUBJECT, Workspace, device_session, message,
    name, room_commands, set_role, workspace_commands,
};
use machine::{
    AccountKey, Caller, HistoryRange, QueryError, ReadRefusal, Reader, Related, Role, RoomId, Seq,
    UserId,
};
use prost::Message as _;
use proto::v1::{
    Command, CreateSession, EraseAccount, ReadMessagesRequest, RefusalCode, SetActive, SetPassword,
    command::Body, read_messages_request::Which,
};

/// The letter of each role in the tables. `all` means every role, and `-` none.
const ROLES: [(char, Role); 6] = [
    ('O', Role::Owner),
    ('A', Role::Admin),
    ('M', Role::Moderator),
    ('m', Role::Member),
    ('g', Role::Guest),
    ('b', Role::Bot),
];

/// The roles that may send each room command.
/// The account is a member of the room except in the last column. `created`: the
/// account created the room. `archived*`: the account created it, and it is archived. `outside`: a
/// public room, archived or not, that the account was removed from.
const ROOMS: &str = "
                           created  joined  archived  archived*  direct  cluster  outside
post_message               all      all     -         -          all     -        -
edit_message               all      all     -         -          all     -        -
write_stream               all      all     -         -          all     -        -
delete_message             all      all     -         -          all     -        -
remove_message             OAMm     OAM     -         -          -       -        -
add_reaction               all      all     -         -          all     -        -
remove_reaction            all      all     -         -          all     -        -
pin_message                all      all     -         -          all     -        -
unpin_message              all      all     -         -          all     -        -
vote_in_poll               all      all     -         -          all     -        -
close_poll                 OAMm     OAM     -         -          -       -        -
join_huddle                OAMmg    OAMmg   -         -          OAMmg   -        -
save_message               all      all     all       all        all     -        -
remind_of_message          all      all     all       all        all     -        -
schedule_message           all      all     -         -          all     -        -
remove_link_preview        all      all     -         -          all     -        -
mark_read                  all      all     all       all        all     -        -
mark_thread_read           all      all     all       all        all     -        -
follow_thread              all      all     all       all        all     -        -
set_notification_settings  all      all     all       all        all     all      -
hide_room                  -        -       -         -          all     -        -
join_room                  all      all     all       all        all     all      OAMm
leave_room                 all      all     all       all        -       -        -
add_member                 OAMm     OAMm    -         -          -       -        -
set_topic                  OAMm     OAMm    -         -          -       -        -
remove_member              OAMm     OAM     -         -          -       -        -
add_members                OAMm     OAMm    -         -          -       -        OA
rename_room                OAMm     OAM     -         -          -       -        OA
archive_room               OAMm     OAM     OAM       OAMm       -       -        OA
set_manager                OAMm     OAM     OAM       OAMm       -       -        OA
change_room_controls       OAMm     OAM     -         -          -       -        -
convert_to_private         OA       OA      OA        OA         -       -        OA
delete_room                OA       OA      OA        OA         -       -        OA
create_invitation          OA       OA      -         -          -       -        -
create_hook                OAMm     OAM     -         -          -       -        -
create_outgoing_hook       OA       OA      -         -          -       -        -
history                    all      all     all       all        all     all      -
pins                       all      all     all       all        all     all      -
messages                   all      all     all       all        all     all      -
members                    all      all     all       all        all     all      -
";

/// The roles that may send each of the other commands. `:admin` and `:member` give the role of the
/// command's target account.
const WORKSPACE: &str = "
create_room             OAMm
open_direct_room        all
create_session          all
revoke_session          all
set_password            all
change_profile          all
create_file             all
delete_file             all
set_picture             all
set_picture:member      OA
set_picture:admin       O
delete_emoji            all
enable_link_previews    OA
store_link_previews     -
set_sections            all
mark_rooms_read         all
block_person            all
change_notifications    all
set_language            all
subscribe_push          all
set_mail_address        all
add_reminder            all
create_token            all
delete_reminder         all
set_active              all
set_active:member       OA
set_active:admin        O
set_role:member         OA
set_role:admin          O
reset_password:member   O
reset_password:admin    O
restore_access:member   O
restore_access:admin    O
start_session           all
confirm_session         all
issue_ticket            all
change_own_sign_in      all
change_sign_in          O
set_sign_up_mode        O
create_invitation       OA
revoke_invitation       OA
create_invitation_with_terms OA
create_group            OA
change_group            OA
delete_group            OA
change_team             OA
delete_hook             OA
create_bot              OA
set_bot_permissions     OA
set_bot_urls            OA
authorize_bot           O
install_bot             -
configure_bot           OA
record_bot              b
record_test_mail        OA
record_backup           -
report_problem          -
set_team_logo           O
import                  O
record_transfer:import  O
record_transfer:public  OA
record_transfer:all     O
record_transfer:own     all
set_retention           O
end_huddle              -
expire_messages         -
create_account          -
post_cluster_event      -
start_push              -
claim_notifications     -
claim_mail              -
claim_delivery          -
report_token_use        -
send_reminder           -
send_scheduled          -
renew_lease             -
record_failed_sign_in   -
request_password_link   -
use_password_link       -
apply_identity          -
finish_comparison       -
report_identity         -
end_expired_sessions    -
";

fn rows(table: &'static str) -> BTreeSet<&'static str> {
    let rows = table
        .lines()
        .filter_map(|row| row.split_whitespace().next());
    rows.filter(|row| *row != "created").collect()
}

/// The names of all commands of the protocol, found by decoding an empty field with each tag.
fn all_commands() -> BTreeSet<&'static str> {
    let bodies = (10..1000_u64).filter_map(|tag| {
        let mut field = Vec::new();
        prost::encoding::encode_varint(tag << 3 | 2, &mut field);
        field.push(0);
        Command::decode(&*field).unwrap().body
    });
    bodies.map(|body| name(&body)).collect()
}

/// The letters in a cell.
fn cell(table: &'static str, row: &str, column: usize) -> &'static str {
    let mut rows = table.lines().map(str::split_whitespace);
    let found = rows.find_map(|mut cells| (cells.next() == Some(row)).then_some(cells));
    match found.and_then(|mut cells| cells.nth(column)) {
        Some("all") => "OAMmgb",
        Some("-") => "",
        Some(letters) => letters,
        None => panic!("the table has no cell {column} of {row}"),
    }
}

impl RoomCase {
    /// The expected result of a command in this room.
    fn expected(self, row: &'static str, letter: char) -> Result<(), RefusalCode> {
        let is_admin = "OA".contains(letter);
        if matches!(row, "create_invitation" | "create_outgoing_hook") && !is_admin {
            // The role is checked before the room.
            return Err(RefusalCode::Forbidden);
        }
        let is_overseen = matches!(row, "rename_room" | "archive_room" | "set_manager");
        let column = match self {
            Self::Hidden if is_admin && is_overseen => return Ok(()),
            Self::OutsideArchived if is_admin && matches!(row, "rename_room" | "add_members") => {
                return Err(RefusalCode::RoomArchived);
            }
            Self::Hidden => return Err(RefusalCode::NotFound),
            Self::OutsideArchived => Self::Outside as usize,
            other => other as usize,
        };
        let cell = cell(ROOMS, row, column);
        if cell.contains(letter) {
            return Ok(());
        }
        Err(match self {
            Self::Outside | Self::OutsideArchived if "gb".contains(letter) => RefusalCode::NotFound,
            Self::Outside | Self::OutsideArchived
                if cell.is_empty() || is_overseen || row == "add_members" =>
            {
                RefusalCode::NotMember
            }
            _ if row == "hide_room" => RefusalCode::Forbidden,
            Self::Archived | Self::ArchivedCreated if cell.is_empty() => RefusalCode::RoomArchived,
            _ => RefusalCode::Forbidden,
        })
    }
}

fn reads(reader: &mut Reader, room: u64) -> [(&'static str, Result<(), RefusalCode>); 4] {
    let messages = reader.messages(&ReadMessagesRequest {
        user: SUBJECT,
        room,
        which: Some(Which::InRoom(true)),
        limit: 1,
        ..ReadMessagesRequest::default()
    });
    let messages = messages.map(drop).map_err(|error| match error {
        QueryError::NotFound("room") => RefusalCode::NotFound,
        QueryError::NotMember => RefusalCode::NotMember,
        other => panic!("{other}"),
    });
    let (caller, room) = (Caller::User(UserId(SUBJECT)), RoomId(room));
    let code = |refused| match refused {
        ReadRefusal::NoSuchRoom => RefusalCode::NotFound,
        ReadRefusal::NotMember => RefusalCode::NotMember,
    };
    let history = reader.history(caller, room, HistoryRange::After(Seq(0)), 1);
    let pins = reader.related(caller, room, Related::Pinned, 1);
    let members = reader.members(caller, room);
    [
        ("history", history.unwrap().value.map(drop).map_err(code)),
        ("pins", pins.unwrap().value.map(drop).map_err(code)),
        ("messages", messages),
        ("members", members.unwrap().value.map(drop).map_err(code)),
    ]
}

/// Property: in every kind of room, each role can do exactly what the table allows. If a room is
/// hidden from the account, the result is the same as for an unused id.
#[test]
fn enforces_permissions_in_rooms() {
    let mut workspace = Workspace::new();
    let commands = room_commands(
        Room {
            id: 0,
            own: 0,
            foreign: 0,
        },
        false,
        0,
    )
    .len();
    let mut tested = BTreeSet::new();
    for (letter, role) in ROLES {
        for case in RoomCase::ALL {
            // Test the cases before `Direct` with both a public and a private room. Of the other
            // cases, only `Hidden` is private.
            for private in [false, true] {
                if private != (case == RoomCase::Hidden)
                    && case as usize >= RoomCase::Direct as usize
                {
                    continue;
                }
                for index in 0..commands {
                    let room = workspace.room(case, private, role);
                    let fresh = workspace.fixture.fresh_cid();
                    let body = room_commands(room, case.is_archived(), fresh).swap_remove(index);
                    let row = name(&body);
                    tested.insert(row);
                    assert_eq!(
                        workspace.answer(SUBJECT, body).map(drop),
                        case.expected(row, letter),
                        "{row} by {role:?} in {case:?}, private: {private}"
                    );
                }
                let room = workspace.room(case, private, role);
                let mut reader = workspace.fixture.machine.reader().unwrap();
                for (row, answer) in reads(&mut reader, room.id) {
                    tested.insert(row);
                    let expected = case.expected(row, letter);
                    assert_eq!(answer, expected, "{row} by {role:?} in {case:?}");
                }
            }
        }
    }
    assert_eq!(tested, rows(ROOMS));
}

/// Property: in the workspace, each role can do exactly what the table allows. Only roles that
/// manage accounts can find out that an account does not exist.
#[test]
fn enforces_permissions_in_the_workspace() {
    let mut workspace = Workspace::new();
    let password = SetPassword {
        password: PHC.to_owned(),
        password_slot: 0,
        kept_token_hash: token(0),
    };
    workspace.must(SUBJECT, Body::SetPassword(password));
    let mut tested = BTreeSet::new();
    for (letter, role) in ROLES {
        for index in 0..workspace_commands(0, 0, 0).len() {
            for user in [ELSEWHERE, 4711] {
                for (other, role) in [
                    (SUBJECT, role),
                    (ELSEWHERE, Role::Member),
                    (ADMIN, Role::Admin),
                ] {
                    let active = SetActive {
                        user: other,
                        active: true,
                        by_token: false,
                    };
                    workspace.must(FIRST, Body::SetActive(active));
                    workspace.must(FIRST, set_role(other, role));
                }
                let mut reader = workspace.fixture.machine.reader().unwrap();
                let key = AccountKey::User(UserId(SUBJECT));
                let slot = reader
                    .credentials(&key)
                    .unwrap()
                    .value
                    .unwrap()
                    .password_slot;
                let fresh = workspace.fixture.fresh_cid();
                let session = CreateSession {
                    token_hash: device_session(fresh),
                    password_slot: slot,
                    device: String::new(),
                };
                workspace.must(SUBJECT, Body::CreateSession(session));
                let (row, body) = workspace_commands(user, slot, fresh).swap_remove(index);
                let row = rows(WORKSPACE).take(&*row).expect("a row for each");
                tested.insert(row);
                let expected = match cell(WORKSPACE, row, 0) {
                    "" => Err(RefusalCode::BadRequest),
                    // The account is looked up before the check for an owner.
                    "O" if user == 4711 && letter == 'A' && row.ends_with(":member") => {
                        Err(RefusalCode::NotFound)
                    }
                    letters if !letters.contains(letter) => Err(RefusalCode::Forbidden),
                    _ if user == 4711 && row.ends_with(":member") => Err(RefusalCode::NotFound),
                    _ => Ok(()),
                };
                let answer = workspace.answer(SUBJECT, body).map(drop);
                assert_eq!(answer, expected, "{row} by {role:?} to {user}");
            }
        }
    }
    assert_eq!(tested, rows(WORKSPACE));
    let tables = [rows(ROOMS), rows(WORKSPACE)].into_iter().flatten();
    let named: BTreeSet<_> = tables.filter_map(|row| row.split(':').next()).collect();
    let mut missing = all_commands();
    missing.retain(|command| !named.contains(command));
    // Needs a file of the account: tests/suite/features/files.rs.
    assert!(missing.remove("append_file"));
    // These need a reminder or a scheduled message of the account: tests/suite/features/later.rs.
    for command in [
        "move_reminder",
        "change_scheduled",
        "delete_scheduled",
        "send_scheduled_now",
    ] {
        assert!(missing.remove(command));
    }
    // Needs a file too: tests/suite/features/emoji_and_photos.rs.
    assert!(missing.remove("add_emoji"));
    // These need a bot with a token, and its view: tests/suite/features/views.rs.
    assert!(missing.remove("write_view") && missing.remove("use_modal"));
    // Needs a guest: tests/suite/features/guests.rs.
    assert!(missing.remove("set_guest_end"));
    // Erasure cannot be undone, so the next test covers it with new accounts for each cell.
    assert!(missing.remove("erase_account"));
    assert_eq!(
        missing,
        BTreeSet::new(),
        "commands without a row in this test"
    );
}

/// Property: every role can erase its own account, and another account only if it manages that account.
#[test]
fn enforces_who_erases_whom() {
    for (letter, role) in ROLES {
        let mut team = Team::new();
        team.send(OWNER, set_role(ANN, role)).unwrap();
        for (user, letters, allowed) in [
            (4711, "OA", Err(RefusalCode::NotFound)),
            (BEN, "OA", Ok(())),
            (sign_in::ADMIN, "O", Ok(())),
            (ANN, "OAMmgb", Ok(())),
        ] {
            let erase = EraseAccount {
                user,
                messages: false,
                rooms: false,
                session: token(ANN),
            };
            let expected = if letters.contains(letter) {
                allowed
            } else {
                Err(RefusalCode::Forbidden)
            };
            assert_eq!(
                team.send(ANN, Body::EraseAccount(erase)),
                expected,
                "{role:?} to {user}"
            );
        }
    }
}

/// Property: a deactivated account can do and read nothing. When it is activated again, it has its
/// former rights.
#[test]
fn denies_everything_to_deactivated_accounts() {
    let mut workspace = Workspace::new();
    let user = UserId(SUBJECT);
    for role in [Role::Owner, Role::Member, Role::Guest] {
        let room = workspace.room(RoomCase::Created, true, role);
        for active in [false, true] {
            workspace.must(
                FIRST,
                Body::SetActive(SetActive {
                    user: SUBJECT,
                    active,
                    by_token: false,
                }),
            );
            let mut reader = workspace.fixture.machine.reader().unwrap();
            assert_eq!(reader.user_state(user).unwrap().value.is_some(), active);
            assert_eq!(reader.rooms(user).unwrap().value.is_empty(), !active);
            assert_eq!(reader.people(user).unwrap().value.is_empty(), !active);
            let invitations = reader.invitations(user).unwrap().value;
            assert_eq!(invitations.is_some(), active && role == Role::Owner);
            for room in [room.id, RoomId::CLUSTER.0] {
                for (row, answer) in reads(&mut reader, room) {
                    assert_eq!(answer.is_ok(), active, "{row} of {room}");
                }
            }
            if !active {
                let fresh = workspace.fixture.fresh_cid();
                let workspace_commands = workspace_commands(ELSEWHERE, 0, fresh)
                    .into_iter()
                    .map(|(_, body)| body);
                for body in room_commands(room, false, fresh)
                    .into_iter()
                    .chain(workspace_commands)
                {
                    let needs_account = !matches!(
                        body,
                        Body::CreateAccount(_)
                            | Body::PostNotice(_)
                            | Body::StartPush(_)
                            | Body::StoreLinkPreviews(_)
                            | Body::ClaimNotifications(_)
                            | Body::ClaimMail(_)
                            | Body::ClaimDelivery(_)
                            | Body::ReportTokenUse(_)
                            | Body::InstallBot(_)
                            | Body::SendReminder(_)
                            | Body::SendScheduled(_)
                            | Body::RenewLease(_)
                            | Body::RecordBackup(_)
                            | Body::ReportProblem(_)
                            | Body::RecordFailedSignIn(_)
                            | Body::RequestPasswordLink(_)
                            | Body::UsePasswordLink(_)
                            | Body::FinishComparison(_)
                            | Body::ReportIdentity(_)
                            | Body::EndExpiredSessions(_)
                            | Body::EndHuddle(_)
                            | Body::ExpireMessages(_)
                    );
                    let answer = workspace.answer(SUBJECT, body.clone());
                    if needs_account {
                        assert_eq!(answer, Err(RefusalCode::Unauthenticated), "{body:?}");
                    }
                }
            }
        }
        workspace.must(SUBJECT, message(room.id, "back"));
    }
}
