//! The header `Upload-Metadata` of tus: names and values in base64, such as `filename cGxhbi5wZGY=`.
//! Pure.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use proto::v1::File;

/// What a client says of a new file. A value that is missing or malformed is empty, or 0.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Metadata {
    pub name: String,
    pub width: u32,
    pub height: u32,
    pub blurhash: String,
}

pub fn parse_metadata(header: &[u8]) -> Metadata {
    let header = String::from_utf8_lossy(header);
    let value = |wanted: &str| {
        let mut pairs = header.split(',').map(|pair| pair.trim().split_once(' '));
        let encoded = pairs
            .find_map(|pair| pair.filter(|(name, _)| *name == wanted))?
            .1;
        String::from_utf8(STANDARD.decode(encoded.trim()).ok()?).ok()
    };
    let pixels = |name| {
        value(name)
            .and_then(|number| number.parse().ok())
            .unwrap_or(0)
    };
    Metadata {
        name: value("filename").unwrap_or_default(),
        width: pixels("width"),
        height: pixels("height"),
        blurhash: value("blurhash").unwrap_or_default(),
    }
}

/// The header for what has been kept of a file's metadata.
pub fn format_metadata(file: &File) -> String {
    let pair = |name: &str, value: &str| format!("{name} {}", STANDARD.encode(value));
    let mut pairs = vec![pair("filename", &file.name)];
    for (name, pixels) in [("width", file.width), ("height", file.height)] {
        if pixels > 0 {
            pairs.push(pair(name, &pixels.to_string()));
        }
    }
    if !file.blurhash.is_empty() {
        pairs.push(pair("blurhash", &file.blurhash));
    }
    pairs.join(",")
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;
    use crate::files::properties::check_metadata;

    #[test]
    fn reads_metadata_and_tolerates_nonsense() {
        let described = |text: &str| {
            let file = parse_metadata(text.as_bytes());
            (file.name, file.width, file.height)
        };
        assert_eq!(
            described("filename TcOkcnoucG5n,width NjQw, height NDgw,is_confidential"),
            ("März.png".to_owned(), 640, 480)
        );
        assert_eq!(described("filename ???,width eA=="), (String::new(), 0, 0));
        assert_eq!(described(""), (String::new(), 0, 0));
    }

    proptest! {
        #![proptest_config(testkit::seeded!(1000))]

        #[test]
        fn returns_what_was_encoded_in_any_order(
            name in ".{0,40}",
            blurhash in "[ -~]{0,30}",
            width in any::<u32>(),
            height in any::<u32>(),
            first in 0..5_usize,
        ) {
            let mut pairs = [
                ("filename", name.clone()),
                ("xfilename", "another".to_owned()),
                ("width", width.to_string()),
                ("height", height.to_string()),
                ("blurhash", blurhash.clone()),
            ]
            .map(|(key, value)| format!("{key} {}", STANDARD.encode(value)));
            pairs.rotate_left(first);
            let expected = Metadata { name, width, height, blurhash };
            prop_assert_eq!(parse_metadata(pairs.join(",").as_bytes()), expected);
        }

        #[test]
        fn reads_a_pair_beside_any_bytes(
            before in vec(any::<u8>(), 0..60),
            after in "(,(width|height|blurhash) [A-Za-z0-9+/= ]{0,12}){0,4}",
        ) {
            let mut header = before;
            header.extend_from_slice(b",filename cGxhbi5wZGY=");
            header.extend_from_slice(after.as_bytes());
            prop_assert_eq!(parse_metadata(&header).name, "plan.pdf");
            check_metadata(&header);
        }
    }
}
