//! Adds the gateway's hourly limits to the commands that create a room or add a member.
//!
//! The state machine does the counting, so the limits apply across all gateways. The limits travel
//! in the command and are not replica settings, because all replicas must decide alike.

use proto::v1::command::Body;
use proto::v1::{Command, HourlyLimits};

use gateway_config::Options;

pub(super) const fn configured(options: &Options) -> HourlyLimits {
    HourlyLimits {
        rooms: options.rooms_per_hour,
        members: options.added_members_per_hour,
    }
}

pub(super) const fn add_to(command: &mut Command, limits: HourlyLimits) {
    if matches!(
        command.body,
        Some(
            Body::CreateRoom(_)
                | Body::OpenDirectRoom(_)
                | Body::AddMember(_)
                | Body::AddMembers(_)
                | Body::CreateHook(_)
        )
    ) {
        command.hourly_limits = Some(limits);
    }
}

#[cfg(test)]
mod tests {
    use proto::v1::{AddMember, CreateRoom, OpenDirectRoom, PostMessage};

    use super::*;

    #[test]
    fn adds_the_limits_only_to_commands_that_they_apply_to() {
        let limits_of = |body| {
            let mut command = Command {
                body: Some(body),
                ..Command::default()
            };
            add_to(&mut command, configured(&Options::default()));
            command.hourly_limits.map(|one| (one.rooms, one.members))
        };
        for body in [
            Body::CreateRoom(CreateRoom::default()),
            Body::OpenDirectRoom(OpenDirectRoom::default()),
            Body::AddMember(AddMember::default()),
        ] {
            assert_eq!(limits_of(body), Some((200, 5000)));
        }
        assert_eq!(limits_of(Body::PostMessage(PostMessage::default())), None);
    }
}
