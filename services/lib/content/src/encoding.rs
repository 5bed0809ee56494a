//! Finds the character encoding of a text.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::Encoding;
use mime::{CHARSET, Mime};

/// How much of a text is examined, counted from its first non-ASCII byte. It bounds the CPU time.
const EXAMINED_BYTES_MAX: usize = 16 * 1024;

/// The encoding in a media type such as `text/html; charset=Shift_JIS`.
pub fn declared(content_type: &str) -> Option<&'static Encoding> {
    // `mime` rejects the space that HTTP allows before a semicolon.
    let media_type: Mime = content_type.replace(' ', "").parse().ok()?;
    let label = media_type.get_param(CHARSET)?.as_str().trim_matches('\'');
    Encoding::for_label_no_replacement(label.as_bytes())
}

/// Guesses the encoding of a text that declares none. If it `is_cut`, it may end within a character.
pub fn guess(text: &[u8], is_cut: bool) -> &'static Encoding {
    let length = Encoding::ascii_valid_up_to(text) + EXAMINED_BYTES_MAX;
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    let is_last = !is_cut && text.len() <= length;
    detector.feed(text.get(..length).unwrap_or(text), is_last);
    detector.guess(None, Utf8Detection::Allow)
}

/// Decodes the start of a text file. If the file `is_cut`, an incomplete last character is left out.
pub fn decode_start(bytes: &[u8], is_cut: bool) -> String {
    // The decoder lets a byte order mark override the guess.
    let mut decoder = guess(bytes, is_cut).new_decoder();
    let capacity = decoder.max_utf8_buffer_length(bytes.len());
    let mut text = String::with_capacity(capacity.unwrap_or_default());
    let _ = decoder.decode_to_string(bytes, &mut text, !is_cut);
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_a_charset_after_a_space() {
        let found = declared("application/json ; charset=windows-1251");
        assert_eq!(found, Some(encoding_rs::WINDOWS_1251));
    }

    /// Each text as a short file, and as a long one that is cut at five bytes in a row.
    #[test]
    fn decodes_short_and_cut_files() {
        let cases = include_str!("../../../../tests/support/cases/encodings.json");
        let cases: Vec<(String, String)> = serde_json::from_str(cases).unwrap();
        for (label, short) in cases {
            let own = Encoding::for_label(label.as_bytes()).unwrap();
            let long: String = (0..900).map(|line| format!("{line};{short}\r\n")).collect();
            let encode = |text: &str| {
                let marked = format!("\u{feff}{text}");
                let units = || marked.encode_utf16();
                [
                    own.encode(text).0.into_owned(),
                    text.into(),
                    marked.clone().into(),
                    units().flat_map(u16::to_le_bytes).collect(),
                    units().flat_map(u16::to_be_bytes).collect::<Vec<u8>>(),
                ]
            };
            for bytes in encode(&short) {
                assert_eq!(decode_start(&bytes, false), short, "{label}");
            }
            for bytes in encode(&long) {
                for length in 3996..=4000 {
                    let start = decode_start(&bytes[..length], true);
                    assert!(start.len() > 1000 && long.starts_with(&start), "{start}");
                }
            }
        }
    }
}
