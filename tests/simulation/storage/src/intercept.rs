//! Replaces the functions of the C library that change files, for this whole process.
//!
//! Everything in a test process of this crate calls `pwrite`, `ftruncate`, `fsync`, `rename`,
//! `unlink` and the like here without any change to its code: SQLite's unix layer, the Rust
//! standard library, and the production code above them. In: raw C arguments. Out: safe values for
//! `layer.rs`, which decides whether to make the system call or to return an error.
//!
//! Must hold: for files that are not recorded, each function behaves like the one of the C library,
//! with two exceptions. `fsync` and `fdatasync` return at once, because the surviving data is
//! simulated. And `getpid` returns a constant, so that a seed means the same run in every process.
//! System calls are made with `syscall(2)`, so no function here calls itself.
//!
//! Not intercepted, because the log does not use them: `copy_file_range`, `sendfile`, `fallocate`
//! and writable mappings. `Disk::verify` would notice them. Tests: `tests/faults/layer.rs`.
//!
//! An SQLite VFS would not be enough. It would replace the very layer that is to be tested (when
//! does SQLite sync a directory, and what does it do with an error?), and it would miss the
//! production code's own calls of the standard library, which create, rename and sync files.

#![allow(
    unsafe_code,
    reason = "a function with the name and the signature of one in C is unsafe to define"
)]

use std::cell::Cell;
use std::ffi::{CStr, OsStr, c_char, c_int, c_void};
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;

use crate::layer::{self, Errno, FileKind, Handle};

/// Describes a descriptor; `None` if it is neither a regular file nor a directory.
fn identify(fd: c_int) -> Option<Handle> {
    // Standard streams may be files, and a test that fails inside the layer writes to them.
    if fd <= 2 {
        return None;
    }
    let mut stat = std::mem::MaybeUninit::<libc::stat>::uninit();
    // SAFETY: `stat` is writable and large enough; for a bad descriptor fstat returns an error.
    let status = unsafe { libc::fstat(fd, stat.as_mut_ptr()) };
    if status != 0 {
        return None;
    }
    // SAFETY: fstat returned 0, so it has filled the structure.
    let stat = unsafe { stat.assume_init() };
    let kind = match stat.st_mode & libc::S_IFMT {
        libc::S_IFREG => FileKind::Regular,
        libc::S_IFDIR => FileKind::Directory,
        _ => return None,
    };
    Some(Handle {
        fd,
        kind,
        inode: (stat.st_dev, stat.st_ino),
        length: stat.st_size.cast_unsigned(),
    })
}

/// The file offset at which the next `write` to this descriptor begins.
fn position(fd: c_int, length: u64) -> u64 {
    // SAFETY: fcntl does not access our memory; for a bad descriptor it returns an error.
    let flags = unsafe { libc::fcntl(fd, libc::F_GETFL) };
    if flags >= 0 && flags & libc::O_APPEND != 0 {
        return length;
    }
    // SAFETY: the same holds for lseek.
    let at = unsafe { libc::lseek(fd, 0, libc::SEEK_CUR) };
    u64::try_from(at).unwrap_or(0)
}

/// Converts a result for a C caller: the value, or `failed` and `errno`.
fn into_c<T>(result: Result<T, Errno>, failed: T) -> T {
    result.unwrap_or_else(|Errno(number)| {
        // SAFETY: it has no arguments and cannot fail.
        let errno = unsafe { libc::__errno_location() };
        // SAFETY: the C library returns a valid pointer to the error number of this thread.
        unsafe { errno.write(number) };
        failed
    })
}

/// Converts the return value of `syscall(2)`.
fn outcome(returned: i64) -> Result<i64, Errno> {
    if returned >= 0 {
        return Ok(returned);
    }
    let error = std::io::Error::last_os_error();
    Err(Errno(error.raw_os_error().unwrap_or(libc::EIO)))
}

