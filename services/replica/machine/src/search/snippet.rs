//! The part of a message around the matches of a search.

use std::ops::Range;

use proto::v1::SnippetPiece;

use crate::limits;
use crate::search::words::{Word, words};

/// Words that must follow each other.
#[derive(Debug)]
pub(super) struct Phrase {
    pub(super) words: Vec<String>,
    /// The last word may continue.
    pub(super) is_prefix: bool,
}

impl Phrase {
    fn matches(&self, text: &[Word]) -> bool {
        let Some((last, others)) = self.words.split_last() else {
            return false;
        };
        let is_last = |word: &str| {
            if self.is_prefix {
                word.starts_with(last.as_str())
            } else {
                word == last
            }
        };
        text.get(others.len())
            .is_some_and(|word| is_last(&word.folded))
            && others
                .iter()
                .zip(text)
                .all(|(one, word)| *one == word.folded)
    }
}

/// A match: its place, and the number of its phrase.
type Match = (Range<usize>, usize);

/// Shortens the text to the place with most of the phrases, and marks them.
pub(super) fn snippet(text: &str, phrases: &[Phrase]) -> Vec<SnippetPiece> {
    let words = words(text);
    let matches = matches(&words, phrases);
    let shown = shown(text, &words, &matches, phrases.len());
    let mut pieces = Vec::new();
    let mut push = |text: &str, hit: bool| {
        if !text.is_empty() {
            let text = text.to_owned();
            pieces.push(SnippetPiece { text, hit });
        }
    };
    let mut end = shown.start;
    if shown.start > 0 {
        push("…", false);
    }
    for (place, _) in matches {
        if place.start >= end && place.start < shown.end {
            push(text.get(end..place.start).unwrap_or_default(), false);
            end = place.end.min(shown.end);
            push(text.get(place.start..end).unwrap_or_default(), true);
        }
    }
    push(text.get(end..shown.end).unwrap_or_default(), false);
    if shown.end < text.len() {
        push("…", false);
    }
    pieces
}

fn matches(text: &[Word], phrases: &[Phrase]) -> Vec<Match> {
    let mut matches = Vec::new();
    for (at, first) in text.iter().enumerate() {
        let rest = text.get(at..).unwrap_or_default();
        for (number, phrase) in phrases.iter().enumerate() {
            if phrase.matches(rest)
                && let Some(last) = rest.get(phrase.words.len() - 1)
            {
                matches.push((first.range.start..last.range.end, number));
            }
        }
    }
    matches
}

/// A part of the text with at most [`limits::SEARCH_SNIPPET_CHARS`].
fn shown(text: &str, words: &[Word], matches: &[Match], phrases: usize) -> Range<usize> {
    const MAX: usize = limits::SEARCH_SNIPPET_CHARS;
    let after = |start: usize, chars: usize| {
        let rest = text.get(start..).unwrap_or_default();
        rest.char_indices()
            .nth(chars)
            .map_or(text.len(), |(at, _)| start + at)
    };
    let mut best = (0, 0);
    for (index, (place, _)) in matches.iter().enumerate() {
        let end = after(place.start, MAX / 2);
        let mut found = vec![false; phrases];
        for (place, number) in matches.iter().skip(index) {
            if place.end > end {
                break;
            }
            if let Some(found) = found.get_mut(*number) {
                *found = true;
            }
        }
        let count = found.into_iter().filter(|found| *found).count();
        if count > best.0 {
            best = (count, place.start);
        }
        if count == phrases {
            break;
        }
    }
    // A few words before the match, unless the beginning of the text is near.
    let before = text.get(..best.1).unwrap_or_default();
    let start = match before.char_indices().nth_back(MAX / 4) {
        Some((at, _)) if after(0, MAX) < text.len() => {
            let next = words.partition_point(|word| word.range.start < at);
            words.get(next).map_or(at, |word| word.range.start)
        }
        _ => 0,
    };
    let end = after(start, MAX);
    if end == text.len() {
        return start..end;
    }
    let next = words.partition_point(|word| word.range.end <= end);
    let last = next.checked_sub(1).and_then(|last| words.get(last));
    // The match may be longer than the snippet.
    let whole = last.filter(|word| word.range.end > best.1.max(start));
    start..whole.map_or(end, |word| word.range.end)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn marked(text: &str, phrases: &[&str]) -> String {
        let last = phrases.len() - 1;
        let phrases: Vec<Phrase> = phrases
            .iter()
            .enumerate()
            .map(|(number, phrase)| Phrase {
                words: words(phrase).into_iter().map(|word| word.folded).collect(),
                is_prefix: number == last,
            })
            .collect();
        snippet(text, &phrases)
            .into_iter()
            .map(|piece| match piece.hit {
                true => format!("[{}]", piece.text),
                false => piece.text,
            })
            .collect()
    }

    /// Property: matches are marked in the text as it was written.
    #[test]
    fn marks_matches() {
        for (text, phrases, wanted) in [
            (
                "In der Straße, STRASSE",
                &["strasse"][..],
                "In der [Straße], [STRASSE]",
            ),
            ("to be or not to be", &["to be"], "[to be] or not [to be]"),
            ("明天下午开会", &["开会"], "明天下午[开会]"),
            ("C++ and C", &["c++"], "[C++] and C"),
            ("one two", &["one", "t"], "[one] [two]"),
            ("edited since", &["nothing"], "edited since"),
        ] {
            assert_eq!(marked(text, phrases), wanted);
        }
    }

    /// Property: of a long text, the part with most of the phrases is shown, in whole words.
    #[test]
    fn shortens_long_texts() {
        let text = format!(
            "apple {}apple pie {}",
            "so on ".repeat(90),
            "and more ".repeat(90)
        );
        let found = marked(&text, &["apple", "pie"]);
        assert!(
            found.starts_with("…so on") || found.starts_with("…on so"),
            "{found}"
        );
        assert!(found.contains("[apple] [pie] and more"), "{found}");
        assert!(
            found.ends_with("and…") || found.ends_with("more…"),
            "{found}"
        );
        assert!(found.chars().count() <= limits::SEARCH_SNIPPET_CHARS + 10);
        for text in ["x".repeat(999), "日".repeat(999), "\u{301}".repeat(999)] {
            let found = marked(&text, &["x"]);
            assert!(found.chars().count() <= limits::SEARCH_SNIPPET_CHARS + 10);
            assert!(found.ends_with('…'), "{found}");
        }
    }
}
