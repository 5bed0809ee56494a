//! A run: clients sign up and chat, and in the end every room is read from every gateway.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use checker::{Clock, Recorder};
use futures_util::StreamExt as _;
use futures_util::stream;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::Instant;
use uuid::Uuid;
use wire::Account;

use crate::client::{Client, ClientResult, Shared};
use crate::figures::{Counter, Live};
use crate::limits::{SETUP_CONCURRENCY, SETUP_TIMEOUT};
use crate::options::Options;
use crate::reader::Reader;
use crate::setup;
use crate::uploads::{SentFile, Uploader};

/// A running load. [`Workload::stop`] ends it.
#[derive(Debug)]
pub struct Workload {
    shared: Shared,
    reader: Account,
    stop: watch::Sender<Option<Instant>>,
    clients: JoinSet<Result<ClientResult>>,
    uploaders: JoinSet<Result<(Uploader, Vec<SentFile>)>>,
    /// The results of the clients that have ended.
    ended: Vec<ClientResult>,
}

/// The result of a run.
#[derive(Clone, Debug)]
pub struct Summary {
    pub live: Live,
    /// Messages and other requests without an answer.
    pub unknown: usize,
    /// The highest slot that any client has seen.
    pub slot: u64,
    /// Files that the gateways return as they were sent.
    pub files: usize,
}

/// What became of the acknowledged files in a restored cluster.
#[derive(Clone, Debug, Default)]
pub struct RestoredFiles {
    /// Files that the gateway returns as they were sent.
    pub intact: usize,
    /// When each file after the restored slot was acknowledged.
    pub lost_us: Vec<u64>,
}

impl Workload {
    /// Creates accounts and rooms, and starts the load.
    ///
    /// # Errors
    ///
    /// If the options are invalid, the folder cannot be written, or the cluster commits nothing for
    /// a minute.
    pub async fn start(options: Options, clock: Clock) -> Result<Self> {
        options.validate()?;
        let (stop, stopped) = watch::channel(None);
        let gateways = options.gateways.clone();
        // Names must be unique, because several runs may use the same cluster.
        let run = Uuid::new_v4().simple().to_string().split_off(26);
        let reader = Account::sign_up(&gateways, &format!("reader-{run}"), SETUP_TIMEOUT).await?;
        let mut rooms = Vec::new();
        for number in 0..options.rooms {
            let name = format!("room-{run}-{number}");
            rooms.push(setup::create_room(&gateways, &reader, &name).await?);
        }
        let shared = Shared {
            options: Arc::new(options),
            rooms: Arc::new(rooms),
            counter: Arc::new(Counter::default()),
            http: reqwest::Client::new(),
            clock,
            stop: stopped,
        };
        let numbers = stream::iter(0..shared.options.clients);
        let mut preparing = numbers
            .map(|number| prepare_client(shared.clone(), number, run.clone()))
            .buffer_unordered(SETUP_CONCURRENCY);
        let mut ready = Vec::new();
        while let Some(client) = preparing.next().await {
            ready.push(client?);
        }
        drop(preparing);
        let mut clients = JoinSet::new();
        for (number, account, recorder, home_rooms) in ready {
            clients.spawn(Client::new(shared.clone(), number, account, recorder, home_rooms).run());
        }
        let mut uploaders = JoinSet::new();
        for number in 0..shared.options.uploaders {
            let gateways = shared.options.gateways.clone();
            let name = format!("u{number}-{run}");
            let account = Account::sign_up(&gateways, &name, SETUP_TIMEOUT).await?;
            let room = setup::create_room(&gateways, &account, &format!("files-{name}")).await?;
            let seed = shared.options.seed + number as u64;
            let uploader = Uploader::new(account, gateways, room, seed, shared.stop.clone());
            uploaders.spawn(uploader.run(shared.options.upload_every, clock));
        }
        Ok(Self {
            shared,
            reader,
            stop,
            clients,
            uploaders,
            ended: Vec::new(),
        })
    }

    /// The current figures.
    #[must_use]
    pub fn live(&self) -> Live {
        self.shared.counter.live(self.shared.clock.now_us())
    }

