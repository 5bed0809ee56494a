//! The calls of the C library. None has a condition that a caller could violate.

#![allow(unsafe_code, reason = "calls of the C library")]

use std::ffi::c_int;
use std::time::Duration;

/// A parameter of mallopt(3).
#[derive(Clone, Copy)]
pub(crate) enum Parameter {
    ArenaMax,
    MmapThreshold,
    TrimThreshold,
}

/// A value that glibc refuses leaves its default, with which everything works too.
pub(crate) fn set(parameter: Parameter, value: usize) {
    let parameter = match parameter {
        Parameter::ArenaMax => libc::M_ARENA_MAX,
        Parameter::MmapThreshold => libc::M_MMAP_THRESHOLD,
        Parameter::TrimThreshold => libc::M_TRIM_THRESHOLD,
    };
    let value = c_int::try_from(value).unwrap_or(c_int::MAX);
    // SAFETY: the call takes no pointer. Other threads may read a threshold meanwhile, as they do when
    // `free` adjusts it, and either value is valid for them.
    unsafe { libc::mallopt(parameter, value) };
}

/// Returns the free pages between the blocks of all arenas, and those at the end of the main arena.
pub(crate) fn trim() {
    // SAFETY: the call takes no pointer, and locks each arena while it works on it.
    unsafe { libc::malloc_trim(0) };
}

/// The CPU time of all threads of this process so far.
pub(crate) fn cpu_time() -> Duration {
    let mut time = libc::timespec {
        tv_sec: 0,
        tv_nsec: 0,
    };
    // SAFETY: the pointer is valid for the write of one `timespec`.
    unsafe { libc::clock_gettime(libc::CLOCK_PROCESS_CPUTIME_ID, &raw mut time) };
    let seconds = u64::try_from(time.tv_sec).unwrap_or_default();
    Duration::new(seconds, u32::try_from(time.tv_nsec).unwrap_or_default())
}
