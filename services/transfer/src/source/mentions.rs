//! Placeholders for people and rooms in a text, whose names are known only when the whole export is read.

use super::{PersonIndex, RoomIndex};

/// Unicode guarantees that these are no characters.
const PERSON: char = '\u{fdd1}';
const ROOM: char = '\u{fdd2}';
const END: char = '\u{fdd3}';

pub(super) fn person(index: PersonIndex) -> String {
    format!("{PERSON}{index}{END}")
}

pub(super) fn room(index: RoomIndex) -> String {
    format!("{ROOM}{index}{END}")
}

/// An export's text without anything that would be taken for a placeholder, and without NUL, which
/// Mattermost cannot store after a further move.
pub(super) fn cleaned(text: &str) -> String {
    text.replace([PERSON, ROOM, END, '\0'], "")
        .replace("\r\n", "\n")
}

pub(crate) fn people_in(text: &str) -> impl Iterator<Item = PersonIndex> {
    text.split(PERSON)
        .skip(1)
        .filter_map(|part| part.split_once(END)?.0.parse().ok())
}

pub(crate) fn with_names(text: &str, people: &[String], rooms: &[String]) -> String {
    let mut out = String::with_capacity(text.len());
    for part in text.split(END) {
        let named = [(PERSON, people), (ROOM, rooms)]
            .into_iter()
            .find_map(|(sign, names)| {
                let (before, index) = part.rsplit_once(sign)?;
                Some([before, names.get(index.parse::<usize>().ok()?)?])
            });
        out.extend(named.unwrap_or([part, ""]));
    }
    out
}

/// Splits a text into stretches, each with whether it is code. Code keeps its backticks.
pub(crate) fn stretches(text: &str) -> Vec<(&str, bool)> {
    let (mut all, mut begin, mut at) = (Vec::new(), 0, 0);
    while let Some(found) = text[at..].find('`') {
        let open = at + found;
        let sign = if text[open..].starts_with("```") {
            "```"
        } else {
            "`"
        };
        at = open + sign.len();
        let close = text[at..]
            .find(sign)
            .filter(|length| sign != "`" || !text[at..at + length].contains('\n'));
        if let Some(length) = close {
            at += length + sign.len();
            all.extend([(&text[begin..open], false), (&text[open..at], true)]);
            begin = at;
        }
    }
    all.push((&text[begin..], false));
    all
}

/// Replaces what follows `sign` at the beginning of a word, outside of code. `replace` gets the rest of the
/// text, and returns how many bytes of it go with the sign, and what stands in their place.
pub(crate) fn replace_after(
    text: &str,
    sign: char,
    mut replace: impl FnMut(&str) -> Option<(usize, String)>,
) -> String {
    let mut out = String::with_capacity(text.len());
    for (mut rest, is_code) in stretches(text) {
        while let Some((before, after)) = rest.split_once(sign).filter(|_| !is_code) {
            out.push_str(before);
            let begins_word =
                !out.ends_with(|c: char| c.is_alphanumeric() || c == '/' || c == sign);
            let found = begins_word.then(|| replace(after)).flatten();
            let (length, replacement) = found.unwrap_or_else(|| (0, sign.to_string()));
            out.push_str(&replacement);
            rest = &after[length..];
        }
        out.push_str(rest);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replaces_names_outside_of_code_and_addresses() {
        let text = "@ann, ann@ann.example `@ann` https://a.example/@ann ```\n@ann\n``` `\n@ann `";
        let marked = replace_after(text, '@', |rest| {
            rest.starts_with("ann")
                .then(|| (3, format!("@{}", person(0))))
        });
        assert_eq!(
            with_names(&marked, &["Ann 2".to_owned()], &[]),
            "@Ann 2, ann@ann.example `@ann` https://a.example/@ann ```\n@ann\n``` `\n@Ann 2 `"
        );
        assert_eq!(
            with_names(&cleaned(&person(0)), &["Ann".to_owned()], &[]),
            "0"
        );
    }
}
