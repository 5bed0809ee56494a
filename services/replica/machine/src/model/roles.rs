//! The roles of accounts, and who manages whom. What a role may do is in policy.rs.
//!
//! Must hold: at least one active owner remains, or no account could grant rights.

use proto::v1;

/// An account's role, from the most rights to the fewest. The numbers are stored in `accounts.role`
/// and sent on the wire.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[repr(u8)]
pub enum Role {
    /// Has all rights. The first account is an owner.
    Owner = 1,
    /// Manages accounts below admin, and invitations.
    Admin = 2,
    Moderator = 3,
    /// Creates rooms, joins public ones, and adds members.
    Member = 4,
    /// Can read and write only in the rooms that they were added to, and sees no other room except
    /// the cluster room.
    Guest = 5,
    /// An integration, with the rights of a guest plus the permissions that an admin grants it.
    Bot = 6,
}

impl Role {
    const ALL: [Self; 6] = [
        Self::Owner,
        Self::Admin,
        Self::Moderator,
        Self::Member,
        Self::Guest,
        Self::Bot,
    ];

    pub(crate) fn from_number(number: i64) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.number() == number)
    }

    pub(crate) const fn number(self) -> i64 {
        self as i64
    }

    #[must_use]
    pub const fn to_wire(self) -> v1::Role {
        match self {
            Self::Owner => v1::Role::Owner,
            Self::Admin => v1::Role::Admin,
            Self::Moderator => v1::Role::Moderator,
            Self::Member => v1::Role::Member,
            Self::Guest => v1::Role::Guest,
            Self::Bot => v1::Role::Bot,
        }
    }

    /// Whether the role can see all accounts and all public rooms. Such an account is called an insider.
    pub(crate) const fn is_insider(self) -> bool {
        matches!(
            self,
            Self::Owner | Self::Admin | Self::Moderator | Self::Member
        )
    }

    /// Whether this role may change the role of an account that has the role `other`, deactivate
    /// it, or help it to sign in.
    pub(crate) fn may_manage(self, other: Self) -> bool {
        match self {
            Self::Owner => true,
            Self::Admin => other > Self::Admin,
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Property: stored numbers keep their meaning, and equal those on the wire.
    #[test]
    fn keeps_stored_numbers() {
        for (index, role) in Role::ALL.into_iter().enumerate() {
            assert_eq!(role.number(), index as i64 + 1);
            assert_eq!(role.to_wire() as i64, role.number());
            assert_eq!(Role::from_number(role.number()), Some(role));
        }
        assert_eq!(Role::from_number(0), None);
        assert_eq!(Role::from_number(7), None);
    }

    /// Property: only an owner manages accounts of equal or higher rank.
    #[test]
    fn manages_only_lower_roles() {
        for actor in Role::ALL {
            for other in Role::ALL {
                let wanted = actor == Role::Owner || actor == Role::Admin && other > Role::Admin;
                assert_eq!(actor.may_manage(other), wanted, "{actor:?} {other:?}");
            }
        }
    }
}
