//! The type of a file, from its first bytes.
//!
//! Must hold: whatever a file claims to be, browsers get a type under which they run nothing. Pictures,
//! sounds, videos and PDF can be shown; all others are saved.

use html5gum::{Token, Tokenizer};

/// The type of a file that can only be saved.
pub const UNKNOWN: &str = "application/octet-stream";
/// Any text, also the source of a page.
const TEXT: &str = "text/plain";
pub const PDF: &str = "application/pdf";
pub const SVG: &str = "image/svg+xml";
/// The types of pictures that every browser shows.
pub const OF_BROWSERS: &[&str] = &["image/png", "image/jpeg", "image/gif", "image/webp"];

/// Enough for the licence and the declarations before the first element.
const SVG_PROLOG_BYTES_MAX: usize = 16 << 10;

/// The types of the crate `infer`, and the names that browsers know.
const KNOWN: &[(&str, &str)] = &[
    ("audio/aac", "audio/aac"),
    ("audio/m4a", "audio/mp4"),
    ("audio/mpeg", "audio/mpeg"),
    ("audio/ogg", "audio/ogg"),
    ("audio/opus", "audio/ogg"),
    ("audio/x-flac", "audio/flac"),
    ("audio/x-wav", "audio/wav"),
    ("image/avif", "image/avif"),
    ("image/bmp", "image/bmp"),
    ("image/gif", "image/gif"),
    ("image/heif", "image/heic"),
    ("image/jpeg", "image/jpeg"),
    ("image/png", "image/png"),
    ("image/tiff", "image/tiff"),
    ("image/webp", "image/webp"),
    ("video/mp4", "video/mp4"),
    ("video/quicktime", "video/quicktime"),
    ("video/webm", "video/webm"),
    ("video/x-m4v", "video/mp4"),
];

/// `start`: the first chunk, or the whole file.
pub fn of(start: &[u8]) -> &'static str {
    // A PDF can consist of letters alone.
    if start.starts_with(b"%PDF-") {
        return PDF;
    }
    // Text comes before the signatures, because many are letters: `MZ`, `BM`, `ID3`.
    if is_text_in_bytes(start) {
        return if is_svg(start) { SVG } else { TEXT };
    }
    let found = infer::get(start).map(|kind| kind.mime_type());
    let known = KNOWN.iter().find(|(inferred, _)| Some(*inferred) == found);
    match known {
        Some((_, "image/bmp")) if !has_bmp_header(start) => UNKNOWN,
        Some((_, "video/mp4" | "video/quicktime")) if is_mp4_sound(start) => "audio/mp4",
        Some((_, "video/webm")) if is_webm_sound(start) => "audio/webm",
        Some((_, name)) => name,
        None if is_utf16(start) => TEXT,
        None => UNKNOWN,
    }
}

/// Whether a browser may show it in a tab. SVG can contain scripts, so it is saved instead. An
/// `<img>` shows it nevertheless, and never runs them.
pub fn is_shown(media_type: &str) -> bool {
    let kinds = ["image/", "audio/", "video/", PDF];
    media_type != SVG && kinds.iter().any(|kind| media_type.starts_with(kind))
}

/// Controls that texts contain: white space, the end of a file of DOS, and the colours of a terminal.
fn is_readable(c: char) -> bool {
    !c.is_control() || c.is_whitespace() || matches!(c, '\u{1a}' | '\u{1b}')
}

/// UTF-8, the code pages of Windows and Shift-JIS all use the bytes below 32 for controls only. The
/// reader has to find out which of them it is, so the type names no charset.
fn is_text_in_bytes(start: &[u8]) -> bool {
    let fits = |byte: &u8| !byte.is_ascii() || is_readable(char::from(*byte));
    !start.is_empty() && start.iter().all(fits)
}

fn is_utf16(start: &[u8]) -> bool {
    let (pairs, _) = start.as_chunks::<2>();
    let orders: [fn([u8; 2]) -> u16; 2] = [u16::from_le_bytes, u16::from_be_bytes];
    orders.into_iter().any(|unit| {
        let mut units: Vec<u16> = pairs.iter().map(|pair| unit(*pair)).collect();
        // The chunk ends within a character.
        units.pop_if(|unit| (0xd800..0xdc00).contains(unit));
        // Most pairs of bytes are some character. Without a byte order mark, it takes the spaces,
        // digits and line ends that a text has in any script.
        let ascii = units.iter().filter(|unit| **unit < 0x80).count();
        let is_likely = units.first() == Some(&0xfeff) || ascii * 32 >= units.len();
        let is_long = units.len() > 1;
        is_likely && is_long && char::decode_utf16(units).all(|c| c.is_ok_and(is_readable))
    })
}

/// Whether the first element is `svg`, with the namespace without which browsers draw nothing.
fn is_svg(start: &[u8]) -> bool {
    let text = String::from_utf8_lossy(&start[..start.len().min(SVG_PROLOG_BYTES_MAX)]);
    let text = text.trim_start_matches('\u{feff}').trim_start();
    let first = Tokenizer::new(text)
        .flatten()
        .find_map(|token| match token {
            Token::StartTag(tag) => Some(tag),
            _ => None,
        });
    text.starts_with('<')
        && first.is_some_and(|tag| {
            let mut names = tag.attributes.keys();
            tag.name.as_slice() == b"svg" && names.any(|name| name.as_slice() == b"xmlns")
        })
}

