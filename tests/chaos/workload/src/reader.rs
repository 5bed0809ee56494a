//! Reads every room completely from one gateway, after the load has ended.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use checker::{Clock, Event, Range, Recorder};
use tokio::time::{Instant, sleep};
use wire::Account;

use crate::history::{self, Page};
use crate::limits::PAGE;

#[derive(Clone, Debug)]
pub(crate) struct Reader {
    pub(crate) account: Account,
    pub(crate) http: reqwest::Client,
    pub(crate) gateway: String,
    pub(crate) rooms: Arc<Vec<u64>>,
    /// The highest slot that any client has seen. The answers must not be older.
    pub(crate) min_slot: u64,
    pub(crate) deadline: Instant,
}

impl Reader {
    /// Reads all rooms and records the pages.
    ///
    /// # Errors
    ///
    /// If a room cannot be read completely in time, or the history cannot be written.
    pub(crate) async fn run(self, folder: &Path, name: &str, clock: Clock) -> Result<()> {
        let mut recorder = Recorder::create(folder, name, self.account.user, clock)?;
        let mut request = 0;
        for &room in self.rooms.iter() {
            self.read(room, &mut recorder, &mut request)
                .await
                .with_context(|| format!("read room {room} from {}", self.gateway))?;
        }
        recorder.flush()
    }

    async fn read(&self, room: u64, recorder: &mut Recorder, request: &mut u64) -> Result<()> {
        let (mut last, mut min_slot) = (0, self.min_slot);
        loop {
            *request += 1;
            let range = Range::After(last);
            recorder.record(Event::PageRequested {
                request: *request,
                gateway: self.gateway.clone(),
                room,
                range,
                limit: PAGE,
            })?;
            let page = history::page(
                &self.http,
                &self.account,
                &self.gateway,
                room,
                (range, PAGE),
                min_slot,
            );
            let Page { rows, head, slot } = match page.await {
                Ok(page) => page,
                Err(error) if Instant::now() < self.deadline => {
                    drop(error);
                    sleep(Duration::from_millis(100)).await;
                    continue;
                }
                Err(error) => return Err(error),
            };
            min_slot = min_slot.max(slot);
            let end = rows.last().map(|row| row.seq);
            recorder.record(Event::Page {
                request: *request,
                head,
                rows,
            })?;
            match end {
                Some(end) if end > last => last = end,
                // The page is recorded, so the checker describes what is wrong with it.
                Some(end) => bail!("a page after {last} ends at {end}"),
                None => {}
            }
            if last >= head || end.is_none() {
                recorder.record(Event::FullRead {
                    gateway: self.gateway.clone(),
                    room,
                    head,
                })?;
                return Ok(());
            }
        }
    }
}
