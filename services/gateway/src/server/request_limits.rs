//! The limits that every request passes: the size of its body, the time for the body and for the
//! response, and the number of requests in progress.
//!
//! Must hold: a client that sends slowly delays no ordinary request. So a request counts as in
//! progress only when its body has arrived, and only large bodies share a limit before that.

use std::future::ready;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::body::{Body, Bytes, HttpBody as _};
use axum::extract::{Request, State};
use axum::http::{HeaderValue, Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};
use bytes::BytesMut;
use futures_util::{FutureExt as _, StreamExt as _};
use tokio::task::unconstrained;
use tokio::time::{sleep_until, timeout};

use crate::limits::{
    FILE_REQUEST_TIMEOUT, FILE_REQUESTS_MAX, HTTP_BODY_BYTES_MAX, HTTP_CONCURRENT_MAX,
    HTTP_LARGE_BODIES_MAX, SOCKET_UPGRADES_MAX,
};
use frames::ErrorCode;
use frames::ids::RoomId;
use gateway_core::app::App;
use gateway_core::errors::Error;
use gateway_core::limits::NotBefore;
use gateway_core::limits::overload::{READS_PER_ACCOUNT_MAX, REQUEST_WAIT};
use gateway_core::limits::retries::Retries;
use gateway_core::limits::shares::{Permit, Shares};
use gateway_core::port::connection_limiter::Client;
use gateway_core::read_queue::{ReadQueue, Rejected};
use gateway_core::task_group::urgently;
use gateway_core::telemetry::metrics::{METRICS, Rejection};
use gateway_core::telemetry::overload::Queue;
use gateway_integrations::http as hooks;
use gateway_shared::limits::{HOOK_BODY_BYTES_MAX, HOOK_REQUEST_TIMEOUT, HTTP_TIMEOUT};
use gateway_slack::limits::REQUEST_TIMEOUT;

/// Routes that share their limits. Each group counts its own requests, so a flood of webhooks leaves
/// the API alone, and health checks succeed when the API is overloaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Group {
    Api,
    /// Requests of other programs, which expect the responses of Slack.
    Hooks,
    /// Slack's API for bots.
    Slack,
    Files,
    /// The upgrade to a WebSocket. The socket has the limits of its session.
    Sockets,
    /// The page and the health checks, which never wait for anything.
    Page,
}

impl Group {
    /// Whether requests count for `requests_per_second_address`. A whole office behind one address
    /// loads the page and reconnects at the same moment.
    pub(super) const fn has_rate_limit(self) -> bool {
        match self {
            Self::Api | Self::Hooks | Self::Slack | Self::Files => true,
            Self::Sockets | Self::Page => false,
        }
    }
}

/// The limits of a group, and how much of them is in use.
#[derive(Debug)]
pub(super) struct RequestLimits {
    group: Group,
    body_bytes_max: usize,
    body_timeout: Duration,
    /// From the end of the body to the head of the response.
    response_timeout: Duration,
    /// Groups without a rate limit do not tell clients apart.
    in_progress: Shares<Option<Client>>,
    /// Requests that post a message wait only for each other.
    messages: Shares<Option<Client>>,
    /// The API reads of known accounts. Each has a small share, because replicas answer reads in order.
    reads: Shares<Option<Client>>,
    queue_timeout: Duration,
    retries: Retries<Option<Client>>,
    /// Shared by all groups.
    waiting: Arc<Shares<Option<Client>>>,
    read_queue: Arc<ReadQueue>,
    /// Bodies above [`HTTP_BODY_BYTES_MAX`] that are in memory, whole or in part.
    large_bodies: Shares<Option<Client>>,
}

/// Why a request does not get the response of its handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Exceeded {
    BodySize,
    BodyTime,
    /// The connection ended within the body, or its chunks are malformed.
    BodyBroken,
    LargeBodies,
    InProgress,
    ResponseTime,
}

impl From<Rejected> for Exceeded {
    fn from(_: Rejected) -> Self {
        Self::InProgress
    }
}

#[derive(Clone, Copy, Debug)]
enum Kind {
    /// An API read. If it loads a room's history, this has the number of sockets in that room.
    Read(Option<usize>),
    Other,
}

fn room_of(path: &str) -> Option<RoomId> {
    let (id, rest) = path.strip_prefix("/api/v1/rooms/")?.split_once('/')?;
    let is_history = rest == "events" || rest.ends_with("/replies");
    id.parse().ok().filter(|_| is_history).map(RoomId)
}

