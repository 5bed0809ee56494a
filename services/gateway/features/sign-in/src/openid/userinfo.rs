//! Reads the userinfo endpoint, which is the only source of names and groups at some providers.

use proto::v1::OpenIdProvider;
use reqwest::StatusCode;
use serde_json::{Value, json};

use super::discovery::{Endpoints, fetch};
use super::jwt::Jwt;
use crate::clients::Client;
use crate::trouble::Trouble;

/// The claims; an empty object if there is no such endpoint. `Null` if the endpoint rejects the access
/// token, as some do when that token is meant for another API.
pub(super) async fn read(
    client: &Client,
    endpoints: &Endpoints,
    settings: &OpenIdProvider,
    access_token: &str,
    subject: &str,
) -> Result<Value, Trouble> {
    let Some(url) = &endpoints.userinfo else {
        return Ok(json!({}));
    };
    let fetched = fetch(client.outgoing.get(url)?.bearer_auth(access_token)).await?;
    let claims = match fetched.status {
        StatusCode::OK if fetched.body.is_object() => fetched.body,
        // A signed response: OpenID Connect Core, section 5.3.2.
        StatusCode::OK => {
            let text = String::from_utf8_lossy(&fetched.bytes);
            Jwt::verify(client, endpoints, settings, "userinfo", text.trim())
                .await?
                .claims
        }
        _ if fetched.is_rejection() => return Ok(Value::Null),
        _ => return Err(fetched.unexpected("userinfo")),
    };
    match claims["sub"] == subject {
        true => Ok(claims),
        false => Err(Trouble::bad_answer(
            "the userinfo response belongs to a different user",
        )),
    }
}
