//! Placeholders for people and rooms in a text, whose names are known only when the whole export is read.

use std::collections::{BTreeSet, HashSet};
use std::ops::Bound::{Excluded, Unbounded};

use content::Dialect;
use content::markup::to_markdown;
use proto::limits::PERSON_NAME_CHARS_MAX;
use proto::marks::LITERAL;
use proto::names::{SEPARATOR, exact, inert};
use proto::v1::{Outline, RoomKind};
use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

use super::{Access, PersonIndex, RoomIndex};

/// Unicode guarantees that these are no characters.
const PERSON: char = '\u{fdd1}';
const ROOM: char = '\u{fdd2}';
const END: char = content::markup::NAME_END;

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

/// The names that replace placeholders, and the other names that they could be confused with.
#[derive(Debug, Default)]
pub(crate) struct Names {
    people: Vec<String>,
    /// Each name, and whether the room is public.
    rooms: Vec<(String, bool)>,
    /// The folded names of existing and new accounts.
    accounts: BTreeSet<String>,
    /// The folded name of each existing and new room, and whether the room is public.
    room_keys: HashSet<(String, bool)>,
    /// The placeholders of people and rooms that were renamed since their import.
    renamed: HashSet<String>,
}

impl Names {
    /// `people`, `rooms` and `access` are in the order of the export.
    pub(crate) fn new(
        people: &[String],
        rooms: &[String],
        access: &[Access],
        outline: &Outline,
    ) -> Self {
        let is_public = access.iter().map(|access| *access == Access::Public);
        let rooms: Vec<_> = rooms.iter().cloned().zip(is_public).collect();
        let accounts = outline.people.iter().map(|one| &one.name).chain(people);
        let existing = outline
            .rooms
            .iter()
            .map(|one| (folded(&one.name), one.kind() == RoomKind::Public));
        let new = rooms.iter().map(|(name, public)| (folded(name), *public));
        Self {
            people: people.to_vec(),
            accounts: accounts.map(|name| folded(name)).collect(),
            room_keys: existing.chain(new).collect(),
            rooms,
            renamed: HashSet::new(),
        }
    }

    /// Uses an account's current name, because someone else may have taken the imported one.
    pub(crate) fn rename_person(&mut self, index: PersonIndex, name: &str) {
        if self.people[index] != name {
            name.clone_into(&mut self.people[index]);
            self.renamed.insert(person(index));
        }
    }

    /// As [`Self::rename_person`].
    pub(crate) fn rename_room(&mut self, index: RoomIndex, name: &str) {
        if self.rooms[index].0 != name {
            name.clone_into(&mut self.rooms[index].0);
            self.renamed.insert(room(index));
        }
    }

    /// Keeps mentions of a person who gets no account from naming another account.
    pub(crate) fn unlink_person(&mut self, index: PersonIndex) {
        self.people[index] = inert(&self.people[index]);
    }

    /// Whether an earlier import may have stored this text with other names.
    pub(crate) fn has_renamed(&self, text: &str) -> bool {
        text.split_inclusive(END).any(|part| {
            part.rfind([PERSON, ROOM])
                .is_some_and(|at| self.renamed.contains(&part[at..]))
        })
    }

    /// Replaces placeholders with names. Adds a [`SEPARATOR`] only where a name could be misread, so that other
    /// texts stay as they were written.
    pub(crate) fn fill(&self, text: &str) -> String {
        let mut out = String::with_capacity(text.len());
        for (mut rest, is_code) in stretches(text) {
            while let Some((part, after)) = rest.split_once(END) {
                rest = after;
                let Some((before, name, marked)) = self.placeholder(part, after) else {
                    out.push_str(part);
                    continue;
                };
                out.push_str(before);
                // `cc<@U1>` must not become the email address `cc@Ann`.
                let word = out.strip_suffix(['@', '#']).unwrap_or_default();
                if !is_code
                    && word
                        .ends_with(|c: char| c.is_lowercase() || c.is_uppercase() || c.is_numeric())
                {
                    out.insert(out.len() - 1, SEPARATOR);
                }
                let marked = marked.filter(|_| !is_code && !after.starts_with(SEPARATOR));
                let name = marked.as_deref().unwrap_or(name);
                match !is_code && name.contains(['*', '_', '~', '`']) {
                    true => out.push_str(&to_markdown(name, Dialect::Plain)),
                    false => out.push_str(name),
                }
            }
            out.push_str(rest);
        }
        out
    }

