//! Checks which role may call which method, with one table per server, before reading the request.
//!
//! Must hold: no role may call a method that is in no table.

use std::task::{Context, Poll};

use futures_util::future::{Either, Ready, ready};
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::http;
use tower::{Layer, Service};

use crate::identity::Role;
use crate::incoming::Peer;

/// Methods, or whole services (ending in `/`), and the roles that may call them. The first match
/// counts.
pub type Table = &'static [(&'static str, &'static [Role])];

/// Standard services of every server: health for all roles, reflection for operators.
pub const STANDARD: Table = &[
    ("grpc.health.v1.Health/", &Role::ALL),
    ("grpc.reflection.v1.ServerReflection/", &[Role::Operator]),
];

/// The roles that may call a method; `path` is `package.Service/Method`.
#[must_use]
pub fn allowed(table: Table, path: &str) -> &'static [Role] {
    let matches = |name: &str| name == path || (name.ends_with('/') && path.starts_with(name));
    let found = table.iter().chain(STANDARD).find(|(name, _)| matches(name));
    found.map_or(&[], |(_, roles)| *roles)
}

/// A tower layer that enforces a [`Table`].
#[derive(Clone, Copy, Debug)]
pub struct Access {
    table: Table,
    enforced: bool,
}

impl Access {
    pub(crate) const fn new(table: Table, enforced: bool) -> Self {
        Self { table, enforced }
    }

    /// Checks that `peer` may call the method `path`, which is `package.Service/Method`.
    ///
    /// # Errors
    /// With the status for the caller.
    pub fn check(&self, peer: Option<&Peer>, path: &str) -> Result<(), Status> {
        if !self.enforced {
            return Ok(());
        }
        let Some(identity) = peer.and_then(|peer| peer.identity.as_ref()) else {
            return Err(Status::unauthenticated("a client certificate is required"));
        };
        if allowed(self.table, path).contains(&identity.role) {
            return Ok(());
        }
        let address = peer.and_then(|peer| peer.address).map(|at| at.to_string());
        tracing::warn!(caller = %identity, address, path, "rejected a call that the client's role does not allow");
        Err(Status::permission_denied(format!(
            "{identity} may not call {path}"
        )))
    }
}

impl<S> Layer<S> for Access {
    type Service = AccessService<S>;

    fn layer(&self, inner: S) -> AccessService<S> {
        AccessService {
            inner,
            access: *self,
        }
    }
}

/// A service behind [`Access`].
#[derive(Clone, Debug)]
pub struct AccessService<S> {
    inner: S,
    access: Access,
}

impl<S, B> Service<http::Request<B>> for AccessService<S>
where
    S: Service<http::Request<B>, Response = http::Response<Body>>,
{
    type Response = http::Response<Body>;
    type Error = S::Error;
    type Future = Either<Ready<Result<Self::Response, S::Error>>, S::Future>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        self.inner.poll_ready(context)
    }

    fn call(&mut self, request: http::Request<B>) -> Self::Future {
        let path = request.uri().path().trim_start_matches('/');
        match self.access.check(request.extensions().get(), path) {
            Ok(()) => Either::Right(self.inner.call(request)),
            Err(status) => Either::Left(ready(Ok(status.into_http()))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: Table = &[("a.B/One", &[Role::Gateway]), ("a.B/", &[Role::Operator])];

    #[test]
    fn uses_the_first_match_and_closes_the_rest() {
        assert_eq!(allowed(SAMPLE, "a.B/One"), [Role::Gateway]);
        assert_eq!(allowed(SAMPLE, "a.B/OneMore"), [Role::Operator]);
        assert!(allowed(SAMPLE, "a.Bee/One").is_empty());
        assert!(allowed(SAMPLE, "").is_empty());
        assert_eq!(allowed(SAMPLE, "grpc.health.v1.Health/Check"), Role::ALL);
    }
}
