//! Receives the content of a file and stores it, chunk by chunk.
//!
//! Must hold: the log names a chunk only after a majority of the voters has it on disk. What has
//! arrived before a connection breaks is kept, and any gateway can continue from there.

use std::collections::VecDeque;

use axum::body::{Body, BodyDataStream};
use bytes::{Bytes, BytesMut};
use futures_util::StreamExt as _;
use futures_util::stream::FuturesOrdered;
use proto::v1::{AppendFile, FileChunk, command};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};

use super::{media_type, no_such_file};
use crate::files::Files;
use crate::limits::{
    FILE_CHUNK_BYTES, FILE_RETRY_DELAY, FILE_STORE_TIMEOUT, UPLOAD_STALL_TIMEOUT,
    UPLOAD_WAIT_TIMEOUT, UPLOAD_WINDOW,
};
use frames::ErrorCode;
use frames::ids::{FileId, UserId};
use gateway_core::errors::Error;
use gateway_core::replicas::with_retries;

/// Where the content belongs.
#[derive(Clone, Copy, Debug)]
pub struct Position {
    pub user: UserId,
    pub file: FileId,
    /// The bytes that the file has so far.
    pub offset: u64,
    /// Its final size.
    pub size: u64,
}

/// Receives the body until it ends or breaks, and returns how much the file has then. Runs to its end
/// even if the client disconnects.
pub async fn receive(files: Files, position: Position, body: Body) -> Result<u64, Error> {
    let upload = Upload {
        files: files.clone(),
        received: position.offset,
        position,
        body: body.into_data_stream(),
        buffer: BytesMut::new(),
        has_ended: false,
        waiting: VecDeque::new(),
        chunks: FuturesOrdered::new(),
        media_type: "",
    };
    // hyper drops the handler of a request with its connection.
    let task = files.replicas.channels.background().spawn(upload.run());
    task.await
        .unwrap_or_else(|_| Err(Error::internal("the upload failed")))
}

struct Upload {
    files: Files,
    position: Position,
    body: BodyDataStream,
    /// Content that is not a chunk yet.
    buffer: BytesMut,
    /// The content up to here is in `buffer` or in chunks.
    received: u64,
    has_ended: bool,
    /// Read ahead, so that the disks get the next chunk as soon as they have finished one.
    waiting: VecDeque<Bytes>,
    /// On their way to the replicas, in order.
    chunks: FuturesOrdered<JoinHandle<Result<FileChunk, Error>>>,
    /// Known with the first chunk.
    media_type: &'static str,
}

impl Upload {
    /// Stores and appends side by side. With distant replicas, each takes a round trip per chunk.
    async fn run(self) -> Result<u64, Error> {
        let (files, position) = (self.files.clone(), self.position);
        let _receiving = files.begin_upload(position.user).await?;
        let (sender, receiver) = mpsc::channel(UPLOAD_WINDOW);
        let (stored, offset) = tokio::join!(
            self.store_all(sender),
            append_all(&files, position, receiver)
        );
        offset.and_then(|offset| stored.map(|()| offset))
    }

    async fn store_all(mut self, appends: mpsc::Sender<Stored>) -> Result<(), Error> {
        loop {
            self.fill_window().await;
            let may_read = !self.has_ended && self.waiting.is_empty();
            if !may_read && self.chunks.is_empty() {
                return Ok(());
            }
            tokio::select! {
                Some(stored) = self.chunks.next() => {
                    let stored = stored.unwrap_or_else(|_| Err(Error::internal("the upload failed")));
                    let stored = (stored?, self.media_type);
                    self.fill_window().await;
                    // If this fails, the next turn ends the loop.
                    let _ = appends.send(stored).await;
                }
                piece = timeout(UPLOAD_STALL_TIMEOUT, self.body.next()), if may_read => {
                    match piece {
                        Ok(Some(Ok(piece))) => self.take(piece)?,
                        // The client is gone or has finished.
                        Ok(Some(Err(_)) | None) | Err(_) => self.finish(),
                    }
                }
                // An append has failed, and has the error.
                () = appends.closed() => return Ok(()),
            }
        }
    }

    fn take(&mut self, mut piece: Bytes) -> Result<(), Error> {
        if self.received + piece.len() as u64 > self.position.size {
            let message = "the content exceeds the declared file size";
            return Err(Error::new(ErrorCode::TooLarge, message));
        }
        while !piece.is_empty() {
            if self.buffer.is_empty() {
                // To grow would copy the chunk several times.
                let rest = usize::try_from(self.position.size - self.received);
                let rest = rest.unwrap_or(usize::MAX);
                self.buffer.reserve(rest.min(FILE_CHUNK_BYTES));
            }
            let count = piece.len().min(FILE_CHUNK_BYTES - self.buffer.len());
            self.buffer.extend_from_slice(&piece.split_to(count));
            self.received += count as u64;
            if self.buffer.len() == FILE_CHUNK_BYTES {
                let chunk = std::mem::take(&mut self.buffer).freeze();
                self.waiting.push_back(chunk);
            }
        }
        Ok(())
    }

    fn finish(&mut self) {
        self.has_ended = true;
        let rest = std::mem::take(&mut self.buffer).freeze();
        if !rest.is_empty() {
            self.waiting.push_back(rest);
        }
    }

    async fn fill_window(&mut self) {
        while self.chunks.len() < UPLOAD_WINDOW
            && let Some(data) = self.waiting.pop_front()
        {
            self.store(data).await;
        }
    }

    async fn store(&mut self, data: Bytes) {
        if self.media_type.is_empty() && self.position.offset == 0 {
            self.media_type = media_type::of(&data);
        }
        let files = self.files.clone();
        let file = self.position.file;
        let user = self.position.user;
        let permit = files.upload_chunks.acquire(user).await;
        self.chunks.push_back(tokio::spawn(async move {
            let stored = files.store(file, data).await;
            drop(permit);
            stored
        }));
    }
}

/// A chunk that a majority has, and the file's media type if this request has determined it.
type Stored = (FileChunk, &'static str);

/// Adds the chunks to the file in the log, as many at once as are waiting. Returns the file's new length.
/// A retry needs no old `cid`: the state machine recognises the chunks.
async fn append_all(
    files: &Files,
    position: Position,
    mut stored: mpsc::Receiver<Stored>,
) -> Result<u64, Error> {
    let (mut offset, mut batch) = (position.offset, Vec::new());
    while stored.recv_many(&mut batch, UPLOAD_WINDOW).await > 0 {
        let append = AppendFile {
            file: position.file.0,
            offset,
            media_type: batch[0].1.to_owned(),
            chunks: batch.drain(..).map(|(chunk, _)| chunk).collect(),
        };
        let bytes: u64 = append
            .chunks
            .iter()
            .map(|chunk| u64::from(chunk.size))
            .sum();
        offset += bytes;
        // Chunks are exempt from the write limit, but an upload in tiny parts must not flood the log.
        if bytes < FILE_CHUNK_BYTES as u64 && offset < position.size {
            let (writes, until) = (
                &files.replicas.router.writes,
                Instant::now() + UPLOAD_WAIT_TIMEOUT,
            );
            writes.admit_by(position.user, until).await?;
        }
        let until = Instant::now() + FILE_STORE_TIMEOUT;
        let body = || command::Body::AppendFile(append.clone());
        let attempt = || files.replicas.submit_once(position.user, body());
        match with_retries(until, FILE_RETRY_DELAY, attempt).await {
            Err(error) if error.code == ErrorCode::NotFound => return Err(no_such_file()),
            result => result?,
        };
    }
    Ok(offset)
}
