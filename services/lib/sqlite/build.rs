//! Compiles the source of SQLite that `libsqlite3-sys` ships, with our options and one patch.

use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

/// SQLite's compile-time options. `SQLITE_ENABLE_MEMORY_MANAGEMENT` must stay off: it puts all page
/// caches behind one lock.
const OPTIONS: [(&str, &str); 13] = [
    // These features would each add a lock that all connections of a process share.
    ("SQLITE_DEFAULT_MEMSTATUS", "0"),
    ("SQLITE_OMIT_SHARED_CACHE", "1"),
    // Unlike fsync, fdatasync does not wait until the modification time is on disk.
    ("HAVE_FDATASYNC", "1"),
    // Makes query plans independent of bound values. Otherwise SQLite prepares a statement with
    // `LIMIT ?` again on every execution.
    ("SQLITE_ENABLE_QPSG", "1"),
    // Full-text search, for applications that share this build. The log does not use it.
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

/// The last lines of `rebuildPage`, which packs the rows of a page when SQLite merges or splits
/// pages. The patch is inserted after them.
const PAGE_REBUILT: &str = "  put2byte(&aData[hdr+5], pData - aData);\n  aData[hdr+7] = 0x00;\n";
/// Zeroes the unused middle of a rebuilt page. Even with `secure_delete`, `rebuildPage` leaves old
/// copies of the moved rows there, which would survive the deletion of those rows.
const ERASE_MOVED_ROWS: &str =
    "  if( pPg->pBt->btsFlags & BTS_FAST_SECURE ) memset(pCellptr, 0, pData - pCellptr);\n";

fn patched(source: &str) -> Result<String, &'static str> {
    if source.matches(PAGE_REBUILT).count() != 1 {
        return Err("rebuildPage in sqlite3.c has changed: adapt the patch in this build script");
    }
    Ok(source.replace(PAGE_REBUILT, &[PAGE_REBUILT, ERASE_MOVED_ROWS].concat()))
}

fn main() -> Result<(), Box<dyn Error>> {
    // Clippy runs this script separately and links nothing, so compiling SQLite would be wasted.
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
    // A linker takes only undefined symbols from an archive. This archive is linked whole and comes
    // first, so the linker takes nothing from the one that `libsqlite3-sys` builds.
    build.link_lib_modifier("+whole-archive");
    build.file(copy).warnings(false);
    Ok(build.try_compile("chatterbox_sqlite")?)
}
