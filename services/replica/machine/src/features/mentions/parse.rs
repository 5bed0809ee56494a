//! Finds the mentions in a text: `@` and the name of an account or a group, or a keyword such as `@room`.
//!
//! A name can end at the end of a word, or anywhere in scripts without spaces. Names can contain spaces, so
//! several may match. The longest wins, among the accounts created *before the slot of the message*, so the
//! result is the same when the log is applied again. `@Renee` means Renée if no other user has that name
//! without accents. URLs and email addresses contain no mentions. Inside code, an account name is a mention
//! but a keyword or a group is not: `@channel` is a variable in Ruby. The beginning of a longer word, as in
//! `@all-hands`, is not a keyword either.
//!
//! The full-width `＠` counts as `@`, except inside a mentioned name: `田中＠営業` is a usual way to name an account.
//!
//! A name never extends past a [`SEPARATOR`], which gateways and imports add when they convert an id.
//!
//! Among names of equal length, the precedence is: `@room`, an account with exactly this name, another
//! keyword, a group, an account with different accents. So a new account `Àll` does not take over `@all`.
//! mentions/audience.rs turns `@here` and groups into accounts.
//!
//! The web app has the same rules (web/src/core/markdown/mentions.ts), and both are tested with the cases in
//! tests/support/cases/text.json. A text without `@` costs nothing.

use std::ops::Range;

use proto::names::{AT_SIGNS, SEPARATOR};
use rusqlite::{Connection, OptionalExtension as _, params};

use crate::model::fold::{fold_for_search, fold_name, is_letter, is_mark, is_unspaced};
use crate::model::ids::{EventId, UserId, from_sql, to_sql};
use crate::model::rules::{Rule, Rules};
use crate::names::{HERE_KEYWORD, ROOM_ALIASES, ROOM_KEYWORD};
use crate::permissions::share_a_room;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

/// What one `@` refers to.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Mention {
    Account(u64),
    Room,
    Here,
    Group(u64),
}

/// Finds the mentions in a text, among the accounts and groups that it can mention.
pub(crate) struct Mentionable<'a> {
    pub(crate) connection: &'a Connection,
    /// The event of the message.
    pub(crate) event: EventId,
    /// If set, accounts that share no room with this user are ignored.
    pub(crate) only_shared_with: Option<UserId>,
    pub(crate) rules: Rules,
}

