//! What the quick build does differently from a release, because the tests share it.

use chatterctl::Services;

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

/// Where the supervisor finds the services. The scenario `supervisor_commands` replaces them with
/// scripts. A release build ignores its variable.
pub fn services() -> Services {
    if cfg!(feature = "shared-build") && std::env::var_os("TEST_SERVICES_BESIDE").is_some() {
        Services::Beside
    } else {
        Services::Included
    }
}
