//! Why a request failed, and whether another attempt may succeed.

use reqsign_core::ErrorKind;
use reqwest::StatusCode;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("`{0}` must be s3://BUCKET or s3://BUCKET/FOLDER")]
    Url(String),
    #[error("`{0}` has an empty folder name, which some servers drop: replace `//` with `/`")]
    EmptyFolderName(String),
    #[error(
        "no S3 credentials found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or \
         AWS_PROFILE. To use an instance role, set AWS_EC2_METADATA_SERVICE_ENDPOINT to the URL \
         of the metadata service"
    )]
    NoKey,
    /// A variable or a profile is wrong. The text names it, and the remedy.
    #[error("{0}")]
    Setting(String),
    #[error("cannot get credentials from {origin}: {cause}")]
    Key {
        origin: &'static str,
        cause: Box<Self>,
    },
    /// A credential provider failed.
    #[error("{}", with_causes(.0))]
    Provider(reqsign_core::Error),
    #[error("{code}: {message}")]
    Refused {
        status: StatusCode,
        code: String,
        message: String,
    },
    #[error("the server returned {0}")]
    Status(StatusCode),
    #[error("cannot parse the server's response")]
    Answer,
    #[error(
        "the server reported success, but not as S3 storage does: check AWS_ENDPOINT_URL, and any \
         proxy in front of the storage"
    )]
    NotStorage,
    #[error("the server stopped responding")]
    Stalled,
    #[error(
        "the server truncated a listing without a continuation token: it must support ListObjectsV2"
    )]
    Truncated,
    #[error(transparent)]
    Http(reqwest::Error),
    #[error(transparent)]
    Io(#[from] std::io::Error),
}

impl From<reqwest::Error> for Error {
    fn from(error: reqwest::Error) -> Self {
        // The URL contains the signature.
        Self::Http(error.without_url())
    }
}

impl From<reqsign_core::Error> for Error {
    fn from(error: reqsign_core::Error) -> Self {
        Self::Provider(error)
    }
}

fn with_causes(error: &dyn std::error::Error) -> String {
    let chain = std::iter::successors(Some(error), |error| error.source());
    Vec::from_iter(chain.map(ToString::to_string)).join(": ")
}

/// Failures that pass, and that can arrive with the status 200, 400 or 409.
const TEMPORARY_CODES: [&str; 8] = [
    "BadDigest",
    "IncompleteBody",
    "InternalError",
    "OperationAborted",
    "RequestTimeout",
    "ServiceUnavailable",
    "SlowDown",
    "Throttling",
];

impl Error {
    /// The error of a response with this status and this body.
    pub(crate) fn of_response(status: StatusCode, text: &str) -> Self {
        match element(text, "Code") {
            Some(code) => Self::Refused {
                status,
                code: code.to_owned(),
                message: element(text, "Message").unwrap_or("refused").to_owned(),
            },
            None => Self::Status(status),
        }
    }

    pub(crate) fn has_code(&self, wanted: &str) -> bool {
        matches!(self, Self::Refused { code, .. } if code == wanted)
    }

    #[must_use]
    pub fn is_missing_object(&self) -> bool {
        // The answer to HEAD has no body.
        self.has_code("NoSuchKey")
            || matches!(self, Self::Status(status) if *status == StatusCode::NOT_FOUND)
    }

    /// Whether the credentials lack the permission for this request.
    #[must_use]
    pub fn is_denied(&self) -> bool {
        matches!(self, Self::Refused { status, .. } | Self::Status(status)
            if *status == StatusCode::FORBIDDEN)
    }

    /// Whether a bucket lock of Cloudflare R2 forbids deleting or overwriting the object for now.
    #[must_use]
    pub fn is_locked(&self) -> bool {
        self.has_code("ObjectLockedByBucketPolicy")
    }

    /// Whether the storage denies access to one object, for example because it is in cold storage or
    /// its KMS key is disabled. Other objects may still be readable.
    #[must_use]
    pub fn is_unreadable_object(&self) -> bool {
        matches!(self, Self::Refused { code, .. }
            if ["InvalidObjectState", "AccessDenied"].contains(&code.as_str()) || code.starts_with("KMS."))
    }

    /// Whether the storage refuses the key in a way that a renewed one may mend.
    pub(crate) fn is_stale_key(&self) -> bool {
        let codes = ["ExpiredToken", "InvalidToken", "TokenRefreshRequired"];
        codes.iter().any(|code| self.has_code(code))
    }

    pub(crate) fn is_temporary(&self) -> bool {
        match self {
            Self::Refused { status, code, .. } => {
                is_temporary(*status) || TEMPORARY_CODES.contains(&code.as_str())
            }
            Self::Status(status) => is_temporary(*status),
            Self::Key { cause, .. } => cause.is_temporary(),
            // `reqsign` files a throttled metadata service and an unreachable identity provider under these kinds.
            Self::Provider(error) => {
                error.is_retryable()
                    || matches!(
                        error.kind(),
                        ErrorKind::Unexpected | ErrorKind::CredentialInvalid
                    )
            }
            Self::Http(error) => !error.is_builder(),
            Self::NotStorage | Self::Stalled => true,
            Self::Url(_)
            | Self::EmptyFolderName(_)
            | Self::NoKey
            | Self::Setting(_)
            | Self::Answer
            | Self::Truncated
            | Self::Io(_) => false,
        }
    }
}

fn is_temporary(status: StatusCode) -> bool {
    status == StatusCode::REQUEST_TIMEOUT
        || status == StatusCode::TOO_MANY_REQUESTS
        || (status.is_server_error() && status != StatusCode::NOT_IMPLEMENTED)
}

/// With part of a listing, a restore would silently miss the newest data.
pub(crate) fn require_last_page(listing: &str) -> Result<(), Error> {
    match element(listing, "IsTruncated") {
        Some("true") => Err(Error::Truncated),
        _ => Ok(()),
    }
}

/// The text of the first XML element with this name.
pub(crate) fn element<'a>(xml: &'a str, name: &str) -> Option<&'a str> {
    let (_, rest) = xml.split_once(&format!("<{name}>"))?;
    rest.split_once("</").map(|(value, _)| value.trim())
}

#[cfg(test)]
mod tests {
    use super::{Error, StatusCode, require_last_page};

    #[test]
    fn rejects_a_listing_that_ends_early() {
        assert!(require_last_page("<IsTruncated>false</IsTruncated>").is_ok());
        let truncated = require_last_page("<IsTruncated>true</IsTruncated>");
        assert!(matches!(truncated, Err(Error::Truncated)));
    }

    #[test]
    fn reports_the_reason_of_the_storage() {
        let text = "<?xml version=\"1.0\"?><Error><Code>NoSuchBucket</Code><Message>The bucket does \
                    not exist</Message></Error>";
        let error = Error::of_response(StatusCode::NOT_FOUND, text);
        assert_eq!(error.to_string(), "NoSuchBucket: The bucket does not exist");
        assert!(!error.is_missing_object());
        assert!(Error::of_response(StatusCode::NOT_FOUND, "").is_missing_object());
        let error = Error::of_response(StatusCode::BAD_GATEWAY, "<html>").to_string();
        assert!(error.contains("502"), "{error}");
    }
}
