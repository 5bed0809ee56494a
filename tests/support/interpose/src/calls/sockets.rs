//! Delays and loses the handshakes of outgoing TCP connections, without root.
//!
//! On loopback the kernel completes a handshake at once, even if a proxy then holds back all data.
//! An asynchronous program learns of the completion from epoll. So this module postpones the
//! socket's registration with epoll until a real handshake would have ended. No thread of the
//! program blocks, and its connect timeout works as on a real network.
//!
//! The file `INTERPOSE_HANDSHAKES` has two values for each destination port, at `2 * port`: the
//! round trip in milliseconds, and how many of 1,000 attempts are lost.

use std::collections::BTreeMap;
use std::ffi::c_int;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread::{sleep, spawn};
use std::time::Duration;

use super::Control;

/// Linux sends a lost SYN again after this time.
const SYN_TIMEOUT: Duration = Duration::from_secs(1);

/// A connection that the program must not yet see as established.
struct Handshake {
    /// Distinguishes it from a later connection with the same descriptor.
    id: u64,
    /// The epoll descriptor and the event of the postponed registration.
    registration: Option<(c_int, libc::epoll_event)>,
}

fn control() -> Option<Control> {
    static PORTS: OnceLock<Option<Control>> = OnceLock::new();
    *PORTS.get_or_init(|| Control::open(c"INTERPOSE_HANDSHAKES"))
}

/// The unfinished handshakes by descriptor.
fn handshakes() -> MutexGuard<'static, BTreeMap<c_int, Handshake>> {
    static HANDSHAKES: Mutex<BTreeMap<c_int, Handshake>> = Mutex::new(BTreeMap::new());
    // A poisoned map is consistent: no update of it can panic halfway.
    HANDSHAKES.lock().unwrap_or_else(PoisonError::into_inner)
}

fn begin(control: Control, fd: c_int, port: u16) {
    static NEXT_ID: AtomicU64 = AtomicU64::new(0);
    let (round_trip, lost) = (2 * usize::from(port), 2 * usize::from(port) + 1);
    if control.get(round_trip) == 0 && control.get(lost) == 0 {
        return;
    }
    let (id, registration) = (NEXT_ID.fetch_add(1, Ordering::Relaxed), None);
    handshakes().insert(fd, Handshake { id, registration });
    spawn(move || {
        let is_wanted =
            |all: &BTreeMap<c_int, Handshake>| all.get(&fd).is_some_and(|one| one.id == id);
        while fastrand::i64(0..1000) < control.get(lost) && is_wanted(&handshakes()) {
            sleep(SYN_TIMEOUT);
        }
        sleep(Duration::from_millis(
            control.get(round_trip).unsigned_abs(),
        ));
        // The lock keeps the program from deregistering and closing the socket meanwhile.
        let mut all = handshakes();
        if is_wanted(&all)
            && let Some((epoll, mut event)) = all.remove(&fd).and_then(|one| one.registration)
        {
            let (add, event) = (libc::EPOLL_CTL_ADD, &raw mut event);
            // SAFETY: `event` points to a local value, and the kernel checks the descriptors.
            unsafe { libc::syscall(libc::SYS_epoll_ctl, epoll, add, fd, event) };
        }
    });
}

/// `connect(2)`.
///
/// # Safety
/// As in C: `address` points to `length` readable bytes.
#[unsafe(no_mangle)]
pub(crate) unsafe extern "C" fn connect(
    fd: c_int,
    address: *const libc::sockaddr,
    length: libc::socklen_t,
) -> c_int {
    if let Some(control) = control()
        && !address.is_null()
        && length as usize >= size_of::<libc::sockaddr_in>()
    {
        // SAFETY: the caller guarantees `length` bytes, which is enough for this type.
        let address = unsafe { address.cast::<libc::sockaddr_in>().read_unaligned() };
        if c_int::from(address.sin_family) == libc::AF_INET {
            begin(control, fd, u16::from_be(address.sin_port));
        }
    }
    // SAFETY: the arguments are passed on unchanged, and the kernel checks them.
    unsafe { libc::syscall(libc::SYS_connect, fd, address, length) as c_int }
}

/// `epoll_ctl(2)`.
///
/// # Safety
/// As in C: `event` is null or points to a readable `epoll_event`.
#[unsafe(no_mangle)]
pub(crate) unsafe extern "C" fn epoll_ctl(
    epoll: c_int,
    operation: c_int,
    fd: c_int,
    event: *mut libc::epoll_event,
) -> c_int {
    if control().is_some() {
        let mut all = handshakes();
        if operation == libc::EPOLL_CTL_DEL {
            if all.remove(&fd).is_some() {
                return 0;
            }
        } else if let Some(handshake) = all.get_mut(&fd)
            && !event.is_null()
        {
            // SAFETY: it is not null, and the caller guarantees the rest.
            handshake.registration = Some((epoll, unsafe { event.read_unaligned() }));
            return 0;
        }
    }
    // SAFETY: the arguments are passed on unchanged, and the kernel checks them.
    unsafe { libc::syscall(libc::SYS_epoll_ctl, epoll, operation, fd, event) as c_int }
}
