//! The options that SQLite was built with.

/// Property: connections share no page cache and no lock. The reasons are in
/// docs/adr/0014-sqlite-shares-nothing.md.
#[test]
fn isolates_connections() {
    let connection = rusqlite::Connection::open_in_memory().unwrap();
    let mut statement = connection.prepare("PRAGMA compile_options").unwrap();
    let found = statement.query_map([], |row| row.get(0)).unwrap();
    let options: Vec<String> = found.map(Result::unwrap).collect();
    let has = |option: &str| options.iter().any(|found| found == option);
    let hint = "the build of the crate `sqlite` is not the one that was linked";
    assert!(!has("ENABLE_MEMORY_MANAGEMENT"), "{hint}: {options:?}");
    assert!(has("DEFAULT_MEMSTATUS=0"), "{hint}: {options:?}");
    assert!(has("OMIT_SHARED_CACHE"), "{hint}: {options:?}");
    assert!(has("ENABLE_QPSG"), "{hint}: {options:?}");
}
