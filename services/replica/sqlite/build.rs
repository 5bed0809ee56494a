//! Compiles the source of SQLite that `libsqlite3-sys` ships, with our options and one patch.

use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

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

/// The end of `rebuildPage`, which moves the rows of a page together when SQLite merges or splits pages.
const PAGE_REBUILT: &str = "  put2byte(&aData[hdr+5], pData - aData);\n  aData[hdr+7] = 0x00;\n";
/// Even with `secure_delete`, that function leaves the rows' old bytes in the unused middle of the page.
/// Such a copy of a text would outlast its deletion.
const ERASE_MOVED_ROWS: &str =
    "  if( pPg->pBt->btsFlags & BTS_FAST_SECURE ) memset(pCellptr, 0, pData - pCellptr);\n";

fn patched(source: &str) -> Result<String, &'static str> {
    if source.matches(PAGE_REBUILT).count() != 1 {
        return Err("rebuildPage in sqlite3.c has changed: adapt the patch in this build script");
    }
    Ok(source.replace(PAGE_REBUILT, &[PAGE_REBUILT, ERASE_MOVED_ROWS].concat()))
}

fn main() -> Result<(), Box<dyn Error>> {
    // Clippy builds this script separately and links nothing, so it would compile SQLite again in vain.
    if cfg!(clippy) {
        return Ok(());
    }
    let directory = env::var_os("DEP_SQLITE3_INCLUDE");
    let directory = directory.ok_or("libsqlite3-sys does not say where its source is")?;
    let source = PathBuf::from(directory).join("sqlite3.c");
    println!("cargo::rerun-if-changed={}", source.display());
    let copy =
        PathBuf::from(env::var_os("OUT_DIR").ok_or("Cargo has not set OUT_DIR")?).join("sqlite3.c");
    fs::write(&copy, patched(&fs::read_to_string(source)?)?)?;
    let mut build = cc::Build::new();
    for (name, value) in OPTIONS {
        build.define(name, value);
    }
    // A linker takes from an archive only what is still undefined. This one is taken whole and comes
    // first, so nothing is left to take from that of `libsqlite3-sys`.
    build.link_lib_modifier("+whole-archive");
    build.file(copy).warnings(false);
    Ok(build.try_compile("chatterbox_sqlite")?)
}
