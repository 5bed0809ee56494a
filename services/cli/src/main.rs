//! `chatterbox`: all services and operators' commands in one program.
//!
//! The first argument selects a service. Links with the names of the separate programs (`replica`,
//! `gateway`, `membership`, `chatterctl`) work like those, so scripts and units that use them keep
//! working.

use std::ffi::{OsStr, OsString};
use std::path::Path;
use std::process::ExitCode;

fn main() -> ExitCode {
    chatterbox::abort_on_panic();
    ops::version::set_commit(commit::hash!());
    let args: Vec<OsString> = std::env::args_os().collect();
    let called_as = args.first().and_then(|path| Path::new(path).file_name());
    if let Some(service) = called_as.and_then(service) {
        return service(args);
    }
    match args.get(1).and_then(|name| service(name)) {
        Some(service) => service(args[1..].to_vec()),
        None => cli_commands::main(args),
    }
}

type Service = fn(Vec<OsString>) -> ExitCode;

fn service(name: &OsStr) -> Option<Service> {
    let service = match name.to_str()? {
        "replica" => replica::main,
        "gateway" => gateway::main,
        "membership" => membership::main,
        _ => return None,
    };
    chatterbox::idle_in_tests();
    Some(service)
}
