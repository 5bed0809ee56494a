//! Compiles the source of SQLite that `libsqlite3-sys` ships, with our options.

use std::env;
use std::error::Error;
use std::path::PathBuf;

/// `SQLITE_ENABLE_MEMORY_MANAGEMENT` must stay off: it puts all page caches behind one lock.
const OPTIONS: [(&str, &str); 13] = [
    // Two more locks that all connections of a process would share.
    ("SQLITE_DEFAULT_MEMSTATUS", "0"),
    ("SQLITE_OMIT_SHARED_CACHE", "1"),
    // Unlike fsync, fdatasync does not wait until the modification time is on disk.
    ("HAVE_FDATASYNC", "1"),
    // Plans do not depend on bound values. Otherwise a statement with `LIMIT ?` is parsed at every run.
    ("SQLITE_ENABLE_QPSG", "1"),
    // The search index.
    ("SQLITE_ENABLE_FTS5", "1"),
    // As in the build of `libsqlite3-sys`, whose behaviour rusqlite expects.
    ("SQLITE_DEFAULT_FOREIGN_KEYS", "1"),
    ("SQLITE_ENABLE_API_ARMOR", "1"),
    ("SQLITE_ENABLE_COLUMN_METADATA", "1"),
    ("SQLITE_THREADSAFE", "1"),
    ("SQLITE_USE_URI", "1"),
    ("HAVE_ISNAN", "1"),
    ("HAVE_LOCALTIME_R", "1"),
    ("HAVE_USLEEP", "1"),
];

fn main() -> Result<(), Box<dyn Error>> {
    // Clippy builds this script separately and links nothing, so it would compile SQLite again in vain.
    if cfg!(clippy) {
        return Ok(());
    }
    let directory = env::var_os("DEP_SQLITE3_INCLUDE");
    let directory = directory.ok_or("libsqlite3-sys does not say where its source is")?;
    let source = PathBuf::from(directory).join("sqlite3.c");
    println!("cargo::rerun-if-changed={}", source.display());
    let mut build = cc::Build::new();
    for (name, value) in OPTIONS {
        build.define(name, value);
    }
    // A linker takes from an archive only what is still undefined. This one is taken whole and comes
    // first, so nothing is left to take from that of `libsqlite3-sys`.
    build.link_lib_modifier("+whole-archive");
    build.file(source).warnings(false);
    Ok(build.try_compile("chatterbox_sqlite")?)
}
