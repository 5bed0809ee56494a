//! What holds for every header and name that comes with a file.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::percent_decode_str;

use super::metadata::parse_metadata;
use super::names::disposition;
use super::range::{Part, parse_range};
use content::file_name::{is_reserved, tidy, turns_text};
use proto::limits::FILE_NAME_BYTES_MAX;

/// A part lies within the file, and a client that asks for exactly that part gets it again.
pub(crate) fn check_range(header: &str, size: u64) {
    match parse_range(header, size) {
        Part::Whole => {}
        Part::Unsatisfiable => assert!(size > 0, "an empty file is served whole"),
        Part::Range(range) => {
            assert!(range.start < range.end && range.end <= size, "{range:?}");
            let exact = format!("bytes={}-{}", range.start, range.end - 1);
            assert_eq!(parse_range(&exact, size), Part::Range(range));
        }
    }
}

/// The values are no longer than the header, and are read alike from a header that has only them.
pub(crate) fn check_metadata(header: &[u8]) {
    let found = parse_metadata(header);
    assert!(found.name.len() + found.blurhash.len() <= header.len());
    let written = format!(
        "blurhash {},height {},width {},filename {}",
        STANDARD.encode(&found.blurhash),
        STANDARD.encode(found.height.to_string()),
        STANDARD.encode(found.width.to_string()),
        STANDARD.encode(&found.name),
    );
    assert_eq!(parse_metadata(written.as_bytes()), found);
}

/// Every system can save the stored name, and a second pass changes nothing.
pub(crate) fn check_stored_name(sent: &str) {
    let stored = tidy(sent);
    let is_unsafe = |c: char| c.is_control() || turns_text(c) || c == '/' || c == '\\';
    assert!((1..=FILE_NAME_BYTES_MAX).contains(&stored.len()));
    assert!(!stored.chars().any(is_unsafe) && !is_reserved(&stored));
    let visible = stored.strip_prefix('.').unwrap_or(&stored);
    assert!(!visible.starts_with(['.', ' ']) && !stored.ends_with(['.', ' ']));
    assert_eq!(tidy(&stored), stored);
}

/// The name ends neither the header nor its quotes, and a client decodes it unchanged.
pub(crate) fn check_disposition(name: &str) {
    let header = disposition(name, false);
    assert!(header.bytes().all(|byte| matches!(byte, b' '..=b'~')));
    assert_eq!(header.matches('"').count(), 2, "{header}");
    let encoded = header.rsplit("UTF-8''").next().unwrap_or_default();
    assert_eq!(percent_decode_str(encoded).decode_utf8_lossy(), name);
}
