//! The query language of the search field: words, "phrases", `OR`, `-excluded`, and filters such
//! as `from:ann`. docs/use/search.md describes it.
//!
//! In: the text that a user entered. Out: the query for a replica. Unknown operators are treated as
//! words; a query needs a word or a filter.

mod period;
#[cfg(any(test, fuzzing))]
pub(crate) mod properties;

use std::ops::Range;

use content::emoji::with_emoji;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use proto::Reason;
use proto::limits::SEARCH_WORDS_MAX;
use proto::v1::{SearchFilter, SearchRequest};

use crate::api::validate;
use crate::limits::SEARCH_CHARS_MAX;
use frames::ErrorCode;
use frames::ids::UserId;
use gateway_core::errors::Error;

/// A parsed query.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SearchQuery {
    pub(crate) words: Vec<String>,
    /// The indexes of the `words` in quotes, and of those after `OR`.
    pub(crate) exact: Vec<u32>,
    pub(crate) alternatives: Vec<u32>,
    pub(crate) excluded: Vec<String>,
    /// Only messages with files.
    pub(crate) has_file: bool,
    pub(crate) filters: Vec<SearchFilter>,
    pub(crate) with: Option<String>,
    pub(crate) reaction: Option<String>,
    /// The words that look like filters.
    pub(crate) unknown_filters: Vec<String>,
    pub(crate) from: Option<String>,
    pub(crate) in_room: Option<String>,
    /// Only messages before this time, in milliseconds since 1970.
    pub(crate) before_ms: Option<u64>,
    /// Only messages at this time or later.
    pub(crate) after_ms: Option<u64>,
}

impl SearchQuery {
    fn add_word(&mut self, token: Token) {
        if !token.quoted && looks_like_filter(&token.text) {
            self.unknown_filters.push(token.text.clone());
        }
        if token.negated {
            self.excluded.push(token.text);
        } else {
            self.exact.extend(token.quoted.then_some(self.next_index()));
            self.words.push(token.text);
        }
    }

    fn next_index(&self) -> u32 {
        u32::try_from(self.words.len()).unwrap_or(u32::MAX)
    }

    fn add_filter(&mut self, operator: &str, text: &str, now: &ZonedDateTime) -> Result<(), Error> {
        let set_once = |field: &mut Option<String>, value: &str| {
            match field
            .replace(value.to_owned())
        {
            None => Ok(()),
            Some(first) => Err(Error::bad_request(format!(
                "q: {operator}:{first} and {operator}:{value} cannot be combined; remove one of them"
            )).because(Reason::SEARCH_FILTER_CONFLICT)),
        }
        };
        match (operator, text.to_ascii_lowercase().as_str()) {
            ("from", _) => self.from = Some(text.trim_start_matches('@').to_owned()),
            ("in", _) => self.in_room = Some(text.trim_start_matches('#').to_owned()),
            ("with", _) => set_once(&mut self.with, text.trim_start_matches('@'))?,
            ("has", "file" | "files" | "attachment") => self.has_file = true,
            ("has", emoji) if is_reaction(emoji) => set_once(&mut self.reaction, emoji)?,
            ("has" | "is", _) => self.filters.push(filter(text).ok_or_else(|| {
                Error::bad_request(format!(
                    "q: {operator}:{text} is not a filter; use has:file, has:image, has:link, has:pin or has:reaction"
                )).because(Reason::SEARCH_FILTER_UNKNOWN).with_param(&format!("{operator}:{text}"))
            })?),
            _ => {
                let Range { start, end } = period::times(text, now).ok_or_else(|| {
                    Error::bad_request(format!(
                        "q: {operator}: must be a date since 1970, such as 2026-11-26, 2026-11 or yesterday"
                    )).because(Reason::SEARCH_INVALID_DATE).with_param(operator)
                })?;
                let (after_ms, before_ms) = match operator {
                    "before" => (None, Some(start)),
                    // Unlike in Slack, this includes the day.
                    "after" if period::is_numeric_day(text) => (Some(start), None),
                    "after" => (Some(end), None),
                    _ => (Some(start), Some(end)),
                };
                self.after_ms = self.after_ms.max(after_ms);
                self.before_ms = self.before_ms.into_iter().chain(before_ms).min();
            }
        }
        Ok(())
    }

