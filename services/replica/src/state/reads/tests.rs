//! Reads that would never end, on a real state.

use std::sync::mpsc;

use machine::Machine;

use super::*;

struct Environment {
    _directory: tempfile::TempDir,
    reads: Reads,
}

impl Environment {
    /// With one connection for each kind of read.
    fn new() -> Self {
        let directory = tempfile::tempdir().expect("directory");
        let machine = Machine::open(directory.path().join("state.db")).expect("opens");
        let reader = || vec![machine.reader().expect("opens")];
        Self {
            reads: Reads::new(reader(), reader(), Signals::new(Slot::GENESIS)),
            _directory: directory,
        }
    }

    async fn assert_read_succeeds(&self) {
        let read = self.reads.read_without_deadline(0, Reader::applied);
        let read = timeout(Duration::from_secs(30), read).await;
        let applied = read.expect("a connection is free").expect("read");
        assert_eq!(applied, Slot::GENESIS);
    }
}

/// Reads until it is interrupted.
fn endless(reader: &mut Reader) -> Result<(), machine::Error> {
    loop {
        reader.state_hash()?;
    }
}

#[tokio::test]
async fn frees_the_connection_of_an_abandoned_read() {
    let environment = Environment::new();
    let (begun, mut begins) = tokio::sync::mpsc::channel(1);
    let read = environment.reads.read(0, move |reader| {
        begun.try_send(()).expect("awaited");
        endless(reader)
    });
    // The read is abandoned as soon as it has begun.
    tokio::select! {
        _ = read => panic!("an endless read has ended"),
        begun = begins.recv() => begun.expect("the read has begun"),
    }
    environment.assert_read_succeeds().await;
}

#[tokio::test]
async fn ends_a_read_at_its_deadline() {
    let environment = Environment::new();
    let limit = Duration::from_millis(50);
    let read = within(limit, environment.reads.lookups.read(0, endless)).await;
    let error = read.expect_err("an endless read");
    assert!(matches!(error, RpcError::ReadTimeout(_)), "{error}");
    let status = tonic::Status::from(error);
    assert_eq!(status.code(), tonic::Code::DeadlineExceeded);
    environment.assert_read_succeeds().await;
}

#[tokio::test]
async fn reads_while_all_search_connections_are_busy() {
    let environment = Environment::new();
    let (begun, begins) = mpsc::channel();
    let reads = environment.reads.clone();
    let search = tokio::spawn(async move {
        let search = reads.search(0, move |reader| {
            begun.send(()).expect("awaited");
            endless(reader)
        });
        search.await
    });
    let has_begun = tokio::task::spawn_blocking(move || begins.recv());
    has_begun.await.expect("no panic").expect("begins");
    environment.assert_read_succeeds().await;
    search.abort();
    // This also shows that the search has ended.
    environment.reads.close().await;
}
