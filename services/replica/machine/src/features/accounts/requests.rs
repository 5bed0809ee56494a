//! Answers the queries about some accounts.

use proto::v1 as pb;
use proto::v1::get_credentials_request::Of;

use crate::features::accounts::queries::AccountKey;
use crate::limits::PEOPLE_REQUESTED_MAX;
use crate::model::ids::UserId;
use crate::query::QueryError;
use crate::shared::reader::{Caller, Reader};
use QueryError::{Invalid, NotFound};

pub(crate) fn user_state(
    reader: &mut Reader,
    request: &pb::GetUserStateRequest,
) -> Result<pb::GetUserStateResponse, QueryError> {
    let view = reader.requested_user_state(request)?;
    let state = view.value.ok_or(NotFound("person"))?;
    Ok(pb::GetUserStateResponse {
        applied: view.applied.0,
        ..state
    })
}

pub(crate) fn people(
    reader: &mut Reader,
    request: &pb::GetPeopleRequest,
) -> Result<pb::ListPeopleResponse, QueryError> {
    if request.people.len() > PEOPLE_REQUESTED_MAX {
        return Err(Invalid(format!("people: at most {PEOPLE_REQUESTED_MAX}")));
    }
    let caller = Caller::from_wire(request.user);
    let mut people = reader.some_people(caller, &request.people)?.value;
    if request.authors {
        let mut others = request.people.clone();
        others.retain(|user| people.iter().all(|person| person.user != *user));
        people.extend(reader.authors(UserId(request.user), &others)?.value);
    }
    Ok(pb::ListPeopleResponse {
        people,
        has_more: false,
    })
}

pub(crate) fn credentials(
    reader: &mut Reader,
    request: pb::GetCredentialsRequest,
) -> Result<pb::GetCredentialsResponse, QueryError> {
    let key = match request.of {
        Some(Of::Name(name)) => AccountKey::Name(name),
        Some(Of::User(user)) => AccountKey::User(UserId(user)),
        None => {
            return Err(Invalid(
                "the `of` field is missing: specify a name or a user".to_owned(),
            ));
        }
    };
    let credentials = reader.credentials(&key)?.value.ok_or(NotFound("person"))?;
    Ok(pb::GetCredentialsResponse {
        user: credentials.user.0,
        name: credentials.name,
        password: credentials.password,
        password_slot: credentials.password_slot,
        sign_in: Some(credentials.sign_in),
    })
}
