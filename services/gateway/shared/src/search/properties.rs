//! What holds for every text in the search field.

use jiff::ZonedDateTime;

use super::{is_searchable, parse};

const DAY_MS: u64 = 24 * 60 * 60 * 1000;

pub(crate) fn check_query(input: &str) {
    let query = match parse(input, &ZonedDateTime::default()) {
        Ok(query) => query,
        Err(error) => {
            assert!(error.message.starts_with("q: ") && !error.is_temporary());
            return;
        }
    };
    // Otherwise the replica would have nothing to look for.
    let has_word = query.words.concat().contains(is_searchable);
    assert!(query.has_file || query.is_filter_alone() || has_word);
    for word in query.words.iter().chain(&query.excluded) {
        assert!(!word.trim().is_empty() && input.contains(word.as_str()));
    }
    for day_ms in [query.before_ms, query.after_ms].into_iter().flatten() {
        assert!(day_ms.is_multiple_of(DAY_MS) || day_ms == i64::MAX.cast_unsigned());
    }
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, UNIX_EPOCH};

    use proptest::collection::vec;
    use proptest::option;
    use proptest::prelude::*;
    use proptest::sample::select;

    use super::super::{MINUS, QUOTES, SearchQuery};
    use super::*;

    const PHRASE: &str = "[a-zäß日]{1,6}( [a-z0-9:+-]{1,6})?";
    const PIECES: &str = "from: In: has: has:file before: after： on: - – \" „ 」 @ # : a ä 日 İ \u{3000} \t \
                          is: with: during: today week dec thread 🎉 \
                          2026-11-26 2024-02-30 9999-12-31 18446744073709551615-1-1 1970-0-0";
    /// 9999-12-30: timestamps end before that year does.
    const LAST_DAY: u64 = 2_932_895;

    /// A day since 1970, by the calendar of another library.
    fn date(day: u64) -> String {
        const MONTHS: &str = "JanFebMarAprMayJunJulAugSepOctNovDec";
        // Such as `Thu, 26 Nov 2026 00:00:00 GMT`.
        let text = httpdate::fmt_http_date(UNIX_EPOCH + Duration::from_millis(day * DAY_MS));
        let month = MONTHS.find(&text[8..11]).unwrap() / 3 + 1;
        format!("{}-{month:02}-{}", &text[12..16], &text[5..7])
    }

    proptest! {
        #![proptest_config(testkit::seeded!(256))]

        #[test]
        fn reads_a_query_back_however_it_is_typed(
            (words, excluded) in (vec(PHRASE, 1..4), vec(PHRASE, 0..3)),
            (from, in_room) in (option::of(PHRASE), option::of(PHRASE)),
            (before, after) in (option::of(0..=LAST_DAY), option::of(0..50_000_u64)),
            has_file in any::<bool>(),
            (open, close) in (select(QUOTES.to_vec()), select(QUOTES.to_vec())),
            minus in select(MINUS.to_vec()),
            colon in select(vec![":", ": ", "："]),
        ) {
            let quoted = |text: &String| match text.contains(' ') {
                true => format!("{open}{text}{close}"),
                false => text.clone(),
            };
            let mut typed: Vec<String> = Vec::new();
            typed.extend(from.iter().map(|name| format!("From{colon}{}", quoted(name))));
            typed.extend(before.map(|day| format!("before{colon}{}", date(day))));
            typed.extend(words.iter().map(quoted));
            typed.extend(in_room.iter().map(|name| format!("in{colon}{}", quoted(name))));
            typed.extend(excluded.iter().map(|text| format!("{minus}{}", quoted(text))));
            typed.extend(after.map(|day| format!("after{colon}{}", date(day))));
            typed.extend(has_file.then(|| format!("has{colon}file")));
            let typed = typed.join(" ");
            let expected = SearchQuery {
                exact: (0..).zip(&words).filter(|(_, word)| word.contains(' ')).map(|one| one.0).collect(),
                words,
                excluded,
                has_file,
                from,
                in_room,
                before_ms: before.map(|day| day * DAY_MS),
                after_ms: after.map(|day| day * DAY_MS),
                ..SearchQuery::default()
            };
            assert_eq!(parse(&typed, &ZonedDateTime::default()), Ok(expected), "{typed}");
        }

        #[test]
        fn makes_a_query_or_a_clear_error_of_any_text(
            pieces in vec((select(PIECES.split(' ').collect::<Vec<_>>()), " ?"), 0..12),
        ) {
            let pieces = pieces.iter().map(|(piece, space)| format!("{piece}{space}"));
            check_query(&pieces.collect::<String>());
        }
    }
}
