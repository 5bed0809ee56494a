//! Compiles the source of SQLite that `libsqlite3-sys` ships, with our options and patches.

use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

/// SQLite's compile-time options. `SQLITE_ENABLE_MEMORY_MANAGEMENT` must stay off: it puts all page
/// caches behind one lock.
const OPTIONS: [(&str, &str); 15] = [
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
    // The table `sqlite_dbpage`, through which a damaged database is copied page by page.
    ("SQLITE_ENABLE_DBPAGE_VTAB", "1"),
    // For src/row_sums.rs.
    ("SQLITE_ENABLE_PREUPDATE_HOOK", "1"),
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

/// Each patch is a text that occurs once in sqlite3.c, and the code to insert after it.
/// They call src/checksums.rs for a database with 12 reserved bytes per page.
const PATCHES: [(&str, &str); 4] = [
    (
        "#define MAX_SECTOR_SIZE 0x10000\n",
        "void chatterbox_seal_page(u8*, u32, u32);
         int chatterbox_is_page_intact(const u8*, u32, u32);
         #define SEAL_PAGE(P) \\
           if( pPager->nReserve==12 ) chatterbox_seal_page(P->pData, pPager->pageSize, P->pgno)",
    ),
    // In `readDbPage`. SQLite reads page 1 again if it has guessed the wrong page size. With `auto_vacuum`,
    // `CREATE TABLE` can read a page that the same transaction has appended but not written yet.
    (
        "  PAGER_INCR(sqlite3_pager_readdb_count);\n",
        "if( rc==SQLITE_OK ){
           const u8 *a = pPg->pData;
           int isGuess = pPg->pgno==1 && ((a[16]<<8) | (a[17]<<16))!=pPager->pageSize;
           int isUnwritten = pagerUseWal(pPager) && iFrame==0
             && pPager->eState>=PAGER_WRITER_LOCKED && pPg->pgno>pPager->dbOrigSize;
           if( pPg->pgno==1 && a[20]==12 ) pPager->nReserve = 12;
           if( pPager->nReserve==12 && !isGuess && !isUnwritten
            && !chatterbox_is_page_intact(a, pPager->pageSize, pPg->pgno)
            && sqlite3_uri_boolean(pPager->zFilename, \"checksums\", 1) ) rc = SQLITE_CORRUPT;
         }",
    ),
    // In `pagerWalFrames`.
    (
        "  pPager->aStat[PAGER_STAT_WRITE] += nList;\n\n  \
         if( pList->pgno==1 ) pager_write_changecounter(pList);\n",
        "for(p=pList; p; p=p->pDirty){ SEAL_PAGE(p); }",
    ),
    // In `pager_write_pagelist`.
    ("      pData = pList->pData;\n", "SEAL_PAGE(pList);"),
];

fn patched(mut source: String) -> Result<String, String> {
    for (place, code) in PATCHES {
        if source.matches(place).count() != 1 {
            return Err(format!(
                "sqlite3.c has changed: adapt the patch at {place:?}"
            ));
        }
        source = source.replace(place, &format!("{place}{code}\n"));
    }
    Ok(source)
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
    fs::write(&copy, patched(fs::read_to_string(source)?)?)?;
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