    fn is_filter_alone(&self) -> bool {
        let has_name = self
            .from
            .iter()
            .chain(&self.in_room)
            .chain(&self.with)
            .chain(&self.reaction)
            .any(|name| !name.is_empty());
        self.words.is_empty()
            && (has_name || !self.filters.is_empty() || self.before_ms.or(self.after_ms).is_some())
    }
}

/// `now`: the time in the zone of the user.
pub(crate) fn parse(input: &str, now: &ZonedDateTime) -> Result<SearchQuery, Error> {
    if input.chars().take(SEARCH_CHARS_MAX + 1).count() > SEARCH_CHARS_MAX {
        return Err(Error::new(
            ErrorCode::TooLarge,
            format!("q: must have at most {SEARCH_CHARS_MAX} characters"),
        ));
    }
    let mut query = SearchQuery::default();
    let mut tokens = tokens(input, now).into_iter().peekable();
    // Whether the previous token can be one side of `OR`. `None` at the start and after `OR`.
    let mut follows_word = None;
    while let Some(token) = tokens.next() {
        let is_or = token.is_word() && !token.quoted && token.text == "OR";
        if is_or && let (Some(left), Some(right)) = (follows_word, tokens.peek()) {
            match (left, right.is_word()) {
                (true, true) => {
                    query.alternatives.push(query.next_index());
                    follows_word = None;
                    continue;
                }
                (false, false) => {
                    return Err(Error::bad_request(
                        "q: OR joins words or phrases, not filters; search for each separately",
                    )
                    .because(Reason::SEARCH_FILTER_IN_OR));
                }
                // As in `Portland OR from:ann`.
                _ => {}
            }
        }
        follows_word = Some(token.is_word());
        match token.operator {
            Some(_) if token.negated => {
                return Err(Error::bad_request(
                    "q: only words can be excluded with -, not operators",
                )
                .because(Reason::SEARCH_FILTER_NEGATED));
            }
            Some(operator) => query.add_filter(operator, &token.text, now)?,
            None => query.add_word(token),
        }
    }
    // Replicas ignore further words. That only widens a search, unless they are alternatives.
    if !query.alternatives.is_empty() && query.words.len() > SEARCH_WORDS_MAX {
        return Err(Error::bad_request(format!(
            "q: a search with OR can have at most {SEARCH_WORDS_MAX} words or phrases"
        ))
        .because(Reason::SEARCH_TOO_MANY_WORDS));
    }
    let is_word = |word: &String| word.contains(is_searchable);
    if !query.has_file && !query.is_filter_alone() && !query.words.iter().any(is_word) {
        return Err(Error::bad_request(
            "q: must have at least one word, or only filters such as from:ann",
        )
        .because(Reason::SEARCH_EMPTY));
    }
    Ok(query)
}

/// The filter for a value of `has:` or `is:`.
fn filter(value: &str) -> Option<SearchFilter> {
    Some(match value.to_ascii_lowercase().as_str() {
        "link" | "links" => SearchFilter::Link,
        "image" | "images" => SearchFilter::Image,
        "pin" | "pinned" => SearchFilter::Pinned,
        "reaction" | "reactions" => SearchFilter::Reaction,
        "thread" => SearchFilter::Thread,
        "saved" => SearchFilter::Saved,
        "dm" => SearchFilter::Direct,
        _ => return None,
    })
}

fn is_reaction(text: &str) -> bool {
    text.contains(is_symbol) || text.len() > 2 && text.starts_with(':') && text.ends_with(':')
}

/// Unicode's blocks of symbols and emoji.
const fn is_symbol(c: char) -> bool {
    matches!(c, '\u{2190}'..='\u{2bff}' | '\u{1f000}'..='\u{1faff}')
}

fn is_searchable(c: char) -> bool {
    c.is_alphanumeric() || is_symbol(c)
}

/// True for `to:me` and `hasmy::eyes:`, but not for `http://host`, `std::fs` or `12:30`.
fn looks_like_filter(word: &str) -> bool {
    word.split_once(':').is_some_and(|(name, value)| {
        let is_value = value.starts_with(|c: char| c.is_alphabetic() || "@#\"".contains(c));
        name.len() > 1
            && name.bytes().all(|byte| byte.is_ascii_alphabetic())
            && (is_value || is_reaction(value))
    })
}

#[derive(Debug, Default)]
struct Token {
    negated: bool,
    quoted: bool,
    operator: Option<&'static str>,
    text: String,
}

