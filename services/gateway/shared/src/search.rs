//! The query language of the search field: words, "phrases", `-excluded`, `from:`, `in:`, `has:`,
//! `before:`, `after:` and `on:`. docs/protocol.md, section 1.1, describes it.
//!
//! In: the text that a user entered. Out: the query for a replica. Unknown operators are treated as
//! words; a query needs a word or a filter.

#[cfg(any(test, fuzzing))]
pub(crate) mod properties;

use std::ops::Range;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use proto::v1::SearchRequest;

use frames::ErrorCode;
use frames::ids::UserId;
use gateway_core::errors::Error;
use gateway_core::limits::SEARCH_CHARS_MAX;
use gateway_core::validate;

/// A parsed query.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SearchQuery {
    pub(crate) words: Vec<String>,
    pub(crate) excluded: Vec<String>,
    /// Only messages with files.
    pub(crate) has_file: bool,
    pub(crate) from: Option<String>,
    pub(crate) in_room: Option<String>,
    /// Only messages before this time, in milliseconds since 1970.
    pub(crate) before_ms: Option<u64>,
    /// Only messages at this time or later.
    pub(crate) after_ms: Option<u64>,
}

impl SearchQuery {
    fn is_filter_alone(&self) -> bool {
        let has_name = self
            .from
            .iter()
            .chain(&self.in_room)
            .any(|name| !name.is_empty());
        self.words.is_empty() && (has_name || self.before_ms.or(self.after_ms).is_some())
    }
}

/// `zone`: where the days in the query begin.
pub(crate) fn parse(input: &str, zone: &TimeZone) -> Result<SearchQuery, Error> {
    if input.chars().take(SEARCH_CHARS_MAX + 1).count() > SEARCH_CHARS_MAX {
        return Err(Error::new(
            ErrorCode::TooLarge,
            format!("q: must have at most {SEARCH_CHARS_MAX} characters"),
        ));
    }
    let mut query = SearchQuery::default();
    for token in tokens(input) {
        let Token {
            negated,
            operator,
            text,
        } = token;
        match operator.as_str() {
            "from" | "in" | "has" | "before" | "after" | "on" if negated => {
                return Err(Error::bad_request(
                    "q: only words can be excluded with -, not operators",
                ));
            }
            "from" => query.from = Some(text.trim_start_matches('@').to_owned()),
            "in" => query.in_room = Some(text.trim_start_matches('#').to_owned()),
            "has" if text.eq_ignore_ascii_case("file") => query.has_file = true,
            "has" => {
                return Err(Error::bad_request(format!(
                    "q: has:{text} is not a filter; did you mean has:file?"
                )));
            }
            "before" => query.before_ms = Some(day(&text, "before", zone)?.start),
            "after" => query.after_ms = Some(day(&text, "after", zone)?.start),
            "on" => {
                let day = day(&text, "on", zone)?;
                (query.after_ms, query.before_ms) = (Some(day.start), Some(day.end));
            }
            _ if negated => query.excluded.push(text),
            _ => query.words.push(text),
        }
    }
    let is_word = |word: &String| word.chars().any(char::is_alphanumeric);
    if !query.has_file && !query.is_filter_alone() && !query.words.iter().any(is_word) {
        return Err(Error::bad_request(
            "q: must have at least one word, or only filters such as from:ann",
        ));
    }
    Ok(query)
}

#[derive(Debug, Default)]
struct Token {
    negated: bool,
    operator: String,
    text: String,
}

const OPERATORS: [&str; 6] = ["from", "in", "has", "before", "after", "on"];

/// As keyboards and word processors of many languages write them. Any two belong together.
const QUOTES: [char; 14] = [
    '"', '“', '”', '„', '‟', '«', '»', '「', '」', '『', '』', '＂', '〝', '〞',
];

/// Phones turn a hyphen before a word into a dash.
const MINUS: [char; 3] = ['-', '–', '−'];

