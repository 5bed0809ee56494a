//! The `membership` program.

use std::process::ExitCode;

fn main() -> ExitCode {
    membership::main(std::env::args_os().collect())
}
