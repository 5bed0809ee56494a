//! Tracks messages on their way to the receivers: when each was sent, how many receivers are
//! missing, and the latency until the last one.
//!
//! A message carries its number (`n=…`) at the start of its text. Receivers find the number without
//! parsing the frame, which keeps the generator cheap.

use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use anyhow::Result;
use tokio::sync::Notify;

use crate::record::{Latencies, latencies};

/// Messages in flight; a power of two far above what any series needs.
const SLOTS: usize = 1 << 16;

#[derive(Debug, Default)]
struct Slot {
    sent_us: AtomicU64,
    left: AtomicU32,
    arrived: Notify,
}

#[derive(Debug)]
pub struct Board {
    began: Instant,
    slots: Vec<Slot>,
    next: AtomicU64,
    last: Mutex<Latencies>,
}

impl Board {
    pub fn new() -> Result<Self> {
        Ok(Self {
            began: Instant::now(),
            slots: (0..SLOTS).map(|_| Slot::default()).collect(),
            next: AtomicU64::new(0),
            last: Mutex::new(latencies()?),
        })
    }

    /// Registers a message for this number of receivers and returns its number.
    pub fn send(&self, receivers: u32) -> u64 {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let slot = self.slot(number);
        slot.sent_us.store(self.now_us(), Ordering::Relaxed);
        slot.left.store(receivers, Ordering::Release);
        number
    }

    /// Registers the delivery of a frame with this text to one receiver.
    pub fn receive(&self, text: &[u8]) {
        if let Some(number) = number(text) {
            self.deliver(number);
        }
    }

    fn deliver(&self, number: u64) {
        let slot = self.slot(number);
        // A server may replay a complete message to a client that connects later.
        let one_less = |left: u32| left.checked_sub(1);
        if slot
            .left
            .fetch_update(Ordering::AcqRel, Ordering::Acquire, one_less)
            == Ok(1)
        {
            let took = self.now_us() - slot.sent_us.load(Ordering::Relaxed);
            let mut last = self.last.lock().unwrap_or_else(PoisonError::into_inner);
            last.saturating_record(took.max(1));
            drop(last);
            slot.arrived.notify_one();
        }
    }

    /// Waits until all receivers have this message.
    pub async fn arrival(&self, number: u64) {
        let slot = self.slot(number);
        // The notification may be one for an earlier message in the same slot.
        while slot.left.load(Ordering::Acquire) > 0 {
            slot.arrived.notified().await;
        }
    }

    pub fn sent(&self) -> u64 {
        self.next.load(Ordering::Relaxed)
    }

    /// Takes the latencies until the last receiver, and resets them.
    pub fn take_last(&self) -> Latencies {
        let mut last = self.last.lock().unwrap_or_else(PoisonError::into_inner);
        let taken = last.clone();
        last.reset();
        taken
    }

    fn now_us(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_micros()).unwrap_or(u64::MAX)
    }

    fn slot(&self, number: u64) -> &Slot {
        let index = usize::try_from(number).unwrap_or(0) % SLOTS;
        &self.slots[index]
    }
}

/// A text of this length that begins with its number.
#[must_use]
pub fn body(number: u64, bytes: usize) -> String {
    let mut text = format!("n={number} ");
    let filler = "the quick brown fox jumps over the lazy dog ";
    while text.len() < bytes {
        let rest = bytes - text.len();
        text.push_str(&filler[..rest.min(filler.len())]);
    }
    text
}

/// The number of the first message in a frame.
fn number(text: &[u8]) -> Option<u64> {
    let at = text.windows(2).position(|two| two == b"n=")?;
    let digits = text[at + 2..]
        .iter()
        .take_while(|byte| byte.is_ascii_digit());
    let value = |sum: u64, byte: &u8| sum.wrapping_mul(10).wrapping_add(u64::from(byte - b'0'));
    Some(digits.fold(0, value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bodies_have_their_length_and_number() {
        for (n, bytes) in [(0, 128), (7, 1024), (123_456, 16)] {
            let body = body(n, bytes);
            assert_eq!(body.len(), bytes);
            assert_eq!(number(body.as_bytes()), Some(n));
        }
        let frame = format!(r#"{{"t":"ev","ev":{{"body":"{}"}}}}"#, body(42, 64));
        assert_eq!(number(frame.as_bytes()), Some(42));
        assert_eq!(number(b"nothing"), None);
    }

    #[test]
    fn a_message_arrives_with_its_last_receiver_and_stays_so() {
        use futures_util::FutureExt as _;
        let board = Board::new().unwrap();
        let n = board.send(2);
        for has_arrived in [false, true, true] {
            board.receive(body(n, 32).as_bytes());
            assert_eq!(board.arrival(n).now_or_never().is_some(), has_arrived);
        }
        assert_eq!(board.take_last().len(), 1);
    }
}
