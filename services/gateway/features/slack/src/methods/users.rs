//! Who the caller is, its team, and the people that it can see.

use proto::limits::PEOPLE_REQUESTED_MAX;
use proto::v1::{FindPersonRequest, GetEmailAddressesRequest};
use serde_json::{Value, json};

use super::{Answer, Call};
use crate::actor::Actor;
use crate::failure::Failure;
use crate::ids;
use crate::ids::TEAM;
use crate::objects;
use crate::scopes::MISSING_SCOPE;
use frames::{AccountRole, BotPermission, PersonEntry};
use gateway_core::errors::Error;
use gateway_shared::team::domain;

pub(super) async fn auth_test(call: &Call) -> Answer {
    let mut answer = json!({
        "url": call.addresses.page,
        "team": call.actor.team_name().await?,
        "team_id": TEAM,
        "user": call.actor.name,
        "user_id": ids::user(call.actor.id.0),
        "is_enterprise_install": false,
    });
    if call.actor.is_bot {
        answer["bot_id"] = ids::bot(call.actor.id.0).into();
    }
    Ok(answer)
}

pub(super) async fn team_info(call: &Call) -> Answer {
    let name = call.actor.team_name().await?;
    let mut icon = objects::icons(&[34, 44, 68, 88, 102, 132, 230], &call.addresses);
    icon["image_default"] = true.into();
    Ok(json!({"team": {
        "id": TEAM,
        "domain": domain(&name),
        "name": name,
        "url": call.addresses.page,
        "email_domain": "",
        "icon": icon,
    }}))
}

/// The account whose id is in an argument, if the caller can see it.
async fn person(call: &Call, argument: &str, letter: &str) -> Result<Option<PersonEntry>, Failure> {
    let id = ids::number(&call.arguments.required(argument)?, letter);
    Ok(call
        .actor
        .people(id.into_iter().collect(), true)
        .await?
        .pop())
}

pub(super) fn unseen(word: &'static str) -> Failure {
    Failure::new(
        word,
        "the user does not exist or does not share a room with the caller; an admin can \
         allow a bot to \"See and message everyone\"",
    )
}

impl Call {
    /// The account of the optional argument `user`. `authors`: as in `GetPeopleRequest`.
    pub(super) async fn user_or_caller(&self, authors: bool) -> Result<PersonEntry, Failure> {
        let id = match self.arguments.text("user").trim() {
            "" => Some(self.actor.id.0),
            user => ids::number(user, "U"),
        };
        let mut found = self.actor.people(id.into_iter().collect(), authors).await?;
        found.pop().ok_or_else(|| unseen("user_not_found"))
    }

    /// Includes the email address if the caller may read it.
    pub(super) async fn user_object(&self, person: &PersonEntry) -> Result<Value, Failure> {
        let mut users = [objects::user(person, &self.addresses)];
        self.actor.add_emails(&mut users).await?;
        Ok(users[0].take())
    }
}

impl Actor {
    /// Sets `profile.email` in Slack user objects, where the bot may read the address.
    pub(crate) async fn add_emails(&self, users: &mut [Value]) -> Result<(), Error> {
        if !self
            .permissions()
            .await?
            .contains(&BotPermission::EmailAddresses)
        {
            return Ok(());
        }
        for users in users.chunks_mut(PEOPLE_REQUESTED_MAX) {
            let request = GetEmailAddressesRequest {
                user: self.id.0,
                people: users.iter().map(account_of).collect(),
            };
            let addresses = self.query(request).await?.addresses;
            for (user, address) in users.iter_mut().zip(addresses) {
                if !address.is_empty() {
                    user["profile"]["email"] = address.into();
                }
            }
        }
        Ok(())
    }
}

fn account_of(user: &Value) -> u64 {
    let id = user["id"].as_str().unwrap_or_default();
    ids::number(id, "U").unwrap_or_default()
}

pub(super) async fn info(call: &Call) -> Answer {
    let person = person(call, "user", "U")
        .await?
        .ok_or_else(|| unseen("user_not_found"))?;
    Ok(json!({"user": call.user_object(&person).await?}))
}

pub(super) async fn bot_info(call: &Call) -> Answer {
    let bot = person(call, "bot", "B")
        .await?
        .filter(|person| person.role == AccountRole::Bot);
    let PersonEntry {
        id, name, active, ..
    } = bot.ok_or_else(|| unseen("bot_not_found"))?;
    let mut bot = objects::bot(id.0, &name, &call.addresses);
    bot["deleted"] = (!active).into();
    Ok(json!({ "bot": bot }))
}

pub(super) async fn list(call: &Call) -> Answer {
    let people = call.actor.everyone().await?;
    let mut page = call.page(
        "members",
        people,
        |person| person.id.0,
        |person| objects::user(person, &call.addresses),
    )?;
    if let Some(users) = page["members"].as_array_mut() {
        call.actor.add_emails(users).await?;
    }
    Ok(page)
}

pub(super) async fn by_address(call: &Call) -> Answer {
    let (user, address) = (call.actor.id.0, call.arguments.required("email")?);
    let found = call.actor.query(FindPersonRequest { user, address }).await;
    let mut found = found.map_err(|error| match error.code {
        // COMPAT(1.1): delete `NotMember`, which is how its replicas report a role that is too low.
        frames::ErrorCode::Forbidden | frames::ErrorCode::NotMember => {
            Failure::new(MISSING_SCOPE, "only bots and admins can call this method")
        }
        _ => error.into(),
    })?;
    let person = found
        .people
        .pop()
        .ok_or_else(|| unseen("users_not_found"))?;
    Ok(json!({"user": call.user_object(&PersonEntry::from_wire(person)).await?}))
}
