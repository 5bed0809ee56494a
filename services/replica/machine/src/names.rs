//! Names of accounts and rooms: which are valid, which count as equal, and which are taken.
//!
//! Two names are equal if their keys are; `name_folded` stores the key. Up to batch version 7, a key depends
//! on how the accents of a name are encoded, so an old team may have two accounts called `José`. Both remain:
//! [`fold_stored_names`] leaves the second account's key unchanged, and [`keys`] finds each account by the
//! encoding that its owner types. Lookalike characters from different scripts count as different.

pub(crate) mod free;

use rusqlite::{Connection, params};

use crate::limits;
use crate::model::fold::{composed, fold_for_search, fold_name, is_letter, is_mark};
use crate::model::ids::{UserId, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::model::room_kind;
use crate::model::rules::{Rule, Rules};
use crate::storage::sql::Sql as _;

/// `@room` mentions all members, so no account may have this name.
pub(crate) const ROOM_KEYWORD: &str = "room";

/// Other chat products' names for `@room`. An account that had one of these names before
/// [`Rule::TEAM_MENTIONS`] keeps it and can still be mentioned by it.
pub(crate) const ROOM_ALIASES: [&str; 3] = ["channel", "all", "everyone"];

/// `@here` mentions the members who are online. It is reserved like [`ROOM_ALIASES`].
pub(crate) const HERE_KEYWORD: &str = "here";

/// Whether this folded name is a keyword that mentions several members, such as `room` or `here`.
pub(crate) fn is_keyword(key: &str) -> bool {
    key == ROOM_KEYWORD || key == HERE_KEYWORD || ROOM_ALIASES.contains(&key)
}

/// Whether an account, a group or a mention keyword already has this name.
pub(crate) fn is_taken(
    connection: &Connection,
    name: &Name,
    rules: Rules,
) -> rusqlite::Result<bool> {
    if rules.has(Rule::TEAM_MENTIONS) && is_keyword(&name.folded) {
        return Ok(true);
    }
    connection.exists(
        "SELECT 1 WHERE EXISTS (SELECT 1 FROM accounts WHERE name_folded = ?1)
           OR EXISTS (SELECT 1 FROM user_groups WHERE name_folded = ?1)",
        [&name.folded],
    )
}

/// A valid name.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Name {
    /// The name as it is shown, trimmed.
    pub(crate) text: String,
    /// The key that must be unique.
    pub(crate) folded: String,
}

impl Name {
    fn new(text: &str, rules: Rules) -> Self {
        let text = text.to_owned();
        let folded = if rules.has(Rule::UNICODE_FOLDING) {
            fold_name(&text)
        } else {
            released_key(&text)
        };
        Self { text, folded }
    }
}

pub(crate) fn person(text: &str, rules: Rules) -> Result<Name, CommandRefusal> {
    let text = text.trim();
    let text = &*if rules.has(Rule::UNICODE_FOLDING) {
        composed(text)
    } else {
        text.into()
    };
    if !has_length(text, limits::PERSON_NAME_CHARS_MAX) {
        return Err(CommandRefusal::PersonNameLength);
    }
    if text.chars().any(|c| c.is_control() || is_formatting(c)) {
        return Err(CommandRefusal::PersonNameCharacters);
    }
    let name = Name::new(text, rules);
    if name.folded.is_empty() {
        return Err(CommandRefusal::PersonNameCharacters);
    }
    // This account could not be mentioned: `@room` means all members.
    if rules.has(Rule::UNICODE_FOLDING) && name.folded == ROOM_KEYWORD {
        return Err(CommandRefusal::PersonNameTaken);
    }
    Ok(name)
}

pub(crate) fn room(text: &str, rules: Rules) -> Result<Name, CommandRefusal> {
    let text = text.trim();
    let text = &*if rules.has(Rule::UNICODE_FOLDING) {
        composed(text)
    } else {
        text.into()
    };
    if !has_length(text, limits::ROOM_NAME_CHARS_MAX) {
        return Err(CommandRefusal::RoomNameLength);
    }
    let is_valid = if rules.has(Rule::UNICODE_FOLDING) {
        is_readable(text)
    } else {
        text.chars()
            .all(|c| c.is_alphabetic() || c.is_ascii_digit() || matches!(c, '-' | '_'))
    };
    if !is_valid {
        return Err(CommandRefusal::RoomNameCharacters);
    }
    Ok(Name::new(text, rules))
}

/// Whether a name consists of letters and digits of any script, `-` and `_`. Marks and joiners need
/// a letter before them.
fn is_readable(name: &str) -> bool {
    let mut has_letter = false;
    let mut marks = 0;
    name.chars().all(|c| {
        marks = if is_mark(c) { marks + 1 } else { 0 };
        let is_allowed = match c {
            '-' | '_' => true,
            // Zero-width non-joiner and joiner: Persian and Indic scripts need them within words.
            '\u{200c}' | '\u{200d}' => has_letter,
            _ if is_mark(c) => has_letter && marks <= limits::MARKS_PER_LETTER_MAX,
            _ => is_letter(c) && !is_formatting(c),
        };
        has_letter = is_letter(c);
        is_allowed
    })
}

pub(crate) fn has_length(text: &str, chars_max: usize) -> bool {
    // Stops early: a text of megabytes is not scanned only to find that it is too long.
    let chars = text.chars().take(chars_max + 1).count();
    (1..=chars_max).contains(&chars)
}

/// The keys under which an account with this name may be stored. If both exist, the first takes precedence.
pub(crate) fn keys(typed: &str) -> [String; 2] {
    [released_key(typed), fold_name(typed)]
}

