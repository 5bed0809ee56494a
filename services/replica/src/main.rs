//! The `replica` program.

use std::process::ExitCode;

fn main() -> ExitCode {
    replica::main(std::env::args_os().collect())
}
