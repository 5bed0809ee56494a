//! The `chatterctl` program: the commands of `chatterbox` without the services.

use std::process::ExitCode;

use chatterctl::Services;

fn main() -> ExitCode {
    chatterctl::main(std::env::args_os().collect(), Services::Beside)
}