/// Its signature has two bytes only. The size of the second header is one of a few.
fn has_bmp_header(start: &[u8]) -> bool {
    matches!(
        start.get(14..18),
        Some([12 | 40 | 52 | 56 | 64 | 108 | 124, 0, 0, 0])
    )
}

/// Voice recorders use the same signature as cameras, so only the tracks tell a sound from a video. They are
/// listed in the box `moov`, which a large file may have after its first chunk.
fn is_mp4_sound(mut rest: &[u8]) -> bool {
    while let Some(size) = rest
        .first_chunk()
        .map(|size| u32::from_be_bytes(*size) as usize)
        && let Some(found) = rest.split_off(..size.max(8))
    {
        if &found[4..8] == b"moov" {
            let has_track = |kind: &[u8]| {
                let mut places = found.windows(16);
                places.any(|place| place.starts_with(b"hdlr") && place.ends_with(kind))
            };
            return has_track(b"soun") && !has_track(b"vide");
        }
    }
    false
}

/// Each track names its codec, such as `A_OPUS` or `V_VP9`, before the first cluster of frames.
fn is_webm_sound(start: &[u8]) -> bool {
    const CLUSTER: &[u8] = b"\x1f\x43\xb6\x75";
    const CODEC_ID: u8 = 0x86;
    // The index at the beginning also contains the id of a cluster, so the search starts at the first codec.
    let places = start.windows(4);
    let codec = |place: &[u8]| match *place {
        [CODEC_ID, 0x80..=0xbf, kind @ (b'A' | b'V'), b'_'] => Some(kind),
        _ => None,
    };
    let mut kinds = places
        .skip_while(|place| codec(place).is_none())
        .take_while(|place| *place != CLUSTER)
        .filter_map(codec);
    kinds.next() == Some(b'A') && kinds.all(|kind| kind == b'A')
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
            (b"<svg xmlns=\"http://www.w3.org/2000/svg\"/>", SVG),
            (b"<?xml version='1.0'?>\n<!-- a -->\n<svg xmlns='x'>", SVG),
            (b"<html><svg xmlns='x'/></html>", TEXT),
            (b"An icon: <svg xmlns='x'/>", TEXT),
            (b"BM\x46\0\0\0\0\0\0\0\x36\0\0\0\x28\0\0\0", "image/bmp"),
            (b"BM\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0", UNKNOWN),
            (b"II*\0\x08\0\0\0\x0e\0\0\x01", "image/tiff"),
            (b"\0\0\0\x18ftypheic\0\0\0\0mif1heic", "image/heic"),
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
        assert!(is_shown("image/png") && is_shown(PDF));
        assert!(!is_shown(TEXT) && !is_shown(SVG) && !is_shown(UNKNOWN));
    }

    #[test]
    fn tells_a_sound_from_a_video_by_its_tracks() {
        let mp4 = |kinds: &[&str]| {
            let tracks: String = kinds
                .iter()
                .map(|kind| format!("\0\0\0\x14hdlr\0\0\0\0\0\0\0\0{kind}"))
                .collect();
            let size = (8 + tracks.len() as u32).to_be_bytes();
            [
                b"\0\0\0\x10ftypisom\0\0\0\0".as_slice(),
                &size,
                b"moov",
                tracks.as_bytes(),
            ]
            .concat()
        };
        assert_eq!(of(&mp4(&["soun"])), "audio/mp4");
        let both = mp4(&["soun", "vide"]);
        assert_eq!(of(&both), "video/mp4");
        assert_eq!(of(&both[..both.len() - 4]), "video/mp4");

        let webm = |tracks: &[u8]| {
            // The frames contain the id of a video codec by chance.
            [
                b"\x1a\x45\xdf\xa3\x42\x82\x84webm".as_slice(),
                &[0; 256],
                tracks,
                b"\x1f\x43\xb6\x75\x86\x85V_",
            ]
            .concat()
        };
        assert_eq!(of(&webm(b"\x86\x86A_OPUS")), "audio/webm");
        assert_eq!(of(&webm(b"\x86\x86A_OPUS\x86\x85V_VP9")), "video/webm");
    }

    #[test]
    fn recognises_text_as_spreadsheets_and_editors_save_it() {
        use encoding_rs::{SHIFT_JIS, UTF_8, WINDOWS_1251, WINDOWS_1252};
        for (encoding, text) in [
            (WINDOWS_1252, "Name;Größe\r\nMüller;5 €\r\n"),
            (WINDOWS_1251, "Имя;Город\r\nИван;Москва\r\n"),
            (SHIFT_JIS, "名前,都市\r\n田中,東京\r\n"),
            (UTF_8, "MZ;Mainz\n"),
            (UTF_8, "BMW;München\n"),
            (UTF_8, "ID3,Title\n"),
            (UTF_8, "GIF or PNG?\n"),
            (UTF_8, "%PDF is how they begin\n"),
        ] {
            assert_eq!(of(&encoding.encode(text).0), TEXT, "{text}");
            for text in [text.to_owned(), format!("\u{feff}{text}")] {
                for bytes in [u16::to_le_bytes, u16::to_be_bytes] {
                    let saved: Vec<u8> = text.encode_utf16().flat_map(bytes).collect();
                    assert_eq!(of(&saved), TEXT, "{text} in UTF-16");
                }
            }
        }
    }
}
