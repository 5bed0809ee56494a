//! The user list, and the request that changes an account.

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::{Cid, UserId};
use crate::{AccountRole, Me, Password, PersonDetails, UserStatus};

/// An entry in the user list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PersonEntry {
    pub id: UserId,
    /// The current name.
    pub name: String,
    pub role: AccountRole,
    /// See the same field in `Me`.
    pub colour: u32,
    /// `false` if the account is deactivated.
    pub active: bool,
    /// The account is erased, and cannot be activated again.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub erased: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<UserStatus>,
    #[serde(flatten)]
    pub details: PersonDetails,
}

impl PersonEntry {
    pub fn from_wire(person: v1::PersonInfo) -> Self {
        Self {
            id: UserId(person.user),
            role: AccountRole::from_wire(person.role()),
            name: person.name,
            colour: person.colour,
            active: person.active,
            erased: person.erased,
            status: person.status.map(UserStatus::from),
            details: person.details.unwrap_or_default().into(),
        }
    }
}

impl From<Me> for PersonEntry {
    /// An account that is signed in is active.
    fn from(me: Me) -> Self {
        Self {
            id: me.id,
            name: me.name,
            role: me.role,
            colour: me.colour,
            active: true,
            erased: false,
            status: me.status,
            details: me.details,
        }
    }
}

/// Response to `GET /api/v1/people`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PeopleAnswer {
    /// Sorted by id.
    pub people: Vec<PersonEntry>,
    /// Whether more entries match after this page.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub has_more: bool,
}

/// Request body for `PATCH /api/v1/people/{id}`, with one of `role`, `active`, `name` and `until_ms`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangePerson {
    pub cid: Cid,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub role: Option<AccountRole>,
    /// `false` deactivates the account, `true` reactivates it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub active: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = proto::limits::PERSON_NAME_CHARS_MAX)))]
    pub name: Option<String>,
    /// When a guest's account is deactivated, in Unix milliseconds. 0 removes the end date.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub until_ms: Option<u64>,
    /// The caller's password, needed to deactivate the caller's own account.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub current: Option<Password>,
}
