//! The name of a file in the header of its download, which no name can end.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

/// What RFC 8187 allows unencoded: `attr-char`.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'!')
    .remove(b'#')
    .remove(b'$')
    .remove(b'&')
    .remove(b'+')
    .remove(b'-')
    .remove(b'.')
    .remove(b'^')
    .remove(b'_')
    .remove(b'`')
    .remove(b'|')
    .remove(b'~');

/// The header `Content-Disposition`. `inline`: the browser may show the file.
pub fn disposition(name: &str, inline: bool) -> String {
    let kind = if inline { "inline" } else { "attachment" };
    let is_plain = |c: char| matches!(c, ' '..='~') && !matches!(c, '"' | '\\' | '%');
    let plain: String = name
        .chars()
        .map(|c| if is_plain(c) { c } else { '_' })
        .collect();
    // The plain one comes first: some programs read only that, and others stumble over the order.
    let encoded = utf8_percent_encode(name, ENCODED);
    format!("{kind}; filename=\"{plain}\"; filename*=UTF-8''{encoded}")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::files::properties::{check_disposition, check_stored_name};

    #[test]
    fn writes_names_in_every_script_into_the_header() {
        assert_eq!(
            disposition("Hafenplan März (100%) \"neu\".pdf", false),
            "attachment; filename=\"Hafenplan M_rz (100_) _neu_.pdf\"; \
             filename*=UTF-8''Hafenplan%20M%C3%A4rz%20%28100%25%29%20%22neu%22.pdf"
        );
        assert!(disposition("a.png", true).starts_with("inline; "));
    }

    /// Any text, and names that are cut near a dot, a space or a character of several bytes.
    fn name() -> impl Strategy<Value = String> {
        prop_oneof![
            "(?s).{0,40}",
            "(con|NUL|com1|[./ ]{0,3})[. ]{0,3}[a-z\u{202e}\"%]{0,6}",
            "(con|a)( {240,260}|[a. ]{240,260}|[aä図. ]{100,200})[.]?[a-z]{0,20}",
        ]
    }

    proptest! {
        #![proptest_config(testkit::seeded!(1000))]

        #[test]
        fn makes_any_name_safe_in_one_pass(sent in name()) {
            check_stored_name(&sent);
        }

        #[test]
        fn carries_any_name_through_the_header(sent in name()) {
            check_disposition(&sent);
        }
    }
}