/// The caller's buffer.
///
/// # Safety
/// `buffer` must point to `count` readable bytes that do not change during `'a`, as `write(2)`
/// requires.
unsafe fn bytes<'a>(buffer: *const c_void, count: usize) -> &'a [u8] {
    if buffer.is_null() || count == 0 {
        return &[];
    }
    // SAFETY: it is not null, and the caller guarantees the rest.
    unsafe { std::slice::from_raw_parts(buffer.cast::<u8>(), count) }
}

/// The caller's path.
///
/// # Safety
/// `path` must be a C string that does not change during `'a`, as `unlink(2)` requires.
unsafe fn path<'a>(path: *const c_char) -> Option<&'a Path> {
    if path.is_null() {
        return None;
    }
    // SAFETY: it is not null, and the caller guarantees the rest.
    let text = unsafe { CStr::from_ptr(path) };
    Some(Path::new(OsStr::from_bytes(text.to_bytes())))
}

fn system_write(fd: c_int, part: &[u8]) -> Result<i64, Errno> {
    // SAFETY: the pointer and the length are those of a slice.
    outcome(unsafe { libc::syscall(libc::SYS_write, fd, part.as_ptr(), part.len()) })
}

fn system_pwrite(fd: c_int, part: &[u8], offset: i64) -> Result<i64, Errno> {
    // SAFETY: the pointer and the length are those of a slice.
    outcome(unsafe { libc::syscall(libc::SYS_pwrite64, fd, part.as_ptr(), part.len(), offset) })
}

/// The process id that every process of this crate sees. Linux assigns at most 4,194,304, so no
/// real process has it.
const PROCESS: libc::pid_t = 4_200_000;

/// `getpid(2)`, with a constant result. The log writes the id into its lock file. Real ids differ
/// in length, so the same seed would give different runs.
#[unsafe(no_mangle)]
pub(crate) extern "C" fn getpid() -> libc::pid_t {
    PROCESS
}

/// `write(2)`.
///
/// # Safety
/// As in C: `buffer` points to `count` readable bytes.
#[unsafe(no_mangle)]
pub(crate) unsafe extern "C" fn write(fd: c_int, buffer: *const c_void, count: usize) -> isize {
    // SAFETY: the caller guarantees it.
    let whole = unsafe { bytes(buffer, count) };
    let real = |part: &[u8]| system_write(fd, part);
    let result = match identify(fd) {
        Some(handle) => layer::write(&handle, position(fd, handle.length), whole, real),
        None => real(whole),
    };
    into_c(result, -1) as isize
}

/// `pwrite(2)` with 64-bit offsets: what SQLite and the standard library call.
///
/// # Safety
/// As in C: `buffer` points to `count` readable bytes.
#[unsafe(no_mangle)]
pub(crate) unsafe extern "C" fn pwrite64(
    fd: c_int,
    buffer: *const c_void,
    count: usize,
    offset: i64,
) -> isize {
    // SAFETY: the caller guarantees it.
    let whole = unsafe { bytes(buffer, count) };
    let real = |part: &[u8]| system_pwrite(fd, part, offset);
    let result = match identify(fd) {
        Some(handle) => layer::write(&handle, offset.cast_unsigned(), whole, real),
        None => real(whole),
    };
    into_c(result, -1) as isize
}

/// `pwrite(2)`.
///
/// # Safety
/// As in C: `buffer` points to `count` readable bytes.
#[unsafe(no_mangle)]
pub(crate) unsafe extern "C" fn pwrite(
    fd: c_int,
    buffer: *const c_void,
    count: usize,
    offset: i64,
) -> isize {
    // SAFETY: the same function; offsets have 64 bits on the platforms of this crate.
    unsafe { pwrite64(fd, buffer, count, offset) }
}