/// Enforces the limits. The layers of tower-http would answer without the bodies that clients expect.
pub(super) async fn enforce(
    State((limits, app)): State<(Arc<RequestLimits>, Arc<App>)>,
    request: Request,
    next: Next,
) -> Response {
    let client = request.extensions().get::<Client>().copied();
    let kind = match (limits.group, request.method()) {
        (Group::Api, &Method::GET) => {
            Kind::Read(room_of(request.uri().path()).map(|room| app.hub.subscribers(room)))
        }
        _ => Kind::Other,
    };
    let handled = limits.run(request, kind, move |request| next.run(request));
    let response = match handled.await {
        Ok(response) => response,
        Err(exceeded) => limits.refusal(client, exceeded),
    };
    if let Some(&NotBefore(time)) = response.extensions().get() {
        sleep_until(time).await;
    }
    response
}

impl RequestLimits {
    pub(super) fn new(
        group: Group,
        body_timeout: Duration,
        waiting: Arc<Shares<Option<Client>>>,
        read_queue: Arc<ReadQueue>,
    ) -> Self {
        let (body_bytes_max, response_timeout, in_progress_max) = match group {
            Group::Api | Group::Page => (HTTP_BODY_BYTES_MAX, HTTP_TIMEOUT, HTTP_CONCURRENT_MAX),
            Group::Hooks => (
                HOOK_BODY_BYTES_MAX,
                HOOK_REQUEST_TIMEOUT,
                HTTP_CONCURRENT_MAX,
            ),
            Group::Slack => (HOOK_BODY_BYTES_MAX, REQUEST_TIMEOUT, HTTP_CONCURRENT_MAX),
            Group::Files => (HTTP_BODY_BYTES_MAX, FILE_REQUEST_TIMEOUT, FILE_REQUESTS_MAX),
            Group::Sockets => (HTTP_BODY_BYTES_MAX, HTTP_TIMEOUT, SOCKET_UPGRADES_MAX),
        };
        Self {
            group,
            body_bytes_max,
            body_timeout,
            response_timeout,
            in_progress: Shares::new(
                in_progress_max,
                if group.has_rate_limit() {
                    in_progress_max / 2
                } else {
                    in_progress_max
                },
            ),
            messages: Shares::new(in_progress_max, in_progress_max / 2),
            reads: Shares::new(in_progress_max / 2, READS_PER_ACCOUNT_MAX),
            queue_timeout: REQUEST_WAIT,
            retries: Retries::default(),
            waiting,
            read_queue,
            large_bodies: Shares::new(HTTP_LARGE_BODIES_MAX, HTTP_LARGE_BODIES_MAX / 2),
        }
    }

    async fn run<F: Future<Output = Response>>(
        &self,
        request: Request,
        kind: Kind,
        handler: impl FnOnce(Request) -> F,
    ) -> Result<Response, Exceeded> {
        let client = request.extensions().get::<Client>().copied();
        let queue = self.queue(&request, client);
        if self.is_upload(&request) {
            let _in_progress = self.begin(queue, client, kind).await?;
            return Ok(handler(request).await);
        }
        let (parts, body) = request.into_parts();
        let read = timeout(self.body_timeout, self.read(client, body)).await;
        let (bytes, _large_body) = read.map_err(|_| Exceeded::BodyTime)??;
        let _in_progress = self.begin(queue, client, kind).await?;
        let response = handler(Request::from_parts(parts, Body::from(bytes)));
        let response = pin!(timeout(self.response_timeout, response));
        let response = match kind {
            // It has had its wait, and needs several turns.
            Kind::Read(_) => urgently(response).await,
            Kind::Other => response.await,
        };
        response.map_err(|_| Exceeded::ResponseTime)
    }

    fn queue(&self, request: &Request, client: Option<Client>) -> &Shares<Option<Client>> {
        match (self.group, request.method(), client) {
            (Group::Api, &Method::POST, _) if request.uri().path().ends_with("/messages") => {
                &self.messages
            }
            (Group::Api, &Method::GET, Some(Client::Account(_))) => &self.reads,
            _ => &self.in_progress,
        }
    }

    /// The content of a file may take hours and gigabytes. `files::upload` reads it after the caller
    /// is authenticated, up to the size of the file and until it stalls.
    fn is_upload(&self, request: &Request) -> bool {
        self.group == Group::Files
            && matches!(
                *request.method(),
                Method::PUT | Method::PATCH | Method::POST
            )
            && !request.body().is_end_stream()
    }

    async fn begin(
        &self,
        queue: &Shares<Option<Client>>,
        client: Option<Client>,
        kind: Kind,
    ) -> Result<Permit, Exceeded> {
        let turn = async {
            // A read joins the common line only after the client's earlier reads, so a flood cannot fill it.
            let permit = queue.complete(self.wait(client, queue.acquire_own(client)).await?);
            let reads = &self.read_queue;
            match (kind, client) {
                (Kind::Other, _) => self.wait(client, permit).await,
                (Kind::Read(sockets), Some(Client::Account(_))) => {
                    Ok(reads.wait_for(client, sockets, permit).await?)
                }
                // It shares its permits with writes, and must not keep a turn from signed-in readers meanwhile.
                (Kind::Read(_), _) => {
                    reads.wait_for(client, None, ready(())).await?;
                    self.wait(client, permit).await
                }
            }
        };
        let turn = timeout(self.queue_timeout, turn).await;
        turn.unwrap_or(Err(Exceeded::InProgress))
    }

