//! Pages of history that a client requests.

use anyhow::Result;
use checker::{Event, Range};
use rand::Rng as _;

use super::Client;
use crate::history::{self, Page};
use crate::limits::{PAGE, PENDING_PAGES_MAX};

impl Client {
    /// Queues a page at a random position of one of the client's rooms.
    pub(super) fn queue_random_page(&mut self) {
        let room = self.home_rooms[self.random.random_range(0..self.home_rooms.len())];
        let seq = self
            .random
            .random_range(0..=self.last.get(&room).copied().unwrap_or(0));
        let range = if self.random.random() {
            Range::After(seq)
        } else {
            Range::Before(seq + 1)
        };
        self.queue_page(room, range);
    }

    pub(super) fn queue_page(&mut self, room: u64, range: Range) {
        if self.pending_pages.len() < PENDING_PAGES_MAX {
            self.pending_pages.push_back((room, range));
        }
    }

    pub(super) fn request_next_page(&mut self) -> Result<()> {
        if self.page_task.is_some() {
            return Ok(());
        }
        let Some((room, range)) = self.pending_pages.pop_front() else {
            return Ok(());
        };
        let limit = self.random.random_range(1..=PAGE);
        let gateway = self.shared.options.gateways[self.gateway].clone();
        self.page_requests += 1;
        self.recorder.record(Event::PageRequested {
            request: self.page_requests,
            gateway: gateway.clone(),
            room,
            range,
            limit,
        })?;
        let (http, account) = (self.shared.http.clone(), self.account.clone());
        let min_slot = self.min_slot;
        let page = tokio::spawn(async move {
            history::page(&http, &account, &gateway, room, (range, limit), min_slot).await
        });
        self.page_task = Some((self.page_requests, page));
        Ok(())
    }

    /// A failed request leaves no trace in the history but a request without an answer.
    pub(super) fn on_page(&mut self, request: u64, page: Result<Page>) -> Result<()> {
        let Ok(Page { rows, head, slot }) = page else {
            return Ok(());
        };
        self.min_slot = self.min_slot.max(slot);
        for row in &rows {
            self.min_slot = self.min_slot.max(row.slot);
        }
        self.recorder.record(Event::Page {
            request,
            head,
            rows,
        })?;
        Ok(())
    }
}
