//! The extractor for routes that do the same as a WebSocket frame.

use axum::Json;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use proto::v1::{Outcome, outcome};

use crate::Chat;
use frames::ids::{RoomId, Slot, UserId};
use frames::{ClientFrame, Done};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::replicas::router::accepted;
use gateway_core::socket::requests;
use gateway_shared::api::extract::{Caller, TrustedOrigin, WRITE};

/// A caller who may send requests over a WebSocket: with a trusted origin and at least the scope `write`.
pub(crate) struct Requester {
    replicas: Replicas,
    user: UserId,
}

impl FromRequestParts<Chat> for Requester {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, chat: &Chat) -> Result<Self, Error> {
        TrustedOrigin::from_request_parts(parts, chat).await?;
        let Caller::<WRITE>(caller) = Caller::from_request_parts(parts, chat).await?;
        Ok(Self {
            replicas: axum::extract::FromRef::from_ref(chat),
            user: caller.user.id,
        })
    }
}

#[cfg(feature = "openapi")]
impl aide::OperationInput for Requester {
    fn operation_input(
        context: &mut aide::generate::GenContext,
        operation: &mut aide::openapi::Operation,
    ) {
        <(TrustedOrigin, Caller<WRITE>)>::operation_input(context, operation);
    }
}

impl Requester {
    pub(crate) async fn execute(&self, frame: ClientFrame) -> Result<Outcome, Error> {
        requests::execute(&self.replicas, self.user, frame).await
    }

    /// Executes a frame that a WebSocket would answer with `done`.
    pub(crate) async fn send(&self, frame: ClientFrame) -> Result<Json<Done>, Error> {
        let outcome = self.execute(frame).await?;
        let (slot, dup) = (Slot(outcome.slot), outcome.duplicate);
        let outcome::Result::RoomChanged(changed) = accepted(outcome)? else {
            return Err(Error::reused_cid());
        };
        let room = RoomId(changed.room);
        Ok(Json(Done { room, slot, dup }))
    }
}
