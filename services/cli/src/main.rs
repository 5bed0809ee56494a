//! `chatterbox`: all services and operators' commands in one program.
//!
//! The first argument selects a service. So does the name of a link to the program, such as `replica`.

use std::ffi::{OsStr, OsString};
use std::path::Path;
use std::process::ExitCode;

fn main() -> ExitCode {
    chatterbox::abort_on_panic();
    ops::version::set_build(commit::hash!(), cfg!(feature = "shared-build"));
    let args: Vec<OsString> = std::env::args_os().collect();
    // COMPAT(1.1): the manifests of 1.1.0 start services through the links `replica`, `gateway` and
    // `membership`. Delete the links from the image, the packages and the build directories.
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