impl Mentionable<'_> {
    /// What the text mentions, each once.
    pub(crate) fn find(&self, text: &str) -> rusqlite::Result<Vec<Mention>> {
        let mut found = Vec::new();
        if self.rules.has(Rule::UNICODE_FOLDING) {
            found.extend(self.spans(text)?.into_iter().map(|(_, mention)| mention));
        } else {
            for candidates in released_candidates(text) {
                found.extend(self.first_existing(candidates)?);
            }
        }
        found.sort_unstable();
        found.dedup();
        Ok(found)
    }

    /// Each mention with its byte range, from the `@` to the end of the name, in text order.
    pub(crate) fn spans(&self, text: &str) -> rusqlite::Result<Vec<(Range<usize>, Mention)>> {
        let code = match self.rules.has(Rule::TEAM_MENTIONS) {
            true => code_spans(text),
            false => Vec::new(),
        };
        let mut spans: Vec<(Range<usize>, Mention)> = Vec::new();
        let has_full_width = self.rules.has(Rule::FULL_WIDTH_MENTIONS);
        for sign in signs(text, has_full_width).take(limits::MENTION_CANDIDATES_MAX) {
            let is_in_name = spans
                .last()
                .is_some_and(|(span, _)| span.contains(&sign.start));
            if sign.len() > 1 && is_in_name {
                continue;
            }
            let start = sign.end;
            let is_prose = !code.iter().any(|span| span.contains(&start));
            if let Some((mention, bytes)) =
                self.longest_name(text.get(start..).unwrap_or_default())?
                && (is_prose || matches!(mention, Mention::Account(_)))
            {
                spans.push((sign.start..start + bytes, mention));
            }
        }
        Ok(spans)
    }

    /// The mention with the longest name at the start of the text, and that name's length in bytes.
    fn longest_name(&self, text: &str) -> rusqlite::Result<Option<(Mention, usize)>> {
        let mut next_name = self.connection.prepare_cached(
            "SELECT folded FROM searched_names WHERE folded >= ?1 ORDER BY folded LIMIT 1",
        )?;
        let mut longest = None;
        for end in name_ends(text) {
            let name = text.get(..end).unwrap_or_default();
            if name.contains(SEPARATOR) && self.rules.has(Rule::EXACT_NAMES) {
                break;
            }
            let (key, folded) = (fold_name(name), fold_for_search(name));
            let continues = self.rules.has(Rule::TEAM_MENTIONS)
                && continues_with_hyphen(text.get(end..).unwrap_or_default());
            if key == ROOM_KEYWORD {
                longest = (!continues).then_some((Mention::Room, end));
                continue;
            }
            let next: Option<String> = next_name
                .query_row([&folded], |row| row.get(0))
                .optional()?;
            let account = match &next {
                Some(next) if *next == folded => self.named(name, &folded)?,
                _ => None,
            };
            let (several, begins_group) = self.keyword_or_group(&key)?;
            let several = several.filter(|one| !continues || matches!(one, Mention::Group(_)));
            let found = match account {
                Some((user, true)) => Some(Mention::Account(user)),
                _ => several.or_else(|| account.map(|(user, _)| Mention::Account(user))),
            };
            longest = found.map(|found| (found, end)).or(longest);
            if !begins_group && !next.is_some_and(|next| next.starts_with(&folded)) {
                break;
            }
        }
        Ok(longest)
    }

    /// The keyword or group whose folded name is `key`, and whether any group's name begins with
    /// `key`.
    fn keyword_or_group(&self, key: &str) -> rusqlite::Result<(Option<Mention>, bool)> {
        if !self.rules.has(Rule::TEAM_MENTIONS) {
            return Ok((None, false));
        }
        let next: Option<(i64, String)> = self.connection.find_row(
            "SELECT id, name_folded FROM user_groups WHERE name_folded >= ?1
             ORDER BY name_folded LIMIT 1",
            [key],
            |row| Ok((row.get(0)?, row.get(1)?)),
        )?;
        let found = match &next {
            _ if key == HERE_KEYWORD => Some(Mention::Here),
            _ if ROOM_ALIASES.contains(&key) => Some(Mention::Room),
            Some((group, name)) if name == key => Some(Mention::Group(from_sql(*group))),
            _ => None,
        };
        Ok((found, next.is_some_and(|(_, name)| name.starts_with(key))))
    }

    /// The account with this name, and whether the match is exact. Without an exact match, returns
    /// the account whose name matches when accents are ignored, if there is only one.
    fn named(&self, name: &str, folded: &str) -> rusqlite::Result<Option<(u64, bool)>> {
        let [released, key] = names::keys(name);
        let mut statement = self.connection.prepare_cached(
            "SELECT a.id, a.name_folded IN (?2, ?3)
             FROM searched_names s CROSS JOIN accounts a ON a.id = s.user
             WHERE s.folded = ?1 AND a.created_slot < ?4
             ORDER BY a.name_folded = ?2 DESC, a.name_folded = ?3 DESC, a.id LIMIT ?5",
        )?;
        let slot = to_sql(self.event.slot().0);
        let row = params![folded, released, key, slot, limits::MENTION_NAMESAKES_MAX];
        let mut found = statement.query(row)?;
        let mut only = None;
        while let Some(row) = found.next()? {
            let (user, is_exact): (i64, bool) = (row.get(0)?, row.get(1)?);
            let user = from_sql(user);
            if !self.is_visible(user)? {
                continue;
            }
            if is_exact {
                return Ok(Some((user, true)));
            }
            if only.replace(user).is_some() {
                return Ok(None);
            }
        }
        Ok(only.map(|user| (user, false)))
    }

    /// The mention for the first of `names` that exists. Used for batches from before
    /// `Rule::UNICODE_FOLDING`.
    fn first_existing(&self, names: Vec<String>) -> rusqlite::Result<Option<Mention>> {
        let mut statement = self.connection.prepare_cached(
            "SELECT id FROM accounts WHERE name_folded = ?1 AND created_slot < ?2",
        )?;
        for name in names {
            if name == ROOM_KEYWORD {
                return Ok(Some(Mention::Room));
            }
            let row = params![name, to_sql(self.event.slot().0)];
            let account: Option<i64> = statement.query_row(row, |row| row.get(0)).optional()?;
            let Some(account) = account.map(from_sql) else {
                continue;
            };
            if self.is_visible(account)? {
                return Ok(Some(Mention::Account(account)));
            }
        }
        Ok(None)
    }

    fn is_visible(&self, user: u64) -> rusqlite::Result<bool> {
        self.only_shared_with.map_or(Ok(true), |other| {
            share_a_room(self.connection, other, UserId(user))
        })
    }
}

