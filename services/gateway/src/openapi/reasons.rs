//! Generates the manual's list of error reasons, which also keeps them from changing.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use proto::Reason;

use gateway_core::errors::Error;

const PAGE: &str = "../../docs/integrate/error-reasons.md";
const UPDATE: &str = "UPDATE=1 cargo test -p gateway --lib --features openapi openapi";

/// The error code and the meaning of each reason.
pub(super) fn all() -> BTreeMap<String, (String, String)> {
    let mut all = BTreeMap::new();
    for refusal in machine::all_refusals() {
        let code = Error::from_refusal(&refusal).code.name();
        let other = all.insert(refusal.reason, (code, refusal.message));
        assert_eq!(other, None, "two refusals have the same reason");
    }
    for (reason, description) in Reason::ALL {
        let reason = reason.as_str();
        if let [code, meaning] = **description {
            let other = all.insert(reason.to_owned(), (code.to_owned(), meaning.to_owned()));
            assert_eq!(other, None, "{reason} has two meanings");
        }
        assert!(all.contains_key(reason), "{reason} has no meaning");
    }
    all
}

#[test]
fn no_reason_changes_and_the_manual_lists_all() {
    let all = all();
    // Even `UPDATE=1` removes no reason.
    let committed = std::fs::read_to_string(PAGE).unwrap_or_default();
    for row in committed.lines().filter_map(|row| row.strip_prefix("| `")) {
        let (reason, _) = row.split_once('`').unwrap();
        assert!(
            all.contains_key(reason),
            "clients may rely on the reason {reason}: keep it, or delete its row from {PAGE} and \
             name the break in the changelog"
        );
    }

    let mut tables = BTreeMap::<&str, String>::new();
    for (reason, (code, meaning)) in &all {
        let is_snake_case = reason.bytes().all(|c| c.is_ascii_lowercase() || c == b'_');
        assert!(is_snake_case && !reason.is_empty(), "{reason}");
        let table = tables.entry(code).or_default();
        writeln!(table, "| `{reason}` | {meaning} |").unwrap();
    }
    let mut page = format!(
        "<!-- Generated: {UPDATE} -->\n\n# Error reasons\n\n\
         Every [API error](../protocol.md#5-errors) has a `reason`. This page lists the reasons by error code. An error\n\
         without a more specific reason repeats its code. If you do not know a reason, handle the error by its code.\n"
    );
    for (code, rows) in tables {
        write!(
            page,
            "\n## `{code}`\n\n| Reason | Meaning |\n|---|---|\n{rows}"
        )
        .unwrap();
    }
    testkit::assert_generated(PAGE, &page, UPDATE);
}

#[test]
fn a_reason_reveals_no_more_than_its_message() {
    let mut reasons = BTreeMap::new();
    for refusal in machine::all_refusals() {
        let other = reasons.insert(refusal.message, refusal.reason);
        assert_eq!(other, None, "one message has two reasons");
    }
}