/// `ftruncate(2)` with 64-bit lengths: what SQLite and the standard library call.
#[unsafe(no_mangle)]
pub(crate) extern "C" fn ftruncate64(fd: c_int, length: i64) -> c_int {
    // SAFETY: the arguments are numbers; for a bad descriptor the call returns an error.
    let real = || outcome(unsafe { libc::syscall(libc::SYS_ftruncate, fd, length) });
    let result = match identify(fd) {
        Some(handle) => layer::resize(&handle, length.cast_unsigned(), real),
        None => real(),
    };
    into_c(result.map(|_| 0), -1)
}

/// `ftruncate(2)`.
#[unsafe(no_mangle)]
pub(crate) extern "C" fn ftruncate(fd: c_int, length: i64) -> c_int {
    ftruncate64(fd, length)
}

thread_local! {
    static FILES_SYNCED: Cell<u64> = const { Cell::new(0) };
}

/// How often this thread has called `fsync`, not `fdatasync`, on a file.
#[must_use]
pub fn files_synced() -> u64 {
    FILES_SYNCED.get()
}

/// `fsync(2)`, of files and of directories. Does not wait for any disk.
#[unsafe(no_mangle)]
pub(crate) extern "C" fn fsync(fd: c_int) -> c_int {
    let handle = identify(fd);
    if matches!(&handle, Some(handle) if matches!(handle.kind, FileKind::Regular)) {
        FILES_SYNCED.set(FILES_SYNCED.get() + 1);
    }
    sync(handle)
}

fn sync(handle: Option<Handle>) -> c_int {
    let result = handle.map_or(Ok(()), |handle| layer::sync(&handle));
    into_c(result.map(|()| 0), -1)
}

/// `fdatasync(2)`: flushes the data and the length, so for what survives it is `fsync`.
#[unsafe(no_mangle)]
pub(crate) extern "C" fn fdatasync(fd: c_int) -> c_int {
    sync(identify(fd))
}

/// `unlink(2)`.
///
/// # Safety
/// As in C: `name` is a C string.
#[unsafe(no_mangle)]
pub(crate) unsafe extern "C" fn unlink(name: *const c_char) -> c_int {
    let real = || {
        // SAFETY: `name` is passed on unchanged, and the kernel checks it.
        let done = unsafe { libc::syscall(libc::SYS_unlinkat, libc::AT_FDCWD, name, 0) };
        outcome(done)
    };
    // SAFETY: the caller guarantees it.
    let result = match unsafe { path(name) } {
        Some(path) => layer::unlink(path, real),
        None => real(),
    };
    into_c(result.map(|_| 0), -1)
}

/// `rename(2)`.
///
/// # Safety
/// As in C: `from` and `to` are C strings.
#[unsafe(no_mangle)]
pub(crate) unsafe extern "C" fn rename(from: *const c_char, to: *const c_char) -> c_int {
    let here = libc::AT_FDCWD;
    let real = || {
        // SAFETY: both are passed on unchanged, and the kernel checks them.
        let done = unsafe { libc::syscall(libc::SYS_renameat2, here, from, here, to, 0) };
        outcome(done)
    };
    // SAFETY: the caller guarantees it.
    let source = unsafe { path(from) };
    // SAFETY: the caller guarantees it.
    let target = unsafe { path(to) };
    let result = match (source, target) {
        (Some(source), Some(target)) => layer::rename(source, target, real),
        _ => real(),
    };
    into_c(result.map(|_| 0), -1)
}

/// The addresses of the functions above. Using them makes the linker take these functions;
/// otherwise one that reads archives in order may take those of the C library.
pub(crate) fn linked() -> [usize; 10] {
    [
        getpid as *const () as usize,
        write as *const () as usize,
        pwrite64 as *const () as usize,
        pwrite as *const () as usize,
        ftruncate64 as *const () as usize,
        ftruncate as *const () as usize,
        fsync as *const () as usize,
        fdatasync as *const () as usize,
        unlink as *const () as usize,
        rename as *const () as usize,
    ]
}
