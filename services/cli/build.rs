//! Packs the relocations of a debug build. Unpacked they are 10 MB, which each process of a cluster reads at its
//! start and keeps resident.
//!
//! A release build stays unpacked, because it must also run with a C library that cannot read the packed form.

use std::env::var;
use std::process::Command;

/// The first glibc that reads packed relocations.
const GLIBC_MIN: (u32, u32) = (2, 36);

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let is_local_debug =
        var("PROFILE").is_ok_and(|profile| profile == "debug") && var("HOST") == var("TARGET");
    if is_local_debug && glibc().is_some_and(|version| version >= GLIBC_MIN) {
        println!("cargo::rustc-link-arg-bins=-Wl,-z,pack-relative-relocs");
    }
}

/// `None` on a machine with another C library.
fn glibc() -> Option<(u32, u32)> {
    let output = Command::new("getconf").arg("GNU_LIBC_VERSION").output();
    let text = String::from_utf8(output.ok()?.stdout).ok()?;
    let mut numbers = text.trim().strip_prefix("glibc ")?.split('.');
    Some((numbers.next()?.parse().ok()?, numbers.next()?.parse().ok()?))
}
