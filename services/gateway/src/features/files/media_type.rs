//! The type of a file, from its first bytes.
//!
//! Must hold: whatever a file claims to be, browsers get a type under which they run nothing. Pictures,
//! sounds and videos can be shown; all others are saved.

/// The type of a file that can only be saved.
pub(crate) const UNKNOWN: &str = "application/octet-stream";
/// Any text, also the source of a page.
const TEXT: &str = "text/plain";

/// The types of the crate `infer`, and the names that browsers know.
const KNOWN: &[(&str, &str)] = &[
    ("application/pdf", "application/pdf"),
    ("audio/aac", "audio/aac"),
    ("audio/m4a", "audio/mp4"),
    ("audio/mpeg", "audio/mpeg"),
    ("audio/ogg", "audio/ogg"),
    ("audio/opus", "audio/ogg"),
    ("audio/x-flac", "audio/flac"),
    ("audio/x-wav", "audio/wav"),
    ("image/avif", "image/avif"),
    ("image/gif", "image/gif"),
    ("image/jpeg", "image/jpeg"),
    ("image/png", "image/png"),
    ("image/webp", "image/webp"),
    ("video/mp4", "video/mp4"),
    ("video/quicktime", "video/quicktime"),
    ("video/webm", "video/webm"),
    ("video/x-m4v", "video/mp4"),
];

/// `start`: the first chunk, or the whole file.
pub(crate) fn of(start: &[u8]) -> &'static str {
    let found = infer::get(start).map(|kind| kind.mime_type());
    let known = KNOWN.iter().find(|(inferred, _)| Some(*inferred) == found);
    if let Some((_, name)) = known {
        return name;
    }
    let is_binary = found.is_some_and(|found| !found.starts_with("text/"));
    if !is_binary && is_text(start) {
        TEXT
    } else {
        UNKNOWN
    }
}

/// Whether a browser may show it in a page.
pub(crate) fn is_shown(media_type: &str) -> bool {
    ["image/", "audio/", "video/"]
        .iter()
        .any(|kind| media_type.starts_with(kind))
}

fn is_text(start: &[u8]) -> bool {
    let is_readable = |c: char| !c.is_control() || c.is_whitespace() || c == '\u{1b}';
    // Spreadsheets save "Unicode text" in UTF-16, with a mark for the order of its bytes.
    let unit: Option<fn([u8; 2]) -> u16> = match start {
        [0xff, 0xfe, ..] => Some(u16::from_le_bytes),
        [0xfe, 0xff, ..] => Some(u16::from_be_bytes),
        _ => None,
    };
    if let Some(unit) = unit {
        let (pairs, _) = start.as_chunks::<2>();
        let mut units: Vec<u16> = pairs.iter().map(|pair| unit(*pair)).collect();
        // The chunk ends within a character.
        units.pop_if(|unit| (0xd800..0xdc00).contains(unit));
        return units.len() > 1 && char::decode_utf16(units).all(|c| c.is_ok_and(is_readable));
    }
    let text = match std::str::from_utf8(start) {
        Ok(text) => text,
        // The chunk ends within a character.
        Err(error) if error.error_len().is_none() => {
            std::str::from_utf8(&start[..error.valid_up_to()]).unwrap_or_default()
        }
        Err(_) => return false,
    };
    !text.is_empty() && text.chars().all(is_readable)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn believes_the_content_and_not_the_name() {
        let png = b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR";
        for (start, expected) in [
            (&png[..], "image/png"),
            (b"\xff\xd8\xff\xe0\0\x10JFIF", "image/jpeg"),
            (b"%PDF-1.7\n", "application/pdf"),
            (b"GIF89a\x01\0\x01\0", "image/gif"),
            // A screen recording of a Mac, and a voice message.
            (b"\0\0\0\x14ftypqt  \0\0\0\0qt  ", "video/quicktime"),
            (
                b"OggS\0\x02\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\x01\x13OpusHead\x01",
                "audio/ogg",
            ),
            (b"<!DOCTYPE html><script>alert(1)</script>", TEXT),
            (b"<svg xmlns=\"http://www.w3.org/2000/svg\"/>", TEXT),
            ("fn main() {} // größer\n".as_bytes(), TEXT),
            // Ends within a character.
            (&"schön".as_bytes()[..4], TEXT),
            (b"\xff\xfeN\0a\0m\0e\0\t\0\x3d\xd8", TEXT),
            (b"\xfe\xff\0N\0r", TEXT),
            (b"\xff\xfe\0\0\0\0", UNKNOWN),
            (b"PK\x03\x04\x14\0", UNKNOWN),
            (b"\x7fELF\x02\x01\x01\0", UNKNOWN),
            (b"MZ\x90\0", UNKNOWN),
            (b"\0\0\0\0", UNKNOWN),
            (b"", UNKNOWN),
        ] {
            assert_eq!(of(start), expected, "{:?}", String::from_utf8_lossy(start));
        }
        assert!(is_shown("image/png") && !is_shown("application/pdf") && !is_shown(TEXT));
    }
}