impl Token {
    /// Whether it is a word or phrase to find.
    fn is_word(&self) -> bool {
        self.operator.is_none() && !self.negated && self.text.contains(is_searchable)
    }
}

const OPERATORS: [&str; 9] = [
    "from", "in", "with", "has", "is", "before", "after", "on", "during",
];

/// As keyboards and word processors of many languages write them. Any two belong together.
const QUOTES: [char; 14] = [
    '"', '“', '”', '„', '‟', '«', '»', '「', '」', '『', '』', '＂', '〝', '〞',
];

/// Phones turn a hyphen before a word into a dash.
const MINUS: [char; 3] = ['-', '–', '−'];

/// Splits the text at white space that is not within quotes. There may be a space behind the colon
/// of an operator.
fn tokens(input: &str, now: &ZonedDateTime) -> Vec<Token> {
    let (mut tokens, mut rest) = (Vec::new(), input.trim_start());
    while !rest.is_empty() {
        let mut token = Token::default();
        if let Some(after_token) = rest.strip_prefix(MINUS)
            && !after_token.starts_with(char::is_whitespace)
        {
            (token.negated, rest) = (true, after_token);
        }
        if let Some((operator, value)) = operator(rest, now) {
            (token.operator, rest) = (Some(operator), value);
        }
        token.quoted = rest.starts_with(QUOTES);
        let (text, after_token) = split_text(rest);
        token.text = text.to_owned();
        rest = after_token.trim_start();
        if !token.text.trim().is_empty() {
            tokens.push(token);
        }
    }
    tokens
}

/// The operator that begins the input, and what follows it.
fn operator<'a>(input: &'a str, now: &ZonedDateTime) -> Option<(&'static str, &'a str)> {
    let (name, after_colon) = input.split_once([':', '：'])?;
    let operator = OPERATORS
        .into_iter()
        .find(|known| known.eq_ignore_ascii_case(name))?;
    let rest = after_colon.trim_start();
    let (value, _) = split_text(rest);
    // People also search for texts such as `on:call` and `failed with: timeout`.
    let is_filter = match operator {
        "on" | "during" => {
            value.starts_with(|c: char| c.is_ascii_digit()) || period::times(value, now).is_some()
        }
        "is" => filter(value).is_some(),
        "with" => rest == after_colon || rest.starts_with('@'),
        _ => true,
    };
    is_filter.then_some((operator, rest))
}

/// The first word or quoted phrase, and what follows it.
fn split_text(input: &str) -> (&str, &str) {
    match input.strip_prefix(QUOTES) {
        // The user may still be typing: a missing quote is added at the end.
        Some(quoted) => quoted.split_once(QUOTES).unwrap_or((quoted, "")),
        None => input.split_once(char::is_whitespace).unwrap_or((input, "")),
    }
}