    /// Fails if the request would have to wait, and too many others do.
    async fn wait<T>(
        &self,
        client: Option<Client>,
        turn: impl Future<Output = T>,
    ) -> Result<T, Exceeded> {
        let mut turn = pin!(unconstrained(turn));
        if let Some(permit) = turn.as_mut().now_or_never() {
            return Ok(permit);
        }
        let _place = match self.group.has_rate_limit() {
            true => Some(
                self.waiting
                    .try_acquire(client)
                    .ok_or(Exceeded::InProgress)?,
            ),
            false => None,
        };
        Ok(turn.await)
    }

    /// The whole body, with its permit if it is a large one.
    async fn read(
        &self,
        client: Option<Client>,
        body: Body,
    ) -> Result<(Bytes, Option<Permit>), Exceeded> {
        if body.size_hint().lower() > self.body_bytes_max as u64 {
            return Err(Exceeded::BodySize);
        }
        let (mut bytes, mut permit) = (BytesMut::new(), None);
        let mut chunks = body.into_data_stream();
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.map_err(|_| Exceeded::BodyBroken)?;
            let length = bytes.len() + chunk.len();
            if length > self.body_bytes_max {
                return Err(Exceeded::BodySize);
            }
            if length > HTTP_BODY_BYTES_MAX && permit.is_none() {
                let acquired = self.large_bodies.try_acquire(client);
                permit = Some(acquired.ok_or(Exceeded::LargeBodies)?);
            }
            bytes.extend_from_slice(&chunk);
        }
        Ok((bytes.freeze(), permit))
    }

    fn refusal(&self, client: Option<Client>, exceeded: Exceeded) -> Response {
        let error = match exceeded {
            Exceeded::BodySize => {
                METRICS.rejected(Rejection::LargeBody);
                let bytes_max = self.body_bytes_max;
                let message = format!("the request body can be at most {bytes_max} bytes");
                Error::new(ErrorCode::TooLarge, message)
            }
            Exceeded::BodyTime => {
                METRICS.rejected(Rejection::SlowBody);
                Error::bad_request("the request body took too long to arrive")
            }
            Exceeded::BodyBroken => Error::bad_request("the request body ended early"),
            Exceeded::LargeBodies | Exceeded::InProgress => {
                self.retries.reject(client, Queue::Requests)
            }
            Exceeded::ResponseTime => Error::replicas_unavailable("the request timed out"),
        };
        let status = match exceeded {
            Exceeded::BodyTime => StatusCode::REQUEST_TIMEOUT,
            _ => error.status(),
        };
        let mut response = match self.group {
            Group::Hooks => hooks::over_limit(status),
            Group::Slack => gateway_slack::over_limit(error),
            _ => (status, error).into_response(),
        };
        // The rest of the body is not read, so the connection cannot carry another request.
        if !matches!(exceeded, Exceeded::InProgress | Exceeded::ResponseTime) {
            let close = HeaderValue::from_static("close");
            response.headers_mut().insert(header::CONNECTION, close);
        }
        response
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;
    use std::future::pending;

    use futures_util::stream;

    use super::*;
    use gateway_core::task_group::TaskGroup;

    const GROUPS: [Group; 6] = [
        Group::Api,
        Group::Hooks,
        Group::Slack,
        Group::Files,
        Group::Sockets,
        Group::Page,
    ];
    const NEVER: Duration = Duration::from_secs(3600);
    const WAITING_MAX: usize = 100;

    fn limits_of(group: Group) -> RequestLimits {
        let waiting = Arc::new(Shares::new(2 * WAITING_MAX, WAITING_MAX));
        RequestLimits::new(
            group,
            NEVER,
            waiting,
            ReadQueue::new(TaskGroup::new(1), 1, WAITING_MAX),
        )
    }

    /// Why a request with this body fails, whose handler responds at once.
    async fn exceeded(limits: &RequestLimits, body: Body) -> Option<Exceeded> {
        let handled = limits.run(Request::new(body), Kind::Other, |_| {
            ready(().into_response())
        });
        handled.await.err()
    }

    #[tokio::test]
    async fn refuses_requests_while_too_many_are_in_progress() {
        for group in GROUPS {
            let limits = RequestLimits {
                in_progress: Shares::new(1, 1),
                queue_timeout: Duration::ZERO,
                ..limits_of(group)
            };
            let waiting = limits.run(Request::new(Body::empty()), Kind::Other, |_| {
                pending::<Response>()
            });
            let mut waiting = Box::pin(waiting);
            assert!(waiting.as_mut().now_or_never().is_none());
            let refused = exceeded(&limits, Body::empty()).await;
            assert_eq!(refused, Some(Exceeded::InProgress), "{group:?}");
            let response = limits.refusal(None, Exceeded::InProgress);
            assert_eq!(response.status(), StatusCode::SERVICE_UNAVAILABLE);
            assert!(response.headers().contains_key(header::RETRY_AFTER));
            drop(waiting);
            assert_eq!(exceeded(&limits, Body::empty()).await, None, "{group:?}");
        }
    }

    #[tokio::test]
    async fn queues_the_flood_of_one_client_and_serves_the_others() {
        let limits = limits_of(Group::Api);
        let begin = |user| {
            let client = Some(Client::Account(frames::ids::UserId(user)));
            let queue = limits.queue(&Request::new(Body::empty()), client);
            Box::pin(unconstrained(limits.begin(queue, client, Kind::Read(None))))
        };
        let running: Vec<_> = std::iter::from_fn(|| begin(1).now_or_never()).collect();
        assert_eq!(running.len(), READS_PER_ACCOUNT_MAX);
        let mut waiting: Vec<_> = (0..WAITING_MAX).map(|_| begin(1)).collect();
        assert!(waiting.iter_mut().all(|read| read.now_or_never().is_none()));
        assert!(begin(1).now_or_never().unwrap().is_err());
        assert!(begin(2).now_or_never().unwrap().is_ok());
        drop(running);
        assert!(waiting.swap_remove(0).await.is_ok());
    }

    #[tokio::test]
    async fn lets_an_account_read_while_anonymous_reads_wait() {
        let limits = RequestLimits {
            in_progress: Shares::new(0, 100),
            ..limits_of(Group::Api)
        };
        let anonymous = (0..50).map(|_| limits.begin(&limits.in_progress, None, Kind::Read(None)));
        let account = Some(Client::Account(frames::ids::UserId(1)));
        tokio::select! {
            biased;
            _ = futures_util::future::join_all(anonymous) => panic!("no permit is free"),
            read = async {
                tokio::time::sleep(Duration::from_millis(10)).await;
                limits.begin(&limits.reads, account, Kind::Read(None)).await
            } => assert!(read.is_ok()),
        }
    }

    #[tokio::test]
    async fn lets_a_message_pass_the_other_requests() {
        let limits = RequestLimits {
            in_progress: Shares::new(0, 0),
            queue_timeout: Duration::ZERO,
            ..limits_of(Group::Api)
        };
        for (path, passes) in [
            ("/api/v1/rooms/1/messages", true),
            ("/api/v1/sign-in", false),
        ] {
            let request = Request::post(path).body(Body::empty()).unwrap();
            let handled = limits
                .run(request, Kind::Other, |_| ready(().into_response()))
                .await;
            assert_eq!(handled.is_ok(), passes, "{path}");
        }
    }

    #[tokio::test]
    async fn counts_uploads_as_in_progress() {
        let limits = RequestLimits {
            in_progress: Shares::new(0, 0),
            queue_timeout: Duration::ZERO,
            ..limits_of(Group::Files)
        };
        let mut upload = Request::new(Body::from(vec![0_u8; 2 * HTTP_BODY_BYTES_MAX]));
        *upload.method_mut() = Method::PUT;
        let handled = limits
            .run(upload, Kind::Other, |_| ready(().into_response()))
            .await;
        assert_eq!(handled.err(), Some(Exceeded::InProgress));
    }

    #[tokio::test]
    async fn ends_requests_whose_handler_hangs() {
        for group in GROUPS {
            let limits = RequestLimits {
                response_timeout: Duration::from_millis(1),
                ..limits_of(group)
            };
            let handled = limits.run(Request::new(Body::empty()), Kind::Other, |_| {
                pending::<Response>()
            });
            let refused = handled.await.err();
            assert_eq!(refused, Some(Exceeded::ResponseTime), "{group:?}");
        }
    }

    #[tokio::test]
    async fn limits_bodies_that_announce_no_length() {
        for group in GROUPS {
            let limits = limits_of(group);
            let chunks = |last: usize| {
                let chunks = [vec![0_u8; limits.body_bytes_max - 1], vec![0_u8; last]];
                Body::from_stream(stream::iter(chunks.map(Ok::<_, Infallible>)))
            };
            assert_eq!(exceeded(&limits, chunks(1)).await, None, "{group:?}");
            let refused = exceeded(&limits, chunks(2)).await;
            assert_eq!(refused, Some(Exceeded::BodySize), "{group:?}");
        }
    }
}