/// The byte range of each `@` that can begin a mention.
///
/// An `@` inside an email address, a URL or a path does not count. `@Ann/@Bob` has two mentions, though.
pub(crate) fn signs(text: &str, has_full_width: bool) -> impl Iterator<Item = Range<usize>> {
    let mut before = None;
    let (mut in_address, mut follows_at) = (false, false);
    text.char_indices().filter_map(move |(at, c)| {
        let rest = text.get(at..).unwrap_or_default();
        let begins_address = rest.starts_with("://")
            || rest.starts_with("www.") && !before.is_some_and(is_ascii_word_char);
        in_address = c.is_ascii_graphic() && (in_address || begins_address);
        follows_at &= !c.is_whitespace();
        let before = before.replace(c);
        if c != '@' && !(has_full_width && AT_SIGNS.contains(&c)) {
            return None;
        }
        let in_path = before == Some('/') && !follows_at;
        follows_at = true;
        let begins = !in_address && !in_path && !before.is_some_and(is_email_char);
        begins.then_some(at..at + c.len_utf8())
    })
}

/// The byte ranges of code: from three backticks to the next three, or between backticks within a line. A
/// backtick right after a letter is an apostrophe. web/src/features/mentions/mentioned.ts has the same rule.
fn code_spans(text: &str) -> Vec<Range<usize>> {
    let (mut spans, mut rest) = (Vec::new(), text);
    while let Some((prose, marked)) = rest.find('`').and_then(|at| rest.split_at_checked(at)) {
        let code = marked.trim_start_matches('`');
        let after_block = || Some(marked.strip_prefix("```")?.split_once("```")?.1);
        let after_inline = || {
            let (inner, after) = code.split_once('`')?;
            let is_apostrophe = prose.ends_with(|c: char| c.is_lowercase() || c.is_uppercase());
            (!is_apostrophe && !inner.contains('\n')).then(|| after.trim_start_matches('`'))
        };
        let after = after_block().or_else(after_inline);
        spans.extend(after.map(|after| text.len() - marked.len()..text.len() - after.len()));
        rest = after.unwrap_or(code);
    }
    spans
}

fn continues_with_hyphen(rest: &str) -> bool {
    let word = rest.strip_prefix('-');
    word.is_some_and(|word| word.starts_with(|c: char| c.is_ascii_lowercase()))
}

/// Whether an `@` after this character is part of an email address: cased letters, digits and `_`. Scripts
/// without case are excluded, because some put no space before a mention.
fn is_email_char(c: char) -> bool {
    c.is_lowercase()
        || c.is_uppercase()
        || c.is_numeric()
        || matches!(c, '_' | '\u{300}'..='\u{36f}')
}