    /// Returns the text before the placeholder that ends `part`, its name, and the name with a separator if it
    /// needs one.
    fn placeholder<'a>(
        &'a self,
        part: &'a str,
        after: &str,
    ) -> Option<(&'a str, &'a str, Option<String>)> {
        let word = after.trim_start_matches(['-', '_', '/']);
        let continues = word.starts_with(char::is_alphanumeric);
        if let Some((before, index)) = part.rsplit_once(PERSON) {
            let name = self.people.get(index.parse::<usize>().ok()?)?;
            // A later import may create "Ann 2".
            let is_numbered = after.trim_start_matches(' ').starts_with(char::is_numeric);
            let is_unclear = continues
                || is_numbered
                || name.contains('@')
                || self.has_longer_match(name, after);
            return Some((before, name, is_unclear.then(|| exact(name))));
        }
        let (before, index) = part.rsplit_once(ROOM)?;
        let (name, is_public) = self.rooms.get(index.parse::<usize>().ok()?)?;
        let is_unclear = continues || self.room_keys.contains(&(folded(name), !is_public));
        // A separator after a room's name selects the public room.
        let mark = if *is_public { exact } else { inert };
        Some((before, name, is_unclear.then(|| mark(name))))
    }

    /// Whether `name` and the text after it may spell another account's name. A difference outside ASCII counts
    /// as a match, because mentions also equate letters such as `ø` and `o`.
    fn has_longer_match(&self, name: &str, after: &str) -> bool {
        let after: String = after.chars().take(PERSON_NAME_CHARS_MAX).collect();
        let (text, name) = (folded(&format!("{name}{after}\0")), folded(name));
        let later = self
            .accounts
            .range::<String, _>((Excluded(&name), Unbounded));
        later
            .take_while(|other| other.starts_with(&name))
            .any(|other| {
                let difference = other.chars().zip(text.chars()).find(|(a, b)| a != b);
                difference.is_none_or(|(a, b)| !a.is_ascii() || !b.is_ascii())
            })
    }
}

/// Ignores letter case, accents and the width of white space.
fn folded(name: &str) -> String {
    let plain: String = name.nfkd().filter(|c| !is_combining_mark(*c)).collect();
    Vec::from_iter(plain.split_whitespace())
        .join(" ")
        .to_lowercase()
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
        // A backtick after a letter is an apostrophe.
        let makes_text = |c: char| c.is_lowercase() || c.is_uppercase() || c == LITERAL;
        if sign == "`" && text[..open].ends_with(makes_text) {
            continue;
        }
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

    fn names(people: &[&str]) -> Names {
        let people: Vec<String> = people.iter().map(|name| (*name).to_owned()).collect();
        let rooms = ["ops", "hr", "hr"].map(str::to_owned);
        let access = [Access::Public, Access::Public, Access::Private];
        Names::new(&people, &rooms, &access, &Outline::default())
    }

    #[test]
    fn separates_a_name_only_where_it_could_be_misread() {
        let names = names(&["Ann", "Ann Lée", "Ann Søren"]);
        let (ann, ops) = (person(0), room(0));
        for (text, expected) in [
            (format!("@{ann} look, @{ann}"), "@Ann look, @Ann"),
            (format!("@{ann} 2 `@{ann} 2`"), "@Ann¦ 2 `@Ann 2`"),
            (
                format!("@{ann}  lee @{ann} Soren"),
                "@Ann¦  lee @Ann¦ Soren",
            ),
            (format!("cc@{ann}e"), "cc¦@Ann¦e"),
            (format!("#{ops} #{ops}-2"), "#ops #ops¦-2"),
            (format!("#{} #{}", room(1), room(2)), "#hr¦ #¦hr"),
        ] {
            assert_eq!(names.fill(&text).replace(SEPARATOR, "¦"), expected);
        }
    }

    #[test]
    fn keeps_the_signs_of_a_name_from_formatting() {
        assert_eq!(
            names(&["Ann *away*"]).fill(&person(0)),
            "Ann *away\u{206a}*"
        );
    }

    #[test]
    fn replaces_names_outside_of_code_and_addresses() {
        let text = "@ann, ann@ann.example `@ann` https://a.example/@ann ```\n@ann\n``` `\n@ann `";
        let marked = replace_after(text, '@', |rest| {
            rest.starts_with("ann")
                .then(|| (3, format!("@{}", person(0))))
        });
        assert_eq!(
            names(&["Ann 2"]).fill(&marked),
            "@Ann 2, ann@ann.example `@ann` https://a.example/@ann ```\n@ann\n``` `\n@Ann 2 `"
        );
        assert_eq!(names(&["Ann"]).fill(&cleaned(&person(0))), "0");
    }
}
