//! Derives a bot's secrets from its seed and the cluster's key.

use data_encoding::HEXLOWER;
use proto::v1::BotUrls;

use crate::Slack;
use crate::ids;
use frames::BotSecrets;
use gateway_core::errors::Error;

/// Slack's secrets have 32 hexadecimal digits.
const SECRET_BYTES: usize = 16;

pub(crate) async fn of(slack: &Slack, bot: u64, urls: &BotUrls) -> Result<BotSecrets, Error> {
    let key = slack.key().await?;
    let derive =
        |purpose| HEXLOWER.encode(&key.derive(purpose, &urls.seed).as_ref()[..SECRET_BYTES]);
    Ok(BotSecrets {
        signing_secret: derive("signing secret of a bot"),
        verification_token: derive("verification token of a bot"),
        client_id: ids::app(bot),
        client_secret: derive("client secret of a bot"),
    })
}
