//! Makes the allocator keep freed memory while the process is busy, and return it to the system once
//! the process is quiet. Only glibc needs that; with another C library this crate does nothing.

#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod glibc;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod heap;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod limits;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod schedule;

/// Call it once, before the process starts other threads.
///
/// # Errors
/// If the system starts no thread.
pub fn start() -> std::io::Result<()> {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    {
        let heap = heap::Heap::configure();
        // A timer of a runtime would wake it up to three times per pause, and a release would block it.
        let thread = std::thread::Builder::new().name("allocator".to_owned());
        thread.spawn(move || schedule::run(&heap))?;
    }
    Ok(())
}

/// Returns each large block to the system when it is freed. For commands that stream large buffers of
/// varying sizes, which would otherwise fragment the heap. Services use [`start`] instead.
pub fn unmap_large_blocks() {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    glibc::set(glibc::Parameter::MmapThreshold, limits::LARGE_BLOCK_BYTES);
}
