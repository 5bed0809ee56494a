//! Verifies what a provider has signed: ID tokens, logout tokens and signed userinfo responses.
//!
//! Must hold: only a published public key verifies a token. Its header chooses among those keys, and can
//! neither bring a key nor choose `none` or a shared secret.
//!
//! `jsonwebtoken` cannot parse a header that says ES512, so it is used only for keys and signatures.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey};
use p521::ecdsa::signature::Verifier as _;
use proto::v1::OpenIdProvider;
use serde_json::Value;

use super::discovery::{self, Endpoints};
use crate::clients::Client;
use crate::limits::CLOCK_LEEWAY;
use crate::trouble::Trouble;
use frames::ProviderProblem;

const ALGORITHMS: [&str; 11] = [
    "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA",
    "Ed25519",
];

/// A token with a valid signature. Its `iss`, `aud`, `azp`, `exp` and `nbf` are valid if present.
pub(super) struct Jwt {
    /// For errors, such as "the ID token".
    kind: &'static str,
    pub(super) algorithm: &'static str,
    pub(super) claims: Value,
}

impl Jwt {
    pub(super) async fn verify(
        client: &Client,
        endpoints: &Endpoints,
        settings: &OpenIdProvider,
        kind: &'static str,
        text: &str,
    ) -> Result<Self, Trouble> {
        let bad = |why: &str| Trouble::bad_answer(format!("{kind} {why}"));
        let (message, signature) = text.rsplit_once('.').unwrap_or_default();
        let (header, claims) = message.split_once('.').unwrap_or_default();
        let (Some(header), Some(claims)) = (decode(header), decode(claims)) else {
            return Err(bad("is malformed or encrypted"));
        };
        let Some(algorithm) = ALGORITHMS.into_iter().find(|one| header["alg"] == *one) else {
            return Err(bad(
                "uses an algorithm that is not allowed: configure the provider to sign with \
                 RS256 or ES256",
            ));
        };
        // RFC 7515, section 4.1.11: no extension is understood here.
        if !header["crit"].is_null() {
            return Err(bad("has an unsupported critical extension"));
        }
        let key_id = header["kid"].as_str();
        for in_doubt in [false, true] {
            let keys = discovery::keys(client, endpoints, in_doubt).await?;
            if keys.iter().any(|key| {
                (key_id.is_none() || key.common.key_id.as_deref() == key_id)
                    && has_signed(key, algorithm, message.as_bytes(), signature) == Some(true)
            }) {
                let token = Self {
                    kind,
                    algorithm,
                    claims,
                };
                token.check_registered_claims(settings)?;
                return Ok(token);
            }
        }
        let detail = format!("{kind} is not signed with any of the provider's keys");
        Err(Trouble::new(ProviderProblem::NoKeys, detail))
    }

    /// `otherwise` completes a sentence about the token.
    pub(super) fn ensure(&self, condition: bool, otherwise: &str) -> Result<(), Trouble> {
        match condition {
            true => Ok(()),
            false => Err(Trouble::bad_answer(format!("{} {otherwise}", self.kind))),
        }
    }

    pub(super) fn require(&self, names: &[&str]) -> Result<(), Trouble> {
        names.iter().try_for_each(|&name| {
            self.ensure(!self.claims[name].is_null(), &format!("lacks {name}"))
        })
    }

    pub(super) fn is_absent_or(&self, name: &str, expected: &str) -> bool {
        self.claims[name].is_null() || self.claims[name] == expected
    }

    /// A time claim, in milliseconds since 1970.
    pub(super) fn time_ms(&self, name: &str) -> Option<u64> {
        let seconds = self.claims[name].as_f64()?;
        Some((seconds.clamp(0.0, f64::from(u32::MAX)) * 1000.0) as u64)
    }

    fn check_registered_claims(&self, settings: &OpenIdProvider) -> Result<(), Trouble> {
        let (kind, client_id) = (self.kind, settings.client_id.as_str());
        if !self.is_absent_or("iss", &settings.issuer) {
            let detail = format!("{kind} has the wrong issuer");
            return Err(Trouble::new(ProviderProblem::IssuerDiffers, detail));
        }
        let is_for_us = match self.claims["aud"].as_array() {
            // Other audiences are trusted only if `azp` says that this client requested the token.
            Some(all) => {
                all.iter().any(|one| one == client_id)
                    && (self.claims["azp"].is_string() || all.iter().all(|one| one == client_id))
            }
            None => self.is_absent_or("aud", client_id),
        };
        self.ensure(is_for_us, "is for another audience")?;
        self.ensure(
            self.is_absent_or("azp", client_id),
            "was issued to another client",
        )?;
        for name in ["exp", "nbf", "iat"] {
            let time = &self.claims[name];
            self.ensure(
                time.is_null() || time.is_number(),
                &format!("has an invalid {name}"),
            )?;
        }
        let (now_ms, leeway_ms) = (ops::clock::now_ms(), CLOCK_LEEWAY.as_millis() as u64);
        if self
            .time_ms("exp")
            .is_some_and(|at| at + leeway_ms < now_ms)
            || self
                .time_ms("nbf")
                .is_some_and(|at| at > now_ms + leeway_ms)
        {
            let detail = format!("{kind} has expired, or is not valid yet");
            return Err(Trouble::new(ProviderProblem::Clock, detail));
        }
        Ok(())
    }
}

fn decode(part: &str) -> Option<Value> {
    let value: Value = serde_json::from_slice(&BASE64.decode(part).ok()?).ok()?;
    value.is_object().then_some(value)
}

/// `None`: the key or the signature does not fit the algorithm.
fn has_signed(key: &Jwk, algorithm: &str, message: &[u8], signature: &str) -> Option<bool> {
    let key = DecodingKey::from_jwk(key).ok()?;
    let algorithm: Algorithm = match algorithm {
        "ES512" if key.family() == AlgorithmFamily::Ec => {
            let key =
                p521::ecdsa::VerifyingKey::from_sec1_bytes(key.try_get_as_bytes().ok()?).ok()?;
            let signature =
                p521::ecdsa::Signature::from_slice(&BASE64.decode(signature).ok()?).ok()?;
            return Some(key.verify(message, &signature).is_ok());
        }
        // The library panics on a shorter key.
        "EdDSA" | "Ed25519" => {
            (key.try_get_as_bytes().ok()?.len() == 32).then_some(Algorithm::EdDSA)?
        }
        other => other.parse().ok()?,
    };
    jsonwebtoken::crypto::verify(signature, message, &key, algorithm).ok()
}