/// The request for the text of a search, without `cursor` and `limit`, and the unknown filters in it.
pub fn request(
    user: UserId,
    q: &str,
    time_zone: &str,
) -> Result<(SearchRequest, Vec<String>), Error> {
    validate::time_zone(time_zone)?;
    let zone = TimeZone::get(time_zone).unwrap_or(TimeZone::UTC);
    let query = parse(q, &ZonedDateTime::new(Timestamp::now(), zone))?;
    // On the wire, 0 stands for no limit.
    let limit_ms = |ms: Option<u64>| ms.map_or(0, |ms| ms.max(1));
    let request = SearchRequest {
        user: user.0,
        words: query.words.iter().map(|word| with_emoji(word)).collect(),
        exact: query.exact,
        alternatives: query.alternatives,
        without: query.excluded.iter().map(|word| with_emoji(word)).collect(),
        filters: query.filters.into_iter().map(i32::from).collect(),
        with: query.with.unwrap_or_default(),
        reaction: with_emoji(&query.reaction.unwrap_or_default()),
        from: query.from.unwrap_or_default(),
        in_room: query.in_room.unwrap_or_default(),
        before_ms: limit_ms(query.before_ms),
        after_ms: limit_ms(query.after_ms),
        has_file: query.has_file,
        ..Default::default()
    };
    Ok((request, query.unknown_filters))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(input: &str) -> Result<SearchQuery, Error> {
        super::parse(input, &now(TimeZone::UTC))
    }

    /// In Berlin it is already Thursday, 26 November.
    fn now(zone: TimeZone) -> ZonedDateTime {
        ZonedDateTime::new("2026-11-25T23:30:00Z".parse().unwrap(), zone)
    }

    fn day(text: &str) -> Option<u64> {
        Some(period::times(text, &now(TimeZone::UTC))?.start)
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

    #[test]
    fn takes_or_as_an_operator_only_between_words() {
        let query = parse(r#"bug "slot 48" OR crash OR hang* or "OR" x"#).unwrap();
        let all = words(&["bug", "slot 48", "crash", "hang*", "or", "OR", "x"]);
        assert_eq!(query.words, all);
        assert_eq!((query.exact, query.alternatives), (vec![1, 5], vec![2, 3]));
        for input in ["OR gate", "Portland OR", "Portland OR from:ann"] {
            let query = parse(input).unwrap();
            assert!(query.words.contains(&"OR".to_owned()) && query.alternatives.is_empty());
        }
        let error = parse("from:ann OR from:ben").unwrap_err();
        assert!(error.message.starts_with("q: OR joins words"));
        let alternatives = |count| parse(&vec!["x"; count].join(" OR "));
        assert!(
            alternatives(SEARCH_WORDS_MAX).is_ok() && alternatives(SEARCH_WORDS_MAX + 1).is_err()
        );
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
        assert_eq!(day("1970-01-01").unwrap(), 0);
        assert_eq!(day("2000-03-01").unwrap(), 951_868_800_000);
        assert_eq!(day("2024-02-29").unwrap(), 1_709_164_800_000);
        for invalid in [
            "",
            "26",
            "2026-13-01",
            "2025-02-29",
            "1969-12-31",
            "2026-1-0",
            "x-y-z",
        ] {
            assert!(day(invalid).is_none(), "{invalid}");
        }
    }

    #[test]
    fn takes_days_in_the_zone_of_the_caller() {
        const HOUR_MS: u64 = 3_600_000;
        let berlin = now(TimeZone::get("Europe/Berlin").unwrap());
        let times = |input| {
            let query = super::parse(input, &berlin).unwrap();
            (query.after_ms.unwrap(), query.before_ms.unwrap())
        };
        let start_ms = 1_795_651_200_000 - HOUR_MS;
        let whole_day = (start_ms, start_ms + 24 * HOUR_MS);
        assert_eq!(times("on:today"), whole_day);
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
        let refused = parse("has:wings").unwrap_err().message;
        assert!(refused.starts_with("q: has:wings is not a filter"));
        let query = parse(r#"is:red -to:me hasmy::eyes: "to:you" http://x std::fs 12:30 with: it"#)
            .unwrap();
        assert_eq!(query.unknown_filters, ["is:red", "to:me", "hasmy::eyes:"]);
        assert_eq!((query.words.len(), query.with), (8, None));
    }

    #[test]
    fn understands_names_of_periods() {
        for (named, numeric) in [
            ("on:Yesterday", "on:2026-11-24"),
            ("before:today", "before:2026-11-25"),
            ("after:yesterday", "after:2026-11-25"),
            ("during:week", "after:2026-11-23 before:2026-11-30"),
            ("during:month", "after:2026-11-01 before:2026-12-01"),
            ("during:august", "during:2026-08"),
            ("during:dec", "during:2025-12"),
            ("during:2025", "after:2025-01-01 before:2026-01-01"),
            ("on:today during:year", "on:2026-11-25"),
        ] {
            assert_eq!(parse(named).unwrap(), parse(numeric).unwrap(), "{named}");
        }
    }

    #[test]
    fn understands_filters_and_emoji_as_slack_writes_them() {
        use SearchFilter::{Direct, Image, Link, Pinned, Reaction, Saved, Thread};
        let request = |q| request(UserId(1), q, "UTC").unwrap().0;
        let all = request("has:link has:image has:pin has:reaction Is:Thread is:saved is:dm");
        assert!(
            all.filters()
                .eq([Link, Image, Pinned, Reaction, Thread, Saved, Direct])
        );
        assert_eq!(request("with:@Ann").with, "Ann");
        assert_eq!(request("has::eyes:").reaction, "👀");
        assert_eq!(request("has:👀").reaction, "👀");
        assert_eq!(request("has::our-logo:").reaction, ":our-logo:");
        assert_eq!(request(":tada:"), request("🎉"));
        assert!(parse("with:ann with:ben").is_err());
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
