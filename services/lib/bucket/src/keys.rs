//! The key that signs requests, and its renewal.

mod process;
mod source;

use std::fmt;

use reqsign_aws_core::Credential;
use rusty_s3::Credentials;
use tokio::sync::Mutex;

use crate::Error;
use crate::limits::{KEY_RENEWAL_PAUSE_SECONDS, KEY_RENEWAL_SECONDS, KEY_REREAD_SECONDS};
use crate::settings::Settings;
use source::Source;

pub(crate) struct Keys {
    source: Source,
    /// The key, and the Unix time in seconds at which it is renewed. It is locked during a renewal,
    /// so that parallel requests ask the source once.
    held: Mutex<Option<(Credential, i64)>>,
}

impl fmt::Debug for Keys {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Keys({})", self.source.name)
    }
}

impl Keys {
    /// Chooses the source, without a request to it.
    pub(crate) fn new(settings: &Settings) -> Result<Self, Error> {
        Ok(Self {
            source: Source::choose(settings)?,
            held: Mutex::new(None),
        })
    }

    /// The key to use at `now`, the Unix time in seconds. While the source fails, the last key is used
    /// until its end.
    pub(crate) async fn current(&self, now: i64) -> Result<Credentials, Error> {
        let mut held = self.held.lock().await;
        if let Some((key, renewal)) = &*held
            && now < *renewal
        {
            return Ok(signing_key(key));
        }
        let key = match self.source.fetch().await {
            Ok(key) => key,
            Err(cause) => match held.take() {
                Some((key, _)) if expiry(&key).is_none_or(|ends| now < ends) => key,
                _ => {
                    let (origin, cause) = (self.source.name, Box::new(cause));
                    return Err(Error::Key { origin, cause });
                }
            },
        };
        let renewal = match expiry(&key) {
            Some(ends) => (ends - KEY_RENEWAL_SECONDS)
                .max(now + KEY_RENEWAL_PAUSE_SECONDS)
                .min(ends),
            None => now + KEY_REREAD_SECONDS,
        };
        let credentials = signing_key(&key);
        *held = Some((key, renewal));
        Ok(credentials)
    }

    /// Drops a key that the storage has refused. Returns whether the source may have another one.
    pub(crate) async fn discard(&self) -> bool {
        *self.held.lock().await = None;
        !self.source.is_fixed()
    }
}

/// Unix time in seconds; `None` if the source does not name an end.
fn expiry(key: &Credential) -> Option<i64> {
    key.expires_in.map(|time| time.as_second())
}

fn signing_key(key: &Credential) -> Credentials {
    let (id, secret) = (&key.access_key_id, &key.secret_access_key);
    match key.session_token.as_ref().filter(|token| !token.is_empty()) {
        Some(token) => Credentials::new_with_token(id, secret, token),
        None => Credentials::new(id, secret),
    }
}
