//! The settings of glibc's arenas, and the release of their free memory.

use std::hint::black_box;
use std::num::NonZero;
use std::thread;

use crate::glibc::{self, Parameter};
use crate::limits::{
    ARENAS_MAX, ARENAS_MIN, HEAP_BLOCK_BYTES_MAX, KEPT_BYTES, KEPT_BYTES_QUIET,
    SHRINKING_BLOCK_BYTES,
};

pub(crate) struct Heap {
    arenas: usize,
}

impl Heap {
    pub(crate) fn configure() -> Self {
        let cores = thread::available_parallelism().map_or(1, NonZero::get);
        let arenas = cores.clamp(ARENAS_MIN, ARENAS_MAX);
        glibc::set(Parameter::ArenaMax, arenas);
        glibc::set(Parameter::MmapThreshold, HEAP_BLOCK_BYTES_MAX);
        glibc::set(Parameter::TrimThreshold, KEPT_BYTES);
        Self { arenas }
    }

    /// Returns all free pages to the system.
    pub(crate) fn release(&self) {
        glibc::set(Parameter::TrimThreshold, KEPT_BYTES_QUIET);
        // New threads first take the arenas that have no thread, and then share all arenas in turn.
        shrink_arenas(2 * self.arenas);
        glibc::set(Parameter::TrimThreshold, KEPT_BYTES);
        glibc::trim();
    }
}

/// `malloc_trim` leaves the free end of each thread's arena, up to [`KEPT_BYTES`]. Only `free` returns
/// that, and only a thread of that arena can get a block to free. So this frees one on each of `threads`
/// new threads, which stay until the last has started.
fn shrink_arenas(threads: usize) {
    drop(black_box(Vec::<u8>::with_capacity(SHRINKING_BLOCK_BYTES)));
    if threads == 0 {
        return;
    }
    // Without another thread, some memory stays until the next release.
    if let Ok(next) = thread::Builder::new().spawn(move || shrink_arenas(threads - 1)) {
        let _ = next.join();
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "tests: a panic is the report")]

    use std::sync::Barrier;

    use super::*;

    const THREADS: usize = 4;
    const MIB_PER_THREAD: usize = 12;

    fn own_mib() -> usize {
        let status = std::fs::read_to_string("/proc/self/status").unwrap();
        let (_, rest) = status.split_once("RssAnon:").unwrap();
        let kib: usize = rest.split_whitespace().next().unwrap().parse().unwrap();
        kib / 1024
    }

    #[test]
    fn keeps_what_resting_threads_have_freed_until_a_release() {
        let heap = Heap::configure();
        let (before, meeting) = (own_mib(), Barrier::new(THREADS + 1));
        let (kept, left) = thread::scope(|scope| {
            for _ in 0..THREADS {
                scope.spawn(|| {
                    drop(black_box(vec![vec![1_u8; 1 << 20]; MIB_PER_THREAD]));
                    meeting.wait();
                    meeting.wait();
                });
            }
            meeting.wait();
            let kept = own_mib().saturating_sub(before);
            heap.release();
            let left = own_mib().saturating_sub(before);
            meeting.wait();
            (kept, left)
        });
        assert!(kept >= THREADS * (MIB_PER_THREAD - 1), "{kept} MiB");
        assert!(left < MIB_PER_THREAD / 2, "{left} MiB");
    }
}
