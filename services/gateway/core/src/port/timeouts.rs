//! Timeouts for a connection: for the head of a request, between two requests, for a client that
//! does not read an answer, and for closing.
//!
//! Must hold: a slow trickle of bytes does not extend the time for a request's head. WebSockets
//! have no timeout here, since their sessions have their own.

use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep, sleep_until};

use crate::limits::LINGER_TIMEOUT;
use crate::port::connection_limiter::Permit;
use crate::telemetry::metrics::{METRICS, Rejection};
use gateway_config::Options;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// Reading the head of a request, or waiting for the first one.
    Head,
    /// Processing a request. The HTTP layers limit its time.
    InProgress,
    /// Waiting for the next request.
    Idle,
    Upgraded,
}

#[derive(Debug)]
struct PhaseState {
    state: Phase,
    since: Instant,
    /// The task that reads while a request is processed. hyper polls the stream only when bytes
    /// arrive, so this waker wakes the task when the idle timeout starts.
    reader: Option<Waker>,
}

/// The phase of a connection, shared by its stream and its HTTP service.
#[derive(Debug)]
pub(super) struct ConnectionPhase(Mutex<PhaseState>);

impl ConnectionPhase {
    /// Creates the phase of a new connection, which starts by waiting for a request head.
    pub(super) fn new() -> Arc<Self> {
        Arc::new(Self(Mutex::new(PhaseState {
            state: Phase::Head,
            since: Instant::now(),
            reader: None,
        })))
    }

    fn lock(&self) -> MutexGuard<'_, PhaseState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn set(&self, state: Phase) {
        self.lock().enter(state);
    }

    /// Marks the start of a request, which stays in progress until the guard is dropped with the response
    /// body.
    pub(super) fn begin(self: &Arc<Self>) -> RequestGuard {
        self.set(Phase::InProgress);
        RequestGuard(Arc::clone(self))
    }

    /// The connection has become a WebSocket.
    pub(super) fn upgraded(&self) {
        self.set(Phase::Upgraded);
    }
}

impl PhaseState {
    fn enter(&mut self, state: Phase) {
        (self.state, self.since) = (state, Instant::now());
    }
}

/// Marks a request as in progress.
#[derive(Debug)]
pub(super) struct RequestGuard(Arc<ConnectionPhase>);

