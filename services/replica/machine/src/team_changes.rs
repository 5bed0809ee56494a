//! Which commands change what every open page shows: people, groups, custom emoji and settings.
//!
//! A command that is listed in vain costs each page a small frame. One that is missing leaves the
//! pages outdated until they connect again. New accounts are noted by `Context::insert_account`, roles
//! and deactivations by `Context::store_role` and `Context::store_active`.
//! Tests: tests/suite/features/settings/team.rs.

use proto::v1::TeamChanges;
use proto::v1::command::Body;

use crate::model::ids::UserId;

/// What the command changes if it succeeds.
pub(crate) fn of(author: UserId, body: &Body) -> Option<TeamChanges> {
    Some(match body {
        Body::ChangeProfile(_) => TeamChanges::of_person(author.0),
        Body::SetPicture(command) => TeamChanges::of_person(command.user),
        // It deactivates the bot of the webhook.
        Body::DeleteHook(command) => TeamChanges::of_person(command.hook),
        Body::CreateGroup(_) | Body::ChangeGroup(_) | Body::DeleteGroup(_) => TeamChanges {
            groups: true,
            ..TeamChanges::default()
        },
        Body::AddEmoji(_) | Body::DeleteEmoji(_) => TeamChanges {
            emoji: true,
            ..TeamChanges::default()
        },
        // A default room is not listed while it is archived.
        Body::SetSignUpMode(_)
        | Body::ChangeTeam(_)
        | Body::ChangeSignIn(_)
        | Body::EnableLinkPreviews(_)
        | Body::ArchiveRoom(_) => TeamChanges {
            settings: true,
            ..TeamChanges::default()
        },
        _ => return None,
    })
}
