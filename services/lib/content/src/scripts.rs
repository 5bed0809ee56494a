//! Rules for text without spaces between words, such as Chinese and Japanese, and for right-to-left text.
//!
//! The web app has the same rules in web/src/core/markdown: inline.ts, address.ts and direction.ts.

/// A letter of Thai, Lao, Burmese, Khmer, Korean, Chinese or Japanese, or their punctuation.
pub(crate) const fn is_unspaced(c: char) -> bool {
    matches!(
        c,
        '\u{e00}'..='\u{eff}'
            | '\u{1000}'..='\u{109f}'
            | '\u{1100}'..='\u{11ff}'
            | '\u{1780}'..='\u{17ff}'
            | '\u{3001}'..='\u{30ff}'
            | '\u{3130}'..='\u{318f}'
            | '\u{3400}'..='\u{9fff}'
            | '\u{ac00}'..='\u{d7af}'
            | '\u{f900}'..='\u{faff}'
            | '\u{ff01}'..='\u{ff9f}'
            | '\u{20000}'..='\u{3ffff}'
    )
}

/// Cuts off the sentence that continues without a space after a URL's host name, as in `https://a.example에서`, or
/// after a formatting sign. A path may contain any script.
pub fn without_sentence(url: &str) -> &str {
    let host_start = url.find("://").map_or(0, |at| at + 3);
    let rest = &url[host_start..];
    let after = rest.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || ".-:".contains(c));
    let is_host = rest[..rest.len() - after.len()]
        .rsplit_once(['.', ':'])
        .is_some_and(|(_, last)| last.len() >= 2);
    // In `www.abc商店.example`, the host name goes on.
    let has_more_labels = after
        .find(['.', '/'])
        .and_then(|at| after[at..].strip_prefix('.'))
        .is_some_and(|label| label.starts_with(|c: char| c.is_ascii_alphabetic()));
    if is_host && after.starts_with(is_unspaced) && !has_more_labels {
        return &url[..url.len() - after.len()];
    }
    let mut starts = url.match_indices(is_unspaced).map(|(at, _)| &url[..at]);
    starts
        .find(|before| before.ends_with('*') || before.ends_with("~~"))
        .map_or(url, |before| before.trim_end_matches(['*', '~']))
}

/// Whether most letters are Arabic, Hebrew or of another right-to-left script. Code, URLs and mentions do not count.
pub fn is_right_to_left(markdown: &str) -> bool {
    let words = markdown
        .split('`')
        .step_by(2)
        .flat_map(str::split_whitespace);
    let letters = words
        .filter(|word| !word.contains("://") && !word.contains(['@', '＠']))
        .flat_map(str::chars)
        .filter(|c| c.is_alphabetic());
    let lead = letters.map(|c| match c {
        '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}' => 1,
        _ => -1,
    });
    lead.sum::<i64>() > 0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ends_a_url_where_the_sentence_continues() {
        for (url, sentence) in [
            ("https://a.example", "を見て"),
            ("http://localhost:3000", "에서"),
            ("https://a.example/x", "**を見て"),
            ("https://www.abc商店.example/C言語", ""),
            ("https://例え.example/~田中", ""),
        ] {
            assert_eq!(without_sentence(&format!("{url}{sentence}")), url);
        }
    }

    #[test]
    fn takes_the_direction_from_most_letters() {
        assert!(is_right_to_left("API الجديد جاهز"));
        assert!(is_right_to_left("@Ann `npm install` https://a.example כן"));
        assert!(!is_right_to_left("שלום means hello"));
    }
}
