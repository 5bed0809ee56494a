//! A user's authenticator app and passkey.

use anyhow::{Context as _, Result, anyhow};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use ring::digest::{SHA256, digest};
use ring::signature::{Ed25519KeyPair, KeyPair as _};
use serde_json::{Value, json};
use totp_rs::{Builder, Secret};
use uuid::Uuid;
use wire::ask;

/// `token`: a session that was confirmed lately. Returns the recovery codes.
pub async fn add_app(base: &str, token: &str) -> Result<Vec<String>> {
    let offer = ask(base, token, "POST", "me/totp-secret", json!({})).await?;
    let proof = json!({
        "secret": Uuid::now_v7().simple().to_string(),
        "state": offer["state"],
        "code": current_code(offer["key"].as_str().context("a key")?)?,
    });
    let mut added = ask(base, token, "PUT", "me/totp", proof).await?;
    Ok(serde_json::from_value(added["recovery_codes"].take())?)
}

/// The 6-digit code for a key in base32.
pub(crate) fn current_code(key: &str) -> Result<String> {
    let key = Secret::try_from_base32(key).map_err(|error| anyhow!("the key: {error:?}"))?;
    let app = Builder::new().with_secret(key).build();
    let app = app.map_err(|error| anyhow!("the key: {error:?}"))?;
    Ok(app.generate_current().to_string())
}

/// Answers a gateway's WebAuthn challenge with a fixed Ed25519 key, which fixtures have stored.
///
/// Without `user_handle`, returns the body of `POST /me/passkeys` and, in it, the new `user_handle`.
/// With it, returns the `passkey` of a sign-in.
pub fn passkey(challenge: &Value, user_handle: Option<&str>) -> Result<Value> {
    const ID: [u8; 16] = [1; 16];
    let key = Ed25519KeyPair::from_seed_unchecked(&[7; 32]).map_err(|error| anyhow!("{error}"))?;
    let options: Value = serde_json::from_str(challenge["options"].as_str().context("options")?)?;
    let (ceremony, host) = match user_handle {
        Some(_) => ("get", &options["rpId"]),
        None => ("create", &options["rp"]["id"]),
    };
    let host = host.as_str().context("a relying party")?;
    let host_hash = digest(&SHA256, host.as_bytes());
    let client_data = format!(
        r#"{{"type":"webauthn.{ceremony}","challenge":{},"origin":"http://{host}","crossOrigin":false}}"#,
        options["challenge"]
    );
    let mut response = if let Some(user_handle) = user_handle {
        // The flags "user present" and "user verified", and no signature counter.
        let data = [host_hash.as_ref(), &[0x05, 0, 0, 0, 0]].concat();
        let signed = [
            data.as_slice(),
            digest(&SHA256, client_data.as_bytes()).as_ref(),
        ]
        .concat();
        json!({
            "id": BASE64.encode(ID),
            "authenticator_data": BASE64.encode(data),
            "signature": BASE64.encode(key.sign(&signed)),
            "user_handle": user_handle,
        })
    } else {
        let attestation: [&[u8]; 8] = [
            b"\xa3\x63fmt\x64none\x67attStmt\xa0\x68authData\x58\x71", // CBOR; 113 bytes follow
            host_hash.as_ref(),
            &[0x45, 0, 0, 0, 0], // as above, and "has a credential"
            &[0; 16],            // AAGUID
            &[0, 16],            // length of the id
            &ID,
            b"\xa4\x01\x01\x03\x27\x20\x06\x21\x58\x20", // COSE header of an Ed25519 key
            key.public_key().as_ref(),
        ];
        json!({
            "name": "Laptop",
            "secret": Uuid::now_v7().simple().to_string(),
            "attestation": BASE64.encode(attestation.concat()),
            "user_handle": options["user"]["id"],
        })
    };
    response["state"] = challenge["state"].clone();
    response["client_data"] = json!(BASE64.encode(client_data));
    Ok(response)
}
