//! Selects whose options the bot suggests while the user types.
//!
//! Suggestions are not stored. Each travels through the client as an encrypted token, which any gateway can verify.

use std::collections::BTreeMap;
use std::time::Duration;

use proto::v1::BotReceipt;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::actor::Actor;
use frames::{BlockFieldKind, BlockOptionsAnswer, ProgramFailure};
use gateway_blocks::{Control, option_key, options_of};
use gateway_core::errors::Error;
use gateway_shared::sealed::Content;

/// Slack's limit for a list of options.
const OPTIONS_MAX: usize = 100;
const QUERY_CHARS_MAX: usize = 255;

#[derive(Serialize, Deserialize)]
struct Suggested {
    /// Two bots can use the same control id, and one must not supply options for the other.
    bot: u64,
    user: u64,
    control: String,
    option: Value,
}

impl Content for Suggested {
    const PURPOSE: &'static str = "suggested option";
    const VALID_FOR: Duration = Duration::from_secs(24 * 60 * 60);
}

/// The control's part of a `block_suggestion` payload.
pub(crate) fn suggestion(control: &Control, query: &str) -> Result<Value, Error> {
    let field = control
        .definition()
        .filter(|field| field.kind == BlockFieldKind::External);
    let field =
        field.ok_or_else(|| Error::bad_request("id: must be the id of an external field"))?;
    let min = field.min_length as usize;
    if !(min..=QUERY_CHARS_MAX).contains(&query.chars().count()) {
        return Err(Error::bad_request(format!(
            "query: must have {min} to {QUERY_CHARS_MAX} characters"
        )));
    }
    Ok(json!({
        "type": "block_suggestion",
        "block_id": control.block_id(),
        "action_id": control.action["action_id"],
        "value": query,
    }))
}

/// Converts the bot's response to a [`suggestion`].
pub(crate) async fn options(
    user: &Actor,
    bot: u64,
    control: &Control,
    response: Result<BotReceipt, ProgramFailure>,
) -> Result<BlockOptionsAnswer, Error> {
    let (payload, failure) = match response {
        Ok(receipt) if receipt.too_large => (Value::Null, Some(ProgramFailure::Unreadable)),
        Ok(receipt) => (
            serde_json::from_str(&receipt.payload).unwrap_or_default(),
            None,
        ),
        Err(failure) => (Value::Null, Some(failure)),
    };
    let key = user.slack.key().await?;
    let mut options = Vec::new();
    for (mut shown, option) in options_of(&payload).take(OPTIONS_MAX) {
        let identity = option_key(&option);
        let token = key.seal(&Suggested {
            bot,
            user: user.id.0,
            control: control.id.clone(),
            option,
        })?;
        shown.value = Some(format!("{identity}.{token}"));
        options.push(shown);
    }
    Ok(BlockOptionsAnswer { options, failure })
}

/// The option for each entry that the bot has suggested to this user for that control.
pub(super) async fn verify(
    user: &Actor,
    bot: u64,
    entries: &[(String, String)],
) -> Result<BTreeMap<(String, String), Value>, Error> {
    if entries.is_empty() {
        return Ok(BTreeMap::new());
    }
    let key = user.slack.key().await?;
    let open = |entry: &(String, String)| {
        let (control, item) = entry;
        let (found, _) = key.open::<Suggested>(item.split_once('.')?.1)?;
        let is_own = (found.bot, found.user, &found.control) == (bot, user.id.0, control);
        is_own.then(|| (entry.clone(), found.option))
    };
    Ok(entries.iter().filter_map(open).collect())
}
