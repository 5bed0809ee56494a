//! The bare log: the least that a replicated log in several processes has to do. It shows how fast a system
//! of this design could be on the machine of a run.
//!
//! A node has one thread. It reads lines from TCP, writes them to a file, syncs it, and answers each with an
//! empty line. The first node also sends them to the others, and waits for a majority. There is no
//! election, no checksum and no state.

use std::fs::File;
use std::os::unix::fs::FileExt as _;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result};
use futures_util::stream::FuturesUnordered;
use futures_util::{StreamExt as _, TryStreamExt as _, future};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep};

use crate::limits::{OUTSTANDING_MAX, POLL_INTERVAL, START_TIMEOUT};

/// The file is written in a circle, because a sync costs more when the file has grown.
const FILE_BYTES: usize = 4 * 1024 * 1024;
/// Each node pings each other one with an empty line, as often as the replicas of Chatterbox do.
const HEARTBEAT: Duration = Duration::from_millis(100);

/// A line, and where its answer goes.
type Request = (Vec<u8>, mpsc::Sender<()>);

/// A connection to a node.
#[derive(Clone, Debug)]
pub struct Connection(mpsc::Sender<(Vec<u8>, oneshot::Sender<()>)>);

impl Connection {
    /// Waits until the node listens.
    pub async fn open(port: u16) -> Result<Self> {
        let began = Instant::now();
        let socket = loop {
            match TcpStream::connect(("127.0.0.1", port)).await {
                Err(_) if began.elapsed() < START_TIMEOUT => sleep(POLL_INTERVAL).await,
                connected => break connected?,
            }
        };
        socket.set_nodelay(true)?;
        let (reader, mut writer) = socket.into_split();
        let (requests, mut outgoing) = mpsc::channel(OUTSTANDING_MAX);
        let (sent, mut unanswered) = mpsc::channel::<oneshot::Sender<()>>(OUTSTANDING_MAX);
        let connection = Self(requests);
        tokio::spawn(async move {
            let mut batch = Vec::new();
            while outgoing.recv_many(&mut batch, usize::MAX).await > 0 {
                let mut bytes = Vec::new();
                for (line, answer) in batch.drain(..) {
                    bytes.extend_from_slice(&line);
                    bytes.push(b'\n');
                    sent.try_send(answer)?;
                }
                writer.write_all(&bytes).await?;
            }
            anyhow::Ok(())
        });
        tokio::spawn(async move {
            let mut answers = BufReader::new(reader).split(b'\n');
            while answers.next_segment().await?.is_some() {
                // A leader does not wait for the slower nodes.
                let _ = unanswered.try_recv()?.send(());
            }
            anyhow::Ok(())
        });
        Ok(connection)
    }

    /// The result completes when the line is durable, and fails if the connection ends or is too far behind.
    pub fn append(&self, line: Vec<u8>) -> oneshot::Receiver<()> {
        let (answer, answered) = oneshot::channel();
        let _ = self.0.try_send((line, answer));
        answered
    }
}

/// Runs the node with this index among `ports`, until it is killed.
pub async fn run(path: &Path, index: usize, ports: &[u16]) -> Result<()> {
    let own = *ports.get(index).context("the node has no port")?;
    let listener = TcpListener::bind(("127.0.0.1", own)).await?;
    let (requests, incoming) = mpsc::channel(OUTSTANDING_MAX);
    tokio::spawn(async move {
        while let Ok((socket, _)) = listener.accept().await {
            tokio::spawn(serve(socket, requests.clone()));
        }
    });
    let others = ports.iter().copied().filter(|port| *port != own);
    let peers = future::try_join_all(others.map(Connection::open)).await?;
    let followers = if index == 0 {
        peers.clone()
    } else {
        Vec::new()
    };
    tokio::spawn(async move {
        loop {
            sleep(HEARTBEAT).await;
            future::join_all(peers.iter().map(|peer| peer.append(Vec::new()))).await;
        }
    });
    write_log(&File::create(path)?, incoming, &followers).await
}

async fn serve(socket: TcpStream, requests: mpsc::Sender<Request>) -> Result<()> {
    socket.set_nodelay(true)?;
    let (reader, mut writer) = socket.into_split();
    let mut lines = BufReader::with_capacity(64 * 1024, reader).split(b'\n');
    let (answer, mut answers) = mpsc::channel(OUTSTANDING_MAX);
    loop {
        let mut batch = Vec::new();
        tokio::select! {
            line = lines.next_segment() => match line? {
                Some(line) => requests.try_send((line, answer.clone()))?,
                None => return Ok(()),
            },
            count = answers.recv_many(&mut batch, usize::MAX) => {
                writer.write_all(&vec![b'\n'; count]).await?;
            }
        }
    }
}

async fn write_log(
    file: &File,
    mut incoming: mpsc::Receiver<Request>,
    followers: &[Connection],
) -> Result<()> {
    // Page by page: the kernel may cache one large write in large units, and sync those as a whole.
    for offset in (0..FILE_BYTES).step_by(4096) {
        file.write_all_at(&[0; 4096], offset as u64)?;
    }
    file.sync_all()?;
    let (mut batch, mut offset) = (Vec::new(), 0);
    while incoming.recv_many(&mut batch, usize::MAX).await > 0 {
        let (lines, answers): (Vec<_>, Vec<_>) = batch.drain(..).unzip();
        let bytes = lines.concat();
        if !bytes.is_empty() {
            let send = |follower: &Connection| follower.append(bytes.clone());
            let copies: FuturesUnordered<_> = followers.iter().map(send).collect();
            // Lets the copies leave before this thread waits for its disk.
            tokio::task::yield_now().await;
            file.write_all_at(&bytes, offset as u64)?;
            file.sync_data()?;
            offset = (offset + bytes.len()) % FILE_BYTES;
            let majority = copies.take(followers.len().div_ceil(2));
            majority.try_collect::<()>().await?;
        }
        for answer in answers {
            // The measurement may have ended before the answer.
            let _ = answer.try_send(());
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn answers_when_a_majority_has_the_line() {
        let folder = tempfile::tempdir().unwrap();
        let ports = [(); 3].map(|()| scenarios::ports::free());
        let paths = ["a", "b", "c"].map(|name| folder.path().join(name));
        for (index, path) in paths.clone().into_iter().enumerate() {
            tokio::spawn(async move { run(&path, index, &ports).await });
        }
        let leader = Connection::open(ports[0]).await.unwrap();
        for line in ["first ", "second"] {
            leader.append(line.into()).await.unwrap();
        }
        let files = paths.iter().filter_map(|path| std::fs::read(path).ok());
        assert!(
            files
                .filter(|file| file.starts_with(b"first second"))
                .count()
                >= 2
        );
    }
}