/// The key of a name up to batch version 7.
pub(crate) fn released_key(text: &str) -> String {
    let words: Vec<String> = text
        .split_whitespace()
        .map(|word| {
            word.chars()
                .filter(|c| !is_joiner(*c))
                .flat_map(char::to_lowercase)
                .flat_map(char::to_uppercase)
                .flat_map(char::to_lowercase)
                .collect()
        })
        .filter(|word: &String| !word.is_empty())
        .collect();
    words.join(" ")
}

/// Stores the account's name without accents, for mentions to find. Call this after storing the name.
pub(crate) fn store_searched_name(
    connection: &Connection,
    user: UserId,
    name: &Name,
    rules: Rules,
) -> rusqlite::Result<()> {
    if rules.has(Rule::UNICODE_FOLDING) {
        insert_searched_name(connection, to_sql(user.0), &name.text)?;
    }
    Ok(())
}

fn insert_searched_name(connection: &Connection, user: i64, name: &str) -> rusqlite::Result<()> {
    connection.run(
        "INSERT OR REPLACE INTO searched_names (user, folded) VALUES (?1, ?2)",
        params![user, fold_for_search(name)],
    )
}

/// Replaces the name keys stored up to batch version 7 by Unicode-folded keys. A name keeps its old
/// key if another name already has the new one.
pub(crate) fn fold_stored_names(connection: &Connection) -> rusqlite::Result<()> {
    let mut accounts = connection.prepare("SELECT id, name FROM accounts ORDER BY id")?;
    let mut accounts = accounts.query([])?;
    while let Some(row) = accounts.next()? {
        let (user, name): (i64, String) = (row.get(0)?, row.get(1)?);
        insert_searched_name(connection, user, &name)?;
        connection.run(
            "UPDATE OR IGNORE accounts SET name_folded = ?2 WHERE id = ?1",
            params![user, fold_name(&name)],
        )?;
    }
    // Only public rooms have a key that is made from their name.
    let mut rooms = connection.prepare("SELECT id, name FROM rooms WHERE kind = ?1 ORDER BY id")?;
    let mut rooms = rooms.query([room_kind::PUBLIC])?;
    while let Some(row) = rooms.next()? {
        let (room, name): (i64, String) = (row.get(0)?, row.get(1)?);
        connection.run(
            "UPDATE OR IGNORE rooms SET name_folded = ?2 WHERE id = ?1",
            params![room, fold_name(&name)],
        )?;
    }
    Ok(())
}

/// Invisible characters that scripts and emoji need. They are allowed in names but ignored in comparisons.
const fn is_joiner(c: char) -> bool {
    matches!(c, '\u{200c}' | '\u{200d}' | '\u{fe00}'..='\u{fe0f}')
}

/// Other invisible characters, and those that change the direction of text. They can make one name
/// look like another.
pub(crate) const fn is_formatting(c: char) -> bool {
    matches!(
        c,
        '\u{ad}'
            | '\u{34f}'
            | '\u{61c}'
            | '\u{115f}'..='\u{1160}'
            | '\u{17b4}'..='\u{17b5}'
            | '\u{180b}'..='\u{180f}'
            | '\u{200b}'
            | '\u{200e}'..='\u{200f}'
            | '\u{2028}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}'
            | '\u{3164}'
            | '\u{feff}'
            | '\u{ffa0}'
            | '\u{fff0}'..='\u{fffb}'
            | '\u{e0000}'..='\u{e0fff}'
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOTH: [Rules; 2] = [Rules::OLDEST, Rules::CURRENT];

    /// Property: lengths count characters after trimming.
    #[test]
    fn limits_the_length_in_characters() {
        for rules in BOTH {
            assert_eq!(person("  Ann ", rules).unwrap().text, "Ann");
            let length = Err(CommandRefusal::PersonNameLength);
            assert_eq!(person(" \t ", rules), length);
            assert!(person(&"é".repeat(32), rules).is_ok());
            assert_eq!(person(&"é".repeat(33), rules), length);
            assert!(room(&"日".repeat(64), rules).is_ok());
            let length = Err(CommandRefusal::RoomNameLength);
            assert_eq!(room(&"日".repeat(65), rules), length);
            assert_eq!(room("", rules), length);
        }
        assert!(person(&"e\u{301}".repeat(32), Rules::CURRENT).is_ok());
    }

    /// Property: invisible characters, and those that do not belong in a name, are rejected.
    #[test]
    fn refuses_invalid_characters() {
        for rules in BOTH {
            for bad in [
                "a\0b",
                "a\nb",
                "a\u{7f}",
                "a\u{202e}b",
                "a\u{200b}",
                "\u{200d}",
                "\u{3164}",
            ] {
                let refused = Err(CommandRefusal::PersonNameCharacters);
                assert_eq!(person(bad, rules), refused, "{bad:?}");
            }
            for good in ["日本語", "müller-2_x", "Комната", "कमरा"] {
                assert!(room(good, rules).is_ok(), "{good}");
            }
            for bad in ["a b", "a.b", "#a", "a\u{a0}b", "a/b", "😀"] {
                let refused = Err(CommandRefusal::RoomNameCharacters);
                assert_eq!(room(bad, rules), refused, "{bad:?}");
            }
        }
    }

    /// Property: replicas compare names in batches of the first release as that release does.
    #[test]
    fn keeps_the_released_keys() {
        for (name, key) in [
            ("Ann  Lee", "ann lee"),
            ("STRAẞE", "strasse"),
            ("ΟΔΟΣ", "οδοσ"),
            ("Rene\u{301}", "rene\u{301}"),
            ("❤\u{fe0f}", "❤"),
        ] {
            assert_eq!(person(name, Rules::OLDEST).unwrap().folded, key);
        }
    }
}
