//! A browser that has subscribed to notifications, together with its push service (RFC 8030).
//!
//! The signature is verified and the content decrypted from the RFCs, not with the code that the
//! gateway uses, so that a mistake there cannot cancel itself out.

use anyhow::{Context as _, Result, anyhow};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use ring::rand::{SecureRandom as _, SystemRandom};
use ring::signature::{ECDSA_P256_SHA256_FIXED, UnparsedPublicKey};
use ring::{aead, hmac};
use serde_json::{Value, json};
use web_push_native::p256::ecdh::diffie_hellman;
use web_push_native::p256::elliptic_curve::sec1::ToEncodedPoint as _;
use web_push_native::p256::{PublicKey, SecretKey};

use super::chat::Chat;
use super::clock::DAY_MS;
use super::receiver::{Receiver, Request};
use super::user::User;

pub(crate) struct Browser {
    pub(crate) service: Receiver,
    /// The key of the cluster at the time of the subscription. The push service accepts no other.
    server_key: String,
    private_key: SecretKey,
    auth: [u8; 16],
}

pub(crate) struct Notification {
    /// What the service worker reads.
    pub(crate) payload: Value,
    /// What the push service sees.
    pub(crate) request: Request,
}

impl Browser {
    pub(crate) async fn subscribe(user: &User) -> Result<Self> {
        let settings = user.get("me/notifications").await?;
        let (mut private_key, mut auth) = ([0; 32], [0; 16]);
        for bytes in [&mut private_key[..], &mut auth[..]] {
            let filled = SystemRandom::new().fill(bytes);
            filled.map_err(|_| anyhow!("no random numbers"))?;
        }
        let browser = Self {
            service: Receiver::start().await?,
            server_key: settings["push_key"].as_str().context("a key")?.to_owned(),
            private_key: SecretKey::from_slice(&private_key).map_err(|_| anyhow!("no key"))?,
            auth,
        };
        user.expect(204, "PUT me/push", browser.subscription())
            .await?;
        Ok(browser)
    }

    /// As `PushSubscription.toJSON()` returns it.
    pub(crate) fn subscription(&self) -> Value {
        json!({
            "endpoint": format!("{}/browser", self.service.url),
            "keys": {"p256dh": BASE64.encode(self.public_key()), "auth": BASE64.encode(self.auth)},
        })
    }

    fn public_key(&self) -> Vec<u8> {
        let point = self.private_key.public_key().to_encoded_point(false);
        point.as_bytes().to_vec()
    }

    /// Waits for a notification, verifies its sender and decrypts it.
    pub(crate) async fn next(&mut self, chat: &Chat) -> Result<Notification> {
        let request = self.service.next().await?;
        assert_eq!(request.path, "/browser");
        assert_eq!(request.header("content-encoding"), "aes128gcm");
        assert_eq!(request.header("ttl"), "86400");
        self.verify(request.header("authorization"), chat.clock.now_ms())?;
        let payload = serde_json::from_slice(&self.decrypt(&request.body)?)?;
        Ok(Notification { payload, request })
    }

    /// Like [`Browser::next`], and fails unless the notification stands for just this message.
    pub(crate) async fn expect(&mut self, chat: &Chat, text: &str) -> Result<Notification> {
        let notification = self.next(chat).await?;
        assert_eq!(notification.payload["body"], text);
        assert_eq!(notification.payload["count"], 1, "{text}");
        Ok(notification)
    }

    /// Verifies the VAPID token (RFC 8292).
    fn verify(&self, authorization: &str, now_ms: u64) -> Result<()> {
        let parameters = authorization.strip_prefix("vapid t=").context("a token")?;
        let (token, key) = parameters.split_once(", k=").context("a key")?;
        assert_eq!(key, self.server_key);
        let (signed, signature) = token.rsplit_once('.').context("a signature")?;
        UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, BASE64.decode(key)?)
            .verify(signed.as_bytes(), &BASE64.decode(signature)?)
            .map_err(|_| anyhow!("the VAPID signature is wrong"))?;

        let (header, claims) = signed.split_once('.').context("claims")?;
        let header: Value = serde_json::from_slice(&BASE64.decode(header)?)?;
        let claims: Value = serde_json::from_slice(&BASE64.decode(claims)?)?;
        assert_eq!(header["alg"], "ES256");
        assert_eq!(claims["aud"], self.service.url);
        let expires_ms = claims["exp"].as_u64().context("an expiry")? * 1000;
        assert!((now_ms..now_ms + DAY_MS).contains(&expires_ms), "{claims}");
        // The setting `public_url` has this host.
        assert_eq!(claims["sub"], "mailto:admin@chat.example.org");
        Ok(())
    }

    /// Decrypts a message of one record (RFC 8291 and 8188).
    fn decrypt(&self, body: &[u8]) -> Result<Vec<u8>> {
        // The header has a salt, the record size, and the sender's key after its length.
        let (header, record) = body.split_at_checked(16 + 4 + 1 + 65).context("a header")?;
        let (salt, sender) = (&header[..16], &header[21..]);
        assert_eq!(header[20], 65);
        let point = PublicKey::from_sec1_bytes(sender).map_err(|_| anyhow!("no public key"))?;
        let shared = diffie_hellman(self.private_key.to_nonzero_scalar(), point.as_affine());

        let info = [b"WebPush: info\0", &self.public_key()[..], sender].concat();
        let secret = hkdf(&self.auth, shared.raw_secret_bytes(), &info);
        let key = hkdf(salt, &secret, b"Content-Encoding: aes128gcm\0");
        let nonce = hkdf(salt, &secret, b"Content-Encoding: nonce\0");
        let key = aead::UnboundKey::new(&aead::AES_128_GCM, &key[..16]);
        let key = aead::LessSafeKey::new(key.map_err(|_| anyhow!("no AES key"))?);
        let nonce = aead::Nonce::assume_unique_for_key(nonce[..12].try_into()?);

        let mut record = record.to_vec();
        let padded = key.open_in_place(nonce, aead::Aad::empty(), &mut record);
        let padded = padded.map_err(|_| anyhow!("the notification cannot be decrypted"))?;
        // The padding of the last record is a 2, followed by zeros.
        let end = padded.iter().rposition(|byte| *byte != 0);
        let end = end.filter(|end| padded[*end] == 2).context("padding")?;
        Ok(padded[..end].to_vec())
    }
}

/// The first 32 bytes of HKDF with SHA-256 (RFC 5869).
fn hkdf(salt: &[u8], secret: &[u8], info: &[u8]) -> Vec<u8> {
    let sign = |key: &[u8], data: &[u8]| hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), data);
    let key = sign(salt, secret);
    sign(key.as_ref(), &[info, &[1]].concat()).as_ref().to_vec()
}