const fn is_ascii_word_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// Where a name at the beginning of the text may end, ascending.
pub(crate) fn name_ends(text: &str) -> impl Iterator<Item = usize> {
    let mut before = None;
    text.char_indices()
        .take(limits::PERSON_NAME_CHARS_MAX)
        .take_while(move |(at, c)| {
            let follows = before.replace(*c);
            let begins_mention = *c == '@' && !follows.is_some_and(is_email_char);
            *c != '\n' && !begins_mention && !(*at == 0 && c.is_whitespace())
        })
        .filter_map(|(at, c)| {
            let end = at + c.len_utf8();
            let rest = text.get(end..).unwrap_or_default();
            let next = rest.chars().next();
            let is_end = !c.is_whitespace()
                && next.is_none_or(|next| is_word_end(c, next))
                && !continues_address(rest);
            is_end.then_some(end)
        })
}

fn is_word_end(last: char, next: char) -> bool {
    let is_word_char = next == '_' || is_letter(next);
    !is_word_char || !is_mark(next) && (is_unspaced(last) || is_unspaced(next))
}

/// Whether `rest` makes the name part of a package name (`@ann/x`) or a remote account
/// (`@ann@social.example`).
fn continues_address(rest: &str) -> bool {
    if let Some(path) = rest.strip_prefix('/') {
        return path.starts_with(|c: char| c.is_ascii_lowercase() || c.is_ascii_digit());
    }
    let Some(host) = rest.strip_prefix('@') else {
        return false;
    };
    let domain = host.trim_start_matches(|c| is_ascii_word_char(c) || c == '-');
    domain.len() < host.len()
        && domain
            .strip_prefix('.')
            .is_some_and(|top| top.starts_with(is_ascii_word_char))
}

/// For each `@` that may begin a mention, the folded names that may follow it, longest first. Used
/// for batches from before `Rule::UNICODE_FOLDING`.
fn released_candidates(text: &str) -> impl Iterator<Item = Vec<String>> {
    let begins = text.match_indices('@').filter(|(at, _)| {
        let before = text
            .get(..*at)
            .and_then(|before| before.chars().next_back());
        !before.is_some_and(is_released_word_char)
    });
    begins
        .take(limits::MENTION_CANDIDATES_MAX)
        .map(|(at, _)| released_names_at(text.get(at + 1..).unwrap_or_default()))
}

fn released_names_at(text: &str) -> Vec<String> {
    let mut names = Vec::new();
    let mut chars = text.char_indices().peekable();
    for _ in 0..limits::PERSON_NAME_CHARS_MAX {
        let Some((at, char)) = chars.next() else {
            break;
        };
        if char == '\n' || names.len() == limits::MENTION_WORDS_MAX {
            break;
        }
        let is_end = !chars
            .peek()
            .is_some_and(|(_, next)| is_released_word_char(*next));
        if is_end && !char.is_whitespace() {
            let name = text.get(..at + char.len_utf8()).unwrap_or_default();
            names.push(names::released_key(name));
        }
    }
    names.reverse();
    names
}

fn is_released_word_char(char: char) -> bool {
    char.is_alphanumeric() || char == '_'
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Property: replicas treat batches of the first release as that release does.
    #[test]
    fn keeps_the_released_candidates() {
        fn found(text: &str) -> Vec<Vec<String>> {
            released_candidates(text).collect()
        }
        assert_eq!(
            found("hi @Ann Lee, ok"),
            [["ann lee, ok", "ann lee,", "ann lee", "ann"]]
        );
        assert_eq!(found("a@b.c"), Vec::<Vec<String>>::new());
        assert_eq!(found("(@ZOË)"), [["zoë)", "zoë"]]);
        assert_eq!(
            found("@@a\nb"),
            [vec!["@a".to_owned()], vec!["a".to_owned()]]
        );
        assert_eq!(found("@"), [Vec::<String>::new()]);
        assert!(found(&"@a ".repeat(999)).len() <= limits::MENTION_CANDIDATES_MAX);
        let long = found(&format!("@{}", "x ".repeat(40)));
        assert!(long[0].len() <= limits::MENTION_WORDS_MAX);
    }
}
