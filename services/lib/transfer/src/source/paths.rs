//! The paths in an archive, as the programs of different systems write them.

use encoding_rs::{BIG5, EUC_KR, GBK, IBM866, MACINTOSH, SHIFT_JIS, WINDOWS_1251, WINDOWS_1252};
use unicode_normalization::UnicodeNormalization as _;

/// The upper half of code page 437, in which ZIP has its names unless a flag says otherwise.
const CP437: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u{a0}";

/// The upper half of code page 850, which Windows uses instead in Western Europe.
const CP850: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u{ad}±‗¾¶§÷¸°¨·¹³²■\u{a0}";

/// What a name may mean, the most likely first. Nothing says in which code page Windows has written it.
pub(super) fn readings(raw: &[u8]) -> Vec<String> {
    let texts = match str::from_utf8(raw) {
        Ok(text) if text.is_ascii() => vec![text.to_owned()],
        Ok(text) => std::iter::once(text.to_owned())
            .chain(misread(text))
            .collect(),
        Err(_) => {
            let letter = |page: &str, byte: &u8| {
                byte.checked_sub(128)
                    .and_then(|at| page.chars().nth(at.into()))
                    .unwrap_or_else(|| char::from(*byte))
            };
            let pages = [
                WINDOWS_1252,
                SHIFT_JIS,
                IBM866,
                WINDOWS_1251,
                GBK,
                EUC_KR,
                BIG5,
                MACINTOSH,
            ];
            let others = pages
                .into_iter()
                .filter_map(|page| page.decode_without_bom_handling_and_without_replacement(raw));
            [CP437, CP850]
                .into_iter()
                .map(|page| {
                    raw.iter()
                        .map(|byte| letter(page, byte))
                        .collect::<String>()
                })
                .chain(others.map(Into::into))
                .collect()
        }
    };
    texts.iter().map(|text| normal(text)).collect()
}

/// The UTF-8 names that a program may have unpacked as if they were in a legacy code page.
fn misread(text: &str) -> impl Iterator<Item = String> {
    let text: String = text.nfc().collect();
    let dos = [CP437, CP850].map(|page| {
        let byte = |c: char| match c.is_ascii() {
            true => u8::try_from(c).ok(),
            false => u8::try_from(128 + page.chars().position(|known| known == c)?).ok(),
        };
        text.chars().map(byte).collect::<Option<Vec<u8>>>()
    });
    let others = [
        WINDOWS_1252,
        MACINTOSH,
        IBM866,
        WINDOWS_1251,
        SHIFT_JIS,
        GBK,
    ]
    .map(|page| {
        let (bytes, _, has_errors) = page.encode(&text);
        (!has_errors).then(|| bytes.into_owned())
    });
    dos.into_iter()
        .chain(others)
        .filter_map(|bytes| String::from_utf8(bytes?).ok())
}

/// With `/` between its parts, and with the letters composed that macOS takes apart.
pub(super) fn normal(path: &str) -> String {
    let parts = path.split(['/', '\\']).enumerate();
    let parts: Vec<&str> = parts
        .filter(|(at, part)| *part != "." && (*at == 0 || !part.is_empty()))
        .map(|(_, part)| part)
        .collect();
    parts.join("/").nfc().collect()
}

pub(super) fn leaves_the_archive(path: &str) -> bool {
    let has_drive =
        matches!(path.as_bytes(), [letter, b':', b'/', ..] if letter.is_ascii_alphabetic());
    path.starts_with('/') || has_drive || path.split('/').any(|part| part == "..")
}

/// Whether macOS or Windows has added the file.
pub(super) fn is_litter(path: &str) -> bool {
    let is_added = |part: &str| {
        part.starts_with("._")
            || ["__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini"].contains(&part)
    };
    path.split('/').any(is_added)
}

/// The folder with its slash, and the name.
pub(super) fn split(path: &str) -> (&str, &str) {
    path.split_at(path.rfind('/').map_or(0, |at| at + 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_a_name_however_it_was_packed() {
        assert_eq!([CP437, CP850].map(|page| page.chars().count()), [128; 2]);
        for (raw, meant) in [
            ("./bu\u{308}ro//a.json".as_bytes(), "büro/a.json"),
            (b"b\x81ro\\a.json", "büro/a.json"),
            (b"b\xfcro/a.json", "büro/a.json"),
            ("b├╝ro/a.json".as_bytes(), "büro/a.json"),
            ("caf├®".as_bytes(), "café"),
            ("cafÃ©".as_bytes(), "café"),
            ("caf√©".as_bytes(), "café"),
            ("caf├й".as_bytes(), "café"),
            (b"s\x9b", "sø"),
            (b"\x95\x5c/a.json", "表/a.json"),
            (b"\xaf\xae\xe0\xe2/a.json", "порт/a.json"),
        ] {
            assert!(
                readings(raw).contains(&meant.to_owned()),
                "{meant}: {:?}",
                readings(raw)
            );
        }
    }

    #[test]
    fn knows_paths_that_leave() {
        for path in [
            "../a",
            "a/../../b",
            "/etc/passwd",
            "C:\\a",
            "a\\..\\b",
            "\\\\host\\a",
        ] {
            assert!(leaves_the_archive(&normal(path)), "{path}");
        }
        assert!(!leaves_the_archive(&normal("a..b/..c")));
    }
}
