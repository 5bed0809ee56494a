//! Finds the character encoding of a text.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::Encoding;
use mime::{CHARSET, Mime};

/// How much of a text is examined, counted from its first non-ASCII byte. It bounds the CPU time.
const EXAMINED_BYTES_MAX: usize = 16 * 1024;

/// The encoding in a media type such as `text/html; charset=Shift_JIS`.
pub fn declared(content_type: &str) -> Option<&'static Encoding> {
    let media_type: Mime = content_type.parse().ok()?;
    let label = media_type.get_param(CHARSET)?.as_str().trim_matches('\'');
    Encoding::for_label_no_replacement(label.as_bytes())
}

/// Guesses the encoding of a text that declares none. The text may end within a character.
pub fn guess(text: &[u8]) -> &'static Encoding {
    let length = Encoding::ascii_valid_up_to(text) + EXAMINED_BYTES_MAX;
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(text.get(..length).unwrap_or(text), false);
    detector.guess(None, Utf8Detection::Allow)
}