/// Splits the text at white space that is not within quotes. There may be a space behind the colon
/// of an operator.
fn tokens(input: &str) -> Vec<Token> {
    let (mut tokens, mut rest) = (Vec::new(), input.trim_start());
    while !rest.is_empty() {
        let mut token = Token::default();
        if let Some(after_token) = rest.strip_prefix(MINUS)
            && !after_token.starts_with(char::is_whitespace)
        {
            (token.negated, rest) = (true, after_token);
        }
        for operator in OPERATORS {
            let found = rest
                .get(..operator.len())
                .is_some_and(|word| word.eq_ignore_ascii_case(operator));
            let after_token = rest.get(operator.len()..).unwrap_or_default();
            if found && let Some(after_token) = after_token.strip_prefix([':', '：']) {
                // `on:call` is a word that people search for.
                let has_digit = after_token
                    .trim_start()
                    .starts_with(|c: char| c.is_ascii_digit());
                if operator == "on" && !has_digit {
                    break;
                }
                (token.operator, rest) = (operator.to_owned(), after_token.trim_start());
                break;
            }
        }
        let (text, after_token) = match rest.strip_prefix(QUOTES) {
            // The user may still be typing: a missing quote is added at the end.
            Some(quoted) => quoted.split_once(QUOTES).unwrap_or((quoted, "")),
            None => rest.split_once(char::is_whitespace).unwrap_or((rest, "")),
        };
        token.text = text.to_owned();
        rest = after_token.trim_start();
        if !token.text.trim().is_empty() {
            tokens.push(token);
        }
    }
    tokens
}

/// The times of a day such as `2026-11-26`, in milliseconds since 1970. It has 23 or 25 hours when
/// the clocks change.
fn day(text: &str, operator: &str, zone: &TimeZone) -> Result<Range<u64>, Error> {
    let start_ms = |date: Option<Date>| {
        // The end of the year 9999 has no timestamp.
        let start = date.and_then(|date| date.to_zoned_datetime(zone.clone()).ok());
        let ms = start.map_or(i64::MAX, |start| start.timestamp().as_millisecond());
        u64::try_from(ms).unwrap_or(0)
    };
    let date = date(text).filter(|date| date.year() >= 1970);
    let times = date.map(|date| start_ms(Some(date))..start_ms(date.tomorrow().ok()));
    times.ok_or_else(|| {
        Error::bad_request(format!(
            "q: {operator}: must be a date since 1970, such as 2026-11-26"
        ))
    })
}

/// Unlike the parser of the library, it accepts a month or a day with one digit.
fn date(text: &str) -> Option<Date> {
    let (year, rest) = text.split_once('-')?;
    let (month, day) = rest.split_once('-')?;
    Date::new(year.parse().ok()?, month.parse().ok()?, day.parse().ok()?).ok()
}

