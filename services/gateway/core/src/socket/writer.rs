//! Writes the queue of a connection to its socket, several frames per system call.

use std::sync::Arc;

use axum::extract::ws::{CloseFrame, Message, WebSocket};
use bytes::Bytes;
use futures_util::SinkExt as _;
use futures_util::stream::SplitSink;
use tokio::time::timeout;

use crate::limits::{CLOSE_TIMEOUT, FLUSH_TIMEOUT, OUTBOX_BYTES_MAX};

use super::CloseReason;
use super::connection::Connection;
use super::outbox::Next;

/// Runs until the close frame was sent or the client is gone.
pub(super) async fn run(mut sink: SplitSink<WebSocket, Message>, connection: Arc<Connection>) {
    loop {
        match connection.outbox.next().await {
            Next::Frames(frames) => {
                let bytes: usize = frames.iter().map(|text| text.len()).sum();
                let parts = u32::try_from(bytes / OUTBOX_BYTES_MAX + 1).unwrap_or(u32::MAX);
                let sending = async {
                    for text in frames {
                        sink.feed(Message::Text(text)).await?;
                    }
                    sink.flush().await
                };
                match timeout(FLUSH_TIMEOUT * parts, sending).await {
                    Ok(Ok(())) => {}
                    Ok(Err(_)) | Err(_) => return,
                }
            }
            Next::Ping => {
                let ping = sink.send(Message::Ping(Bytes::new()));
                if !matches!(timeout(FLUSH_TIMEOUT, ping).await, Ok(Ok(()))) {
                    return;
                }
            }
            Next::Close(close) => {
                let _ = timeout(CLOSE_TIMEOUT, sink.send(close_message(close))).await;
                return;
            }
        }
    }
}

pub(super) fn close_message(close: CloseReason) -> Message {
    Message::Close(Some(CloseFrame {
        code: close.code(),
        reason: close.reason().into(),
    }))
}
