//! Codes that a user types: those of an authenticator app (RFC 6238), and recovery codes.

use std::fmt::Write as _;

use data_encoding::BASE32_NOPAD;
use proto::v1::proof::Second;
use proto::v1::{Factors, SignInMethod};
use qrcodegen::{QrCode, QrCodeEcc};
use sha2::{Digest as _, Sha256};
use totp_rs::{Builder, Secret};

use frames::ids::Cid;
use frames::limits::RECOVERY_CODES;
use frames::{Password, TotpOffer};
use gateway_core::errors::Error;
use gateway_shared::api::validate;

/// As long as the output of SHA-1, which RFC 4226 recommends.
pub(super) type TotpKey = [u8; 20];

const TOTP_DIGITS: usize = 6;
/// 80 bits cannot be guessed, not even from their hash in a backup.
const RECOVERY_BYTES: usize = 10;

/// People type spaces, hyphens and capitals.
fn plain(code: &Password) -> String {
    let letters = code.0.chars().filter(|c| c.is_alphanumeric());
    letters.map(|c| c.to_ascii_lowercase()).collect()
}

/// What the code proves, if it is right and unused. The error is the kind of code that it looks like.
pub(super) fn check(
    factors: &Factors,
    code: &Password,
    now_ms: u64,
) -> Result<Second, SignInMethod> {
    if plain(code).len() <= TOTP_DIGITS {
        let step = totp_step(&factors.totp_secret, code, now_ms);
        let step = step.filter(|step| *step > factors.totp_step);
        return step.map(Second::TotpStep).ok_or(SignInMethod::Totp);
    }
    let hash = recovery_hash(code);
    match factors.recovery_hashes.contains(&hash) {
        true => Ok(Second::RecoveryHash(hash)),
        false => Err(SignInMethod::RecoveryCode),
    }
}

/// The time step of a right code: the present one, or one beside it. An empty key has none.
pub(super) fn totp_step(key: &[u8], code: &Password, now_ms: u64) -> Option<u64> {
    let totp = Builder::new()
        .with_secret(Secret::new(key.into()))
        .with_skew(1);
    totp.build().ok()?.check(&plain(code), now_ms / 1000)
}

pub(super) fn offer(
    key: &TotpKey,
    team: &str,
    name: &str,
    state: String,
) -> Result<TotpOffer, Error> {
    // A colon separates the two in the address.
    let totp = Builder::new()
        .with_secret(Secret::new_stack(*key))
        .with_issuer(Some(team.replace(':', " ")))
        .with_account_name(name.replace(':', " "));
    let url = totp.build().and_then(|totp| totp.to_url()).ok();
    let code = url
        .as_ref()
        .and_then(|url| QrCode::encode_text(url, QrCodeEcc::Low).ok());
    let (url, code) = url
        .zip(code)
        .ok_or_else(|| Error::internal("cannot generate the QR code"))?;
    let mut path = String::new();
    for (x, y) in (0..code.size()).flat_map(|y| (0..code.size()).map(move |x| (x, y))) {
        if code.get_module(x, y) {
            let _ = write!(path, "M{x} {y}h1v1h-1z");
        }
    }
    Ok(TotpOffer {
        state,
        key: Password(BASE32_NOPAD.encode(key)),
        url: Password(url),
        qr_path: Password(path),
        qr_size: code.size().unsigned_abs(),
    })
}

/// Repeating a request gives the same codes, through any gateway.
pub(super) fn recovery_codes(cid: Cid, secret: &str) -> Result<Vec<Password>, Error> {
    validate::secret(secret)?;
    let code = |number: usize| {
        let digest = Sha256::new()
            .chain_update(format!("chatterbox recovery codes v1\0{number}\0"))
            .chain_update(cid.0.as_bytes())
            .chain_update(secret)
            .finalize();
        let text = BASE32_NOPAD
            .encode(&digest[..RECOVERY_BYTES])
            .to_ascii_lowercase();
        Password([&text[..4], &text[4..8], &text[8..12], &text[12..]].join("-"))
    };
    Ok((0..RECOVERY_CODES).map(code).collect())
}

pub(super) fn recovery_hash(code: &Password) -> Vec<u8> {
    Sha256::digest(format!("chatterbox recovery code v1\0{}", plain(code))).to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn typed(text: &str) -> Password {
        Password(text.to_owned())
    }

    /// The first test value of RFC 6238 is for the second 59, in step 1.
    #[test]
    fn accepts_a_code_for_one_step_beside_its_own_until_it_is_used() {
        let mut factors = Factors {
            totp_secret: b"12345678901234567890".to_vec(),
            ..Factors::default()
        };
        let code = typed("287 082");
        for (second, is_right) in [(0, true), (59, true), (89, true), (90, false)] {
            let checked = check(&factors, &code, second * 1000);
            assert_eq!(
                checked.ok(),
                is_right.then_some(Second::TotpStep(1)),
                "{second}"
            );
        }
        factors.totp_step = 1;
        assert_eq!(check(&factors, &code, 59_000), Err(SignInMethod::Totp));
        for code in ["", "000000", "٢٨٧"] {
            assert_eq!(
                check(&Factors::default(), &typed(code), 0),
                Err(SignInMethod::Totp)
            );
        }
    }

    #[test]
    fn accepts_a_recovery_code_as_people_type_it() {
        let codes = recovery_codes(Cid(uuid::Uuid::nil()), &"s".repeat(32)).unwrap();
        let factors = Factors {
            recovery_hashes: codes[1..].iter().map(recovery_hash).collect(),
            ..Factors::default()
        };
        let shouted = format!(" {}\n", codes[1].0.to_uppercase().replace('-', " "));
        assert!(check(&factors, &typed(&shouted), 0).is_ok());
        assert_eq!(
            check(&factors, &codes[0], 0),
            Err(SignInMethod::RecoveryCode)
        );
    }

    #[test]
    fn offers_a_key_for_the_longest_names() {
        let offer = offer(&[7; 20], &"🦀".repeat(64), &":🦀".repeat(16), String::new()).unwrap();
        assert!(offer.url.0.contains(&format!("secret={}", offer.key.0)));
    }
}