    /// As [`Workload::live`], for use by another task.
    pub fn watch(&self) -> impl Fn() -> Live + Send + 'static {
        let (counter, clock) = (Arc::clone(&self.shared.counter), self.shared.clock);
        move || counter.live(clock.now_us())
    }

    /// The ids of the rooms.
    #[must_use]
    pub fn rooms(&self) -> &[u64] {
        &self.shared.rooms
    }

    /// Ends the load. Clients send no new messages, and wait at most `within` for outstanding
    /// answers.
    ///
    /// # Errors
    ///
    /// If a history cannot be written.
    pub async fn drain(&mut self, within: Duration) -> Result<()> {
        self.stop.send_replace(Some(Instant::now() + within));
        while let Some(result) = self.clients.join_next().await {
            self.ended.push(result.context("the task of a client")??);
        }
        Ok(())
    }

    /// Ends the load as [`Workload::drain`] does, unless that was done. Then every room is read
    /// completely from every gateway, which may take `read`. The cluster should be healthy by then.
    ///
    /// # Errors
    ///
    /// If a history cannot be written, or a room cannot be read.
    pub async fn stop(mut self, drain: Duration, read: Duration) -> Result<Summary> {
        self.drain(drain).await?;
        let (mut unknown, mut slot) = (0, 0);
        for result in &self.ended {
            unknown += result.unknown;
            slot = slot.max(result.min_slot);
        }
        let live = self.live();
        self.read_rooms(slot, read).await?;
        let mut files = 0;
        while let Some(result) = self.uploaders.join_next().await {
            let (uploader, sent) = result.context("the task of an uploader")??;
            uploader.compare(&sent, read).await?;
            files += sent.len();
        }
        Ok(Summary {
            live,
            unknown,
            slot,
            files,
        })
    }

    /// After [`Workload::drain`], reads all rooms and files from a cluster that was restored up to
    /// `slot`. The reader's history goes into `folder`.
    ///
    /// # Errors
    ///
    /// If a room cannot be read, or a file up to `slot` is missing or has changed.
    pub async fn read_restored(
        mut self,
        gateway: &str,
        slot: u64,
        folder: &Path,
        within: Duration,
    ) -> Result<RestoredFiles> {
        let gateways = vec![gateway.to_owned()];
        self.shared.options = Arc::new(Options::new(folder.to_owned(), gateways.clone()));
        self.read_rooms(slot, within).await?;
        let mut files = RestoredFiles::default();
        while let Some(result) = self.uploaders.join_next().await {
            let (mut uploader, sent) = result.context("the task of an uploader")??;
            let (kept, lost) =
                sent.split_at(sent.partition_point(|file| file.message.slot.0 <= slot));
            uploader.gateways = Arc::new(gateways.clone());
            uploader.compare(kept, within).await?;
            files.intact += kept.len();
            files.lost_us.extend(lost.iter().map(|file| file.acked_us));
        }
        Ok(files)
    }

    async fn read_rooms(&self, min_slot: u64, within: Duration) -> Result<()> {
        let mut readers = JoinSet::new();
        for (index, gateway) in self.shared.options.gateways.iter().enumerate() {
            let reader = Reader {
                account: self.reader.clone(),
                http: self.shared.http.clone(),
                gateway: gateway.clone(),
                rooms: Arc::clone(&self.shared.rooms),
                min_slot,
                deadline: Instant::now() + within,
            };
            let folder = self.shared.options.folder.clone();
            let clock = self.shared.clock;
            readers.spawn(async move {
                let name = format!("reader-{}", index + 1);
                reader.run(&folder, &name, clock).await
            });
        }
        while let Some(done) = readers.join_next().await {
            done.context("the task of a reader")??;
        }
        Ok(())
    }

    /// Checks that no client has stopped before the end of the load.
    ///
    /// # Errors
    ///
    /// Why a client has stopped: its history cannot be written, or a gateway has violated the
    /// protocol.
    pub fn check(&mut self) -> Result<()> {
        match self.clients.try_join_next() {
            Some(Ok(Err(error))) => Err(error),
            Some(ended) => bail!("a client stopped early: {ended:?}"),
            None => Ok(()),
        }
    }
}

/// Creates an account that has joined its rooms, and its history.
async fn prepare_client(
    shared: Shared,
    number: usize,
    run: String,
) -> Result<(usize, Account, Recorder, Vec<u64>)> {
    let options = &shared.options;
    // Different clients begin at different gateways, which spreads the load.
    let mut gateways = options.gateways.clone();
    gateways.rotate_left(number % options.gateways.len());
    let account = Account::sign_up(&gateways, &format!("w{number}-{run}"), SETUP_TIMEOUT).await?;
    let home_rooms: Vec<u64> = (0..options.rooms_per_client)
        .map(|nth| shared.rooms[(number + nth) % shared.rooms.len()])
        .collect();
    for room in &home_rooms {
        setup::join(&gateways, &account, *room).await?;
    }
    let name = format!("w{number}");
    let recorder = Recorder::create(&options.folder, &name, account.user, shared.clock)?;
    Ok((number, account, recorder, home_rooms))
}
