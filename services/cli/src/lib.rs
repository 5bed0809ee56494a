//! What the quick build does differently from a release, because the tests share it.

/// Makes a panic stop the process, as in a release. The quick build unwinds because the tests use its
/// crates, but a service must not keep running without one of its tasks.
pub fn abort_on_panic() {
    if cfg!(panic = "abort") {
        return;
    }
    let print = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        print(panic);
        std::process::abort();
    }));
}

/// With `TEST_IDLE_SERVICES`, a service only waits, so that a test of the supervisor gets a cluster
/// that never becomes ready. A release build ignores the variable.
#[allow(
    clippy::print_stdout,
    reason = "the test looks for this line in the log"
)]
pub fn idle_in_tests() {
    if cfg!(feature = "shared-build")
        && std::env::var_os("TEST_IDLE_SERVICES").is_some()
        && std::env::args_os().all(|word| word != "--print-config")
    {
        println!("an idle service runs");
        std::thread::sleep(std::time::Duration::from_secs(600));
        std::process::exit(0);
    }
}