impl Drop for RequestGuard {
    fn drop(&mut self) {
        let mut phase = self.0.lock();
        if phase.state == Phase::InProgress {
            phase.enter(Phase::Idle);
            if let Some(reader) = phase.reader.take() {
                reader.wake();
            }
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Timeouts {
    pub(super) head: Duration,
    idle: Duration,
    stall: Duration,
    /// How long a client may keep sending after the last response. Many clients read an error response only
    /// after they have sent their whole body, so this is at least the body timeout.
    linger: Duration,
}

impl Timeouts {
    pub(super) fn new(options: &Options) -> Self {
        let ms = |ms: u32| Duration::from_millis(ms.into());
        Self {
            head: ms(options.head_timeout_ms),
            idle: ms(options.idle_timeout_ms),
            stall: ms(options.stall_timeout_ms),
            linger: ms(options.body_timeout_ms).max(LINGER_TIMEOUT),
        }
    }

    /// The timeouts for a trusted proxy, whose connections may stay idle for longer. If the gateway closed an
    /// idle connection first, the close could race with the proxy's next request, which would then fail.
    pub(super) fn for_proxy(options: &Options) -> Self {
        let timeouts = Self::new(options);
        let idle = Duration::from_millis(options.proxy_idle_timeout_ms.into());
        Self {
            idle: timeouts.idle.max(idle),
            ..timeouts
        }
    }
}

type Deadline = Option<Pin<Box<Sleep>>>;

/// A stream with timeouts.
#[derive(Debug)]
pub(super) struct TimedStream<S> {
    stream: S,
    phase: Arc<ConnectionPhase>,
    timeouts: Timeouts,
    reading: Deadline,
    writing: Deadline,
    /// Set after the last response. Whatever the client still sends is discarded until this deadline.
    lingering: Deadline,
    /// The end of lingering. Each byte that arrives postpones `lingering`, but not beyond this
    /// time.
    linger_end: Option<Instant>,
    /// The connection's permit. It is held until the connection closes, even if it has become a
    /// WebSocket.
    permit: Arc<Permit>,
    /// Whether the connection may be evicted: it is new or its last response is written, and no request has
    /// begun.
    is_idle: bool,
}

impl<S> TimedStream<S> {
    pub(super) fn new(
        stream: S,
        phase: Arc<ConnectionPhase>,
        timeouts: Timeouts,
        permit: Arc<Permit>,
    ) -> Self {
        Self {
            stream,
            phase,
            timeouts,
            reading: None,
            writing: None,
            lingering: None,
            linger_end: None,
            permit,
            is_idle: true,
        }
    }

    fn set_idle(&mut self, is_idle: bool) {
        if std::mem::replace(&mut self.is_idle, is_idle) != is_idle {
            self.permit.set_idle(is_idle);
        }
    }

    /// Called when no bytes are available. Returns whether the deadline of the phase has passed.
    fn is_overdue(&mut self, context: &mut Context<'_>) -> bool {
        let mut phase = self.phase.lock();
        let state = phase.state;
        let until = match state {
            Phase::Head => phase.since + self.timeouts.head,
            Phase::Idle => phase.since + self.timeouts.idle,
            Phase::InProgress => {
                phase.reader = Some(context.waker().clone());
                return false;
            }
            Phase::Upgraded => {
                // Free the timer for good: ten thousand idle sockets would otherwise waste memory on it.
                self.reading = None;
                return false;
            }
        };
        drop(phase);
        let overdue = has_passed(&mut self.reading, until, context);
        if overdue && state == Phase::Head {
            METRICS.rejected(Rejection::SlowHead);
        }
        overdue
    }

    /// Fails a write if the client has read nothing for the stall timeout. The timeout starts when
    /// a write blocks, and is cancelled when a write completes.
    fn check_stall<T>(
        &mut self,
        written: Poll<io::Result<T>>,
        context: &mut Context<'_>,
    ) -> Poll<io::Result<T>> {
        if written.is_ready() || self.phase.lock().state == Phase::Upgraded {
            self.writing = None;
            return written;
        }
        let until = match &self.writing {
            Some(deadline) => deadline.deadline(),
            None => Instant::now() + self.timeouts.stall,
        };
        if has_passed(&mut self.writing, until, context) {
            METRICS.rejected(Rejection::Stalled);
            return Poll::Ready(Err(io::ErrorKind::TimedOut.into()));
        }
        Poll::Pending
    }
}

/// Whether `until` has passed. If not, schedules a wake-up of the task for that time.
fn has_passed(deadline: &mut Deadline, until: Instant, context: &mut Context<'_>) -> bool {
    let sleep = deadline.get_or_insert_with(|| Box::pin(sleep_until(until)));
    if sleep.deadline() != until {
        sleep.as_mut().reset(until);
    }
    sleep.as_mut().poll(context).is_ready()
}

impl<S: AsyncRead + Unpin> AsyncRead for TimedStream<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buffer.filled().len();
        let read = Pin::new(&mut self.stream).poll_read(context, buffer);
        if buffer.filled().len() > before {
            self.set_idle(false);
            let mut phase = self.phase.lock();
            if phase.state == Phase::Idle {
                phase.enter(Phase::Head);
            }
        }
        if read.is_pending() && self.is_overdue(context) {
            return Poll::Ready(Err(io::ErrorKind::TimedOut.into()));
        }
        read
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncWrite for TimedStream<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(context, bytes);
        self.check_stall(written, context)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(context, slices);
        self.check_stall(written, context)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let flushed = Pin::new(&mut self.stream).poll_flush(context);
        let state = self.phase.lock().state;
        // hyper also flushes while it waits for the first request.
        if state != Phase::Head {
            self.set_idle(flushed.is_ready() && state == Phase::Idle);
        }
        self.check_stall(flushed, context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        if self.lingering.is_none() {
            let shut = Pin::new(&mut self.stream).poll_shutdown(context);
            ready!(self.check_stall(shut, context))?;
        }
        self.poll_linger(context).map(Ok)
    }
}

impl<S: AsyncRead + Unpin> TimedStream<S> {
    /// Reads and discards what the client still sends (RFC 9112, section 9.6). Closing with unread
    /// bytes would reset the connection, and the client might lose the response.
    fn poll_linger(&mut self, context: &mut Context<'_>) -> Poll<()> {
        let now = Instant::now();
        let latest = now + self.timeouts.linger;
        let end = *self.linger_end.get_or_insert(latest);
        if now >= end {
            return Poll::Ready(());
        }
        let after_pause = end.min(now + LINGER_TIMEOUT);
        let mut until = match &self.lingering {
            Some(deadline) => deadline.deadline(),
            None => after_pause,
        };
        let mut bytes = [0; 4096];
        loop {
            let mut discarded = ReadBuf::new(&mut bytes);
            match Pin::new(&mut self.stream).poll_read(context, &mut discarded) {
                Poll::Ready(Ok(())) if !discarded.filled().is_empty() => until = after_pause,
                Poll::Ready(_) => return Poll::Ready(()),
                Poll::Pending => break,
            }
        }
        match has_passed(&mut self.lingering, until, context) {
            true => Poll::Ready(()),
            false => Poll::Pending,
        }
    }
}
