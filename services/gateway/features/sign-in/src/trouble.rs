//! What can go wrong with a provider, in a form that admins can read and the page can explain.

use std::error::Error as StdError;
use std::fmt;

use proto::v1::Provider;

use frames::limits::SIGN_IN_REASON_CHARS_MAX;
use frames::{ErrorCode, ProviderCheck, ProviderProblem, ProviderStep};
use gateway_core::errors::Error;
use gateway_shared::outgoing::Refused;

/// Parts of the TLS library's errors that would not tell an admin what to do, with a replacement for each.
const CERTIFICATE_ADVICE: [(&str, &str); 3] = [
    (
        "CaUsedAsEndEntity",
        "the server's certificate is self-signed or is a CA certificate: paste exactly that \
         certificate into the provider's settings",
    ),
    ("not valid for any names", NO_NAMES),
    // X.509 version 1 has no extensions.
    ("UnsupportedCertVersion", NO_NAMES),
];
const NO_NAMES: &str = "the server's certificate has no subjectAltName: issue a new certificate with the host \
     name in that field";

/// Its detail may quote the provider, so it leaves the gateway only by [`Trouble::reason`] or [`Checks`].
#[derive(Debug)]
pub(super) struct Trouble {
    pub(super) problem: ProviderProblem,
    detail: String,
}

impl Trouble {
    pub(super) fn new(problem: ProviderProblem, detail: impl fmt::Display) -> Self {
        let detail = detail.to_string();
        Self { problem, detail }
    }

    pub(super) fn bad_answer(detail: impl fmt::Display) -> Self {
        Self::new(ProviderProblem::BadAnswer, detail)
    }

    pub(super) fn timeout() -> Self {
        Self::new(
            ProviderProblem::Timeout,
            "the server did not respond in time",
        )
    }

    /// A connection has failed. The libraries tell the causes apart only in their texts.
    pub(super) fn of_connection(error: &dyn StdError) -> Self {
        let causes = std::iter::successors(Some(error), |&error| error.source());
        let cause = causes.last().map(ToString::to_string).unwrap_or_default();
        if let Some((_, advice)) = CERTIFICATE_ADVICE
            .iter()
            .find(|(text, _)| cause.contains(*text))
        {
            return Self::new(ProviderProblem::Certificate, advice);
        }
        let problem = match &cause {
            text if text.contains("outgoing_networks") => ProviderProblem::AddressRefused,
            text if text.contains("certificate") => ProviderProblem::Certificate,
            text if text.contains("timed out") => ProviderProblem::Timeout,
            _ => ProviderProblem::Unreachable,
        };
        Self::new(problem, cause)
    }

    /// One line for logs and the audit log.
    pub(super) fn reason(&self, provider: &Provider) -> String {
        let problem = serde_json::to_value(self.problem).unwrap_or_default();
        let problem = problem.as_str().unwrap_or_default().replace('_', " ");
        shown(&format!("{problem}: {}", self.detail), provider)
    }

    /// Logs it. Visitors learn nothing of the cause.
    pub(super) fn into_error(self, provider: &Provider) -> Error {
        let (name, reason) = (&provider.name, self.reason(provider));
        tracing::warn!(
            provider = name,
            reason,
            "a request to an identity provider failed"
        );
        let message =
            format!("{name} is not responding correctly: try again, or contact an administrator");
        Error::new(ErrorCode::ProviderFailed, message)
    }
}

impl From<Refused> for Trouble {
    fn from(refused: Refused) -> Self {
        Self::new(ProviderProblem::AddressRefused, refused)
    }
}

/// One short line without the provider's secret, which its error may quote.
pub(super) fn shown(text: &str, provider: &Provider) -> String {
    let text = match super::provider_settings::secret_of(provider) {
        "" => text.to_owned(),
        secret => text.replace(secret, "***"),
    };
    let line = text.chars().map(|c| if c.is_control() { ' ' } else { c });
    line.take(SIGN_IN_REASON_CHARS_MAX).collect()
}

/// The results of a provider's test so far.
pub(super) struct Checks<'a> {
    provider: &'a Provider,
    /// The step that runs, to which a timeout of the whole test belongs.
    pub(super) step: ProviderStep,
    pub(super) done: Vec<ProviderCheck>,
}

impl<'a> Checks<'a> {
    pub(super) const fn new(provider: &'a Provider, step: ProviderStep) -> Self {
        let done = Vec::new();
        Self {
            provider,
            step,
            done,
        }
    }

    /// Notes how the running step has ended: with what it has found, or with its trouble.
    pub(super) fn note(&mut self, result: Result<String, Trouble>) {
        let (problem, detail) = match result {
            Ok(found) => (None, found),
            Err(trouble) => (Some(trouble.problem), trouble.detail),
        };
        self.done.push(ProviderCheck {
            step: self.step,
            problem,
            detail: shown(&detail, self.provider),
        });
    }

    /// Notes that the running step has passed, and begins the next one.
    pub(super) fn pass(&mut self, found: impl fmt::Display, next: ProviderStep) {
        self.note(Ok(found.to_string()));
        self.step = next;
    }
}

#[cfg(test)]
mod tests {
    use proto::v1::OpenIdProvider;
    use proto::v1::provider::Kind;

    use super::*;

    #[test]
    fn shows_one_short_line_without_the_secret() {
        let provider = Provider {
            kind: Some(Kind::Openid(OpenIdProvider {
                client_secret: "hunter2".to_owned(),
                ..OpenIdProvider::default()
            })),
            ..Provider::default()
        };
        let reason = Trouble::bad_answer("hunter2\nis wrong").reason(&provider);
        assert_eq!(reason, "bad answer: *** is wrong");
        let long = Trouble::bad_answer("ä".repeat(1000)).reason(&provider);
        assert_eq!(long.chars().count(), SIGN_IN_REASON_CHARS_MAX);
    }
}