/// The request for the text of a search, without `cursor` and `limit`.
pub fn request(user: UserId, q: &str, time_zone: &str) -> Result<SearchRequest, Error> {
    validate::time_zone(time_zone)?;
    let zone = TimeZone::get(time_zone).unwrap_or(TimeZone::UTC);
    let query = parse(q, &zone)?;
    // On the wire, 0 stands for no limit.
    let limit_ms = |ms: Option<u64>| ms.map_or(0, |ms| ms.max(1));
    Ok(SearchRequest {
        user: user.0,
        words: query.words,
        without: query.excluded,
        from: query.from.unwrap_or_default(),
        in_room: query.in_room.unwrap_or_default(),
        before_ms: limit_ms(query.before_ms),
        after_ms: limit_ms(query.after_ms),
        has_file: query.has_file,
        ..Default::default()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(input: &str) -> Result<SearchQuery, Error> {
        super::parse(input, &TimeZone::UTC)
    }

    fn day(text: &str, operator: &str) -> Result<u64, Error> {
        Ok(super::day(text, operator, &TimeZone::UTC)?.start)
    }

    fn words(words: &[&str]) -> Vec<String> {
        words.iter().map(|word| (*word).to_owned()).collect()
    }

    #[test]
    fn parses_operators_and_quotes() {
        let query = parse(
            r#"lost "slot 48" from:"Ann Lee" In:#general -draft -"not this" after:2026-11-26 c++"#,
        );
        let query = query.unwrap();
        assert_eq!(query.words, words(&["lost", "slot 48", "c++"]));
        assert_eq!(query.excluded, words(&["draft", "not this"]));
        assert_eq!(query.from.as_deref(), Some("Ann Lee"));
        assert_eq!(query.in_room.as_deref(), Some("general"));
        assert_eq!(query.after_ms, Some(1_795_651_200_000));
        assert_eq!(parse("\"open").unwrap().words, words(&["open"]));
        assert_eq!(
            parse("http://x a:b").unwrap().words,
            words(&["http://x", "a:b"])
        );
        assert_eq!(parse("- a").unwrap().words, words(&["-", "a"]));
    }

    /// Property: a query means the same with the signs that phones and word processors put in.
    #[test]
    fn accepts_queries_as_people_type_them() {
        let plain = parse(r#""slot 48" from:Ben in:general -draft word"#).unwrap();
        for typed in [
            "„slot 48“ from: Ben in: #general –draft word",
            "“slot 48” From:  @Ben in:general −draft word",
            "«slot 48» from：Ben in：general -draft word",
            "「slot 48」 from:„Ben“ in:general -draft word",
        ] {
            assert_eq!(parse(typed).unwrap(), plain, "{typed}");
        }
        assert_eq!(parse("word from:").unwrap().from, None);
        assert!(parse("Has: file").unwrap().has_file);
        assert!(parse("has:wheels").is_err());
    }

    #[test]
    fn parses_only_valid_dates() {
        assert_eq!(day("1970-01-01", "x").unwrap(), 0);
        assert_eq!(day("2000-03-01", "x").unwrap(), 951_868_800_000);
        assert_eq!(day("2024-02-29", "x").unwrap(), 1_709_164_800_000);
        for invalid in [
            "",
            "2026",
            "2026-13-01",
            "2025-02-29",
            "1969-12-31",
            "2026-1-0",
            "x-y-z",
        ] {
            assert!(day(invalid, "x").is_err(), "{invalid}");
        }
    }

    #[test]
    fn takes_days_in_the_zone_of_the_caller() {
        const HOUR_MS: u64 = 3_600_000;
        let berlin = TimeZone::get("Europe/Berlin").unwrap();
        let times = |input| {
            let query = super::parse(input, &berlin).unwrap();
            (query.after_ms.unwrap(), query.before_ms.unwrap())
        };
        let start_ms = 1_795_651_200_000 - HOUR_MS;
        let whole_day = (start_ms, start_ms + 24 * HOUR_MS);
        assert_eq!(times("on:2026-11-26"), whole_day);
        assert_eq!(times("after:2026-11-26 before:2026-11-27"), whole_day);
        let (start_ms, end_ms) = times("on: 2026-10-25");
        assert_eq!(end_ms - start_ms, 25 * HOUR_MS, "summer time ends");
        assert_eq!(times("on:1970-01-01"), (0, 23 * HOUR_MS));
        assert!(times("on:9999-12-31").0 > start_ms);
        assert_eq!(parse("on:call").unwrap().words, words(&["on:call"]));
    }

    #[test]
    fn accepts_filters_alone_and_names_an_unknown_one() {
        for input in ["from:ann", "in:#lab -draft", "before:2026-01-01"] {
            assert!(parse(input).is_ok(), "{input:?}");
        }
        let refused = parse("has:link").unwrap_err().message;
        assert!(refused.starts_with("q: has:link is not a filter"));
    }

    #[test]
    fn rejects_queries_without_a_word_or_filter() {
        for input in ["", "  ", "from:@", "-word", "!!", "!! from:ann"] {
            assert!(parse(input).is_err(), "{input:?}");
        }
        let long = parse(&"x".repeat(SEARCH_CHARS_MAX + 1)).unwrap_err();
        assert_eq!(long.code, ErrorCode::TooLarge);
    }
}
