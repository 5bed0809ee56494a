//! Reads and changes user profiles.

use content::tones::toned_reaction;
use ops::clock::now_ms;
use proto::v1::{ChangeProfile, Status, command};
use serde_json::{Value, json};

use super::{Answer, Call};
use crate::arguments::Arguments;
use crate::failure::Failure;
use crate::scopes::MISSING_SCOPE;
use crate::warnings;
use frames::{PersonEntry, TokenScope};
use gateway_shared::api::validate;

const INVALID: &str = "invalid_profile";
const SETTABLE: [&str; 7] = [
    "status_text",
    "status_emoji",
    "status_expiration",
    "title",
    "pronouns",
    "display_name",
    "real_name",
];
/// The id, the key in a profile, and the label of each field that `team.profile.get` lists.
const FIELDS: [(&str, &str, &str); 2] = [
    ("Xf00000001", "title", "Title"),
    ("Xf00000002", "pronouns", "Pronouns"),
];

pub(super) fn team_fields(_: &Call) -> std::future::Ready<Answer> {
    let fields = FIELDS.iter().enumerate().map(|(index, (id, key, label))| {
        json!({
            "id": id,
            "ordering": index,
            "field_name": key,
            "label": label,
            "hint": "",
            "type": "text",
            "is_hidden": false,
        })
    });
    let profile = json!({"fields": fields.collect::<Value>(), "sections": []});
    std::future::ready(Ok(json!({ "profile": profile })))
}

pub(super) async fn get(call: &Call) -> Answer {
    let person = call.user_or_caller(true).await?;
    let mut profile = call.user_object(&person).await?["profile"].take();
    let filled = FIELDS.into_iter().filter(|(_, key, _)| profile[key] != "");
    let fields = filled.map(|(id, key, label)| {
        (
            id,
            json!({"value": profile[key], "alt": "", "label": label}),
        )
    });
    profile["fields"] = fields.collect();
    Ok(json!({ "profile": profile }))
}

pub(super) async fn set(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    // `PATCH /me` has the same requirement.
    if call
        .caller
        .user
        .scope
        .is_some_and(|scope| scope != TokenScope::All)
    {
        let word = if actor.is_bot {
            "not_allowed_token_type"
        } else {
            MISSING_SCOPE
        };
        return Err(Failure::new(
            word,
            "use a personal token with the scope all",
        ));
    }
    let fields = match arguments.required("name") {
        Ok(name) if !arguments.has("profile") => {
            Arguments::of(json!({name: arguments.text("value")}))
        }
        _ => {
            let profile = arguments.object("profile");
            Arguments::of(profile.map_err(|failure| failure.renamed("invalid_arguments", INVALID))?)
        }
    };
    let person = call.user_or_caller(false).await?;
    let text = |name| {
        fields
            .has(name)
            .then(|| fields.text(name).trim().to_owned())
    };
    let name = fields
        .required("display_name")
        .or_else(|_| fields.required("real_name"))
        .ok();
    let name = name.as_deref().map(validate::person_name).transpose()?;
    let mut change = ChangeProfile {
        name: name.unwrap_or_default().to_owned(),
        title: text("title"),
        pronouns: text("pronouns"),
        ..ChangeProfile::default()
    };
    let has_details = change != ChangeProfile::default();
    change.status = changed_status(&fields, &person)?;
    if !has_details && change.status.is_none() {
        let remedy = format!("set one of {}", SETTABLE.join(", "));
        return Err(Failure::new(INVALID, remedy));
    }
    if person.id != actor.id {
        if has_details {
            let remedy = "only the status of another user can be changed, and only by an admin";
            return Err(Failure::new("restricted_action", remedy));
        }
        change.user = person.id.0;
    }
    actor.submit(command::Body::ChangeProfile(change)).await?;
    let mut answer = get(call).await?;
    if fields.names().any(|name| !SETTABLE.contains(&name)) {
        let explanation = format!("Only these fields can be set: {}.", SETTABLE.join(", "));
        warnings::add(&mut answer, "profile_fields_ignored", &explanation);
    }
    Ok(answer)
}

/// Omitted status fields keep their values. `None` if all are omitted.
fn changed_status(fields: &Arguments, person: &PersonEntry) -> Result<Option<Status>, Failure> {
    let given = ["status_text", "status_emoji", "status_expiration"].map(|name| fields.has(name));
    let [has_text, has_emoji, has_expiration] = given;
    let current = person.status.clone().map(Status::from);
    let current = current.filter(|status| status.until_ms == 0 || status.until_ms > now_ms());
    let mut status = current.unwrap_or_default();
    if has_text {
        status.text = fields.text("status_text");
    }
    if has_emoji {
        status.emoji = match fields.text("status_emoji").trim() {
            "" => String::new(),
            name => toned_reaction(name)
                .filter(|emoji| !emoji.starts_with(':'))
                .ok_or_else(|| {
                    let remedy = "status_emoji must be a standard emoji, such as :palm_tree:";
                    Failure::new("profile_status_set_failed_not_valid_emoji", remedy)
                })?,
        };
    }
    if status.text.is_empty() && status.emoji.is_empty() {
        status.until_ms = 0;
    } else if has_expiration {
        status.until_ms = fields.time_ms("status_expiration", INVALID)?;
    }
    Ok(given.contains(&true).then_some(status))
}
