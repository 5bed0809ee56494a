//! Verifies an ID token by OpenID Connect Core, section 3.1.3.7, with `jsonwebtoken`.
//!
//! Must hold: only a published public key verifies a token. Its header chooses among those keys, and can
//! neither bring a key nor choose `none` or a shared secret.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::jwk::{AlgorithmParameters, Jwk, PublicKeyUse};
use jsonwebtoken::{Algorithm, DecodingKey, Validation};
use proto::v1::OpenIdProvider;
use serde_json::Value;
use sha2::{Digest as _, Sha256, Sha384, Sha512};

use crate::features::sign_in::trouble::Trouble;
use crate::shared::limits::sign_in::CLOCK_LEEWAY;
use frames::ProviderProblem;
use frames::limits::SUBJECT_BYTES_MAX;

pub(super) struct Tokens<'a> {
    pub(super) id: &'a str,
    pub(super) access: &'a str,
}

pub(super) fn is_for_signatures(key: &Jwk) -> bool {
    use AlgorithmParameters::{EllipticCurve, OctetKeyPair, RSA};
    matches!(key.algorithm, RSA(_) | EllipticCurve(_) | OctetKeyPair(_))
        && matches!(
            key.common.public_key_use,
            None | Some(PublicKeyUse::Signature)
        )
}

/// The claims. The problem `NoKeys`: none of these keys has signed it.
pub(super) fn verify(
    tokens: &Tokens<'_>,
    keys: &[Jwk],
    settings: &OpenIdProvider,
    nonce: &str,
) -> Result<Value, Trouble> {
    let header = jsonwebtoken::decode_header(tokens.id).ok();
    let is_shared = |algorithm| {
        matches!(
            algorithm,
            Algorithm::HS256 | Algorithm::HS384 | Algorithm::HS512
        )
    };
    let header = header.filter(|header| !is_shared(header.alg)).ok_or_else(|| {
        Trouble::bad_answer("the ID token's algorithm is not allowed: let the provider sign with RS256 or ES256")
    })?;
    // RFC 7515, section 4.1.11: no extension is understood here.
    if header.crit.is_some() {
        return Err(Trouble::bad_answer("the ID token has a critical extension"));
    }
    let mut validation = Validation::new(header.alg);
    validation.set_required_spec_claims(&["exp", "iss", "aud", "sub"]);
    validation.set_issuer(&[&settings.issuer]);
    validation.set_audience(&[&settings.client_id]);
    (validation.leeway, validation.validate_nbf) = (CLOCK_LEEWAY.as_secs(), true);
    let named = keys
        .iter()
        .filter(|key| header.kid.is_none() || key.common.key_id == header.kid);
    for key in named.filter_map(|key| DecodingKey::from_jwk(key).ok()) {
        let error = match jsonwebtoken::decode::<Value>(tokens.id, &key, &validation) {
            Ok(token) => {
                return check_claims(token.claims, header.alg, tokens.access, settings, nonce);
            }
            Err(error) => error,
        };
        return Err(match error.kind() {
            ErrorKind::InvalidIssuer => Trouble::new(
                ProviderProblem::IssuerDiffers,
                "the ID token has another issuer",
            ),
            ErrorKind::InvalidAudience => {
                Trouble::bad_answer("the ID token is for another audience")
            }
            ErrorKind::ExpiredSignature | ErrorKind::ImmatureSignature => Trouble::new(
                ProviderProblem::Clock,
                "the ID token has expired, or is not valid yet",
            ),
            ErrorKind::MissingRequiredClaim(claim) | ErrorKind::InvalidClaimFormat(claim) => {
                Trouble::bad_answer(format!("the ID token lacks a valid {claim}"))
            }
            _ => continue,
        });
    }
    Err(Trouble::new(
        ProviderProblem::NoKeys,
        "no key of the provider has signed the ID token",
    ))
}

/// The checks that the library leaves to OpenID Connect.
fn check_claims(
    claims: Value,
    algorithm: Algorithm,
    access_token: &str,
    settings: &OpenIdProvider,
    nonce: &str,
) -> Result<Value, Trouble> {
    let digest = match algorithm {
        Algorithm::RS256 | Algorithm::PS256 | Algorithm::ES256 => {
            Sha256::digest(access_token).to_vec()
        }
        Algorithm::RS384 | Algorithm::PS384 | Algorithm::ES384 => {
            Sha384::digest(access_token).to_vec()
        }
        _ => Sha512::digest(access_token).to_vec(),
    };
    let is_absent_or = |name: &str, wanted: &str| claims[name].is_null() || claims[name] == wanted;
    let is_subject = |subject: &str| (1..=SUBJECT_BYTES_MAX).contains(&subject.len());
    let failed = [
        (claims["nonce"] == nonce, "has another nonce"),
        (claims["iat"].is_number(), "lacks a valid iat"),
        (
            is_absent_or("azp", &settings.client_id),
            "was issued to another client",
        ),
        (
            is_absent_or("at_hash", &BASE64.encode(&digest[..digest.len() / 2])),
            "belongs to another access token",
        ),
        (
            claims["sub"].as_str().is_some_and(is_subject),
            "lacks a valid sub",
        ),
    ];
    match failed.into_iter().find(|(holds, _)| !holds) {
        Some((_, why)) => Err(Trouble::bad_answer(format!("the ID token {why}"))),
        None => Ok(claims),
    }
}
