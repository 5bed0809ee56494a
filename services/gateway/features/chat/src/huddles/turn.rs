//! Short-lived credentials for TURN servers, as coturn's `use-auth-secret` expects them.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use ring::hmac;

use frames::IceServer;
use frames::ids::UserId;
use gateway_core::state::Config;

const VALID_FOR_SECONDS: u64 = 60 * 60;

/// One entry for each URL. The user name has the user's id, so that coturn's `user-quota` applies to each user.
pub(super) fn ice_servers(config: &Config, user: UserId, now_ms: u64) -> Vec<IceServer> {
    let username = format!("{}:{}", now_ms / 1000 + VALID_FOR_SECONDS, user.0);
    let key = hmac::Key::new(
        hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY,
        // A secret from a file often ends with a newline.
        config.turn_secret.trim().as_bytes(),
    );
    let credential = BASE64.encode(hmac::sign(&key, username.as_bytes()));
    let server = |url: &String| IceServer {
        urls: vec![url.clone()],
        username: url.starts_with("turn").then(|| username.clone()),
        credential: url.starts_with("turn").then(|| credential.clone()),
    };
    config.turn_urls.iter().map(server).collect()
}
