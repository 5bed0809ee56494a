//! Resolves a name or an id to one room or person, for bots, MCP and the CLI.
//!
//! Any member can create a private room with the name of another room and invite a bot to it. So the resolver
//! never ranks candidates, and never falls back from an id to a name.

use std::fmt;

/// U+2063 INVISIBLE SEPARATOR, which ends the name of a mention. No name can contain it.
///
/// A message stores a mention as `@` and a name, and the longest name wins. Without the separator after `@Ann`,
/// `<@U00000007> 2 tickets` would mention the account "Ann 2".
pub const SEPARATOR: char = '\u{2063}';

/// The characters that begin a mention. Japanese and Chinese keyboards type the full-width form.
pub const AT_SIGNS: [char; 2] = ['@', '＠'];

/// Whether the text can have a mention. Unlike `contains(AT_SIGNS)`, this does not decode each character.
#[must_use]
pub fn has_at_sign(text: &str) -> bool {
    AT_SIGNS.iter().any(|sign| text.contains(*sign))
}

/// The room or person that a caller asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target<'a> {
    /// Never matches a name.
    Id(u64),
    /// Matches in any letter case.
    Name(&'a str),
    /// A text that reads as both. It is ambiguous if the id and the name match different candidates.
    Either(u64, &'a str),
}

impl<'a> Target<'a> {
    /// Digits are an id. Anything else is a name, so `#7` is the room named "7".
    pub fn room(text: &'a str) -> Self {
        let text = text.trim();
        number(text).map_or_else(|| Self::Name(text.trim_start_matches('#')), Self::Id)
    }

    /// Returns the only candidate that matches. `key` returns a candidate's id and name.
    ///
    /// # Errors
    /// When several candidates match.
    pub fn resolve<T>(
        self,
        candidates: impl IntoIterator<Item = T>,
        key: impl Fn(&T) -> (u64, &str),
    ) -> Result<Option<T>, Ambiguous> {
        let matches = |candidate: &T| match (self, key(candidate)) {
            (Self::Id(wanted), (id, _)) => id == wanted,
            (Self::Either(wanted, _), (id, _)) if id == wanted => true,
            (Self::Name(wanted) | Self::Either(_, wanted), (_, name)) => {
                !name.is_empty() && folded(name).eq(folded(wanted))
            }
        };
        let mut found: Vec<T> = candidates.into_iter().filter(matches).collect();
        match found.len() {
            0 | 1 => Ok(found.pop()),
            _ => Err(Ambiguous(found.iter().map(|one| key(one).0).collect())),
        }
    }
}

/// The ids of the rooms or people that share a name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ambiguous(pub Vec<u64>);

impl Ambiguous {
    /// The error message, with ids in the caller's notation.
    pub fn message(&self, format_id: impl Fn(u64) -> String) -> String {
        let ids: Vec<String> = self.0.iter().copied().map(format_id).collect();
        let ids = ids.join(", ");
        format!("the name is ambiguous; use one of the ids {ids} instead")
    }
}

impl fmt::Display for Ambiguous {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message(|id| id.to_string()))
    }
}

impl std::error::Error for Ambiguous {}

/// Parses an id as our Slack API writes it: one of `letters`, then a number padded with zeros to eight digits.
pub fn slack_id(text: &str, letters: &str) -> Option<u64> {
    let digits = text.strip_prefix(|c| letters.contains(c))?;
    number(digits).filter(|_| digits.len() == 8 && digits.starts_with('0'))
}

/// Parses digits without a sign.
pub fn number(text: &str) -> Option<u64> {
    text.parse().ok().filter(|_| !text.starts_with('+'))
}

/// The text to put after `@` so that it mentions the account with this name and nobody else.
///
/// A name such as "Ann @ home" cannot be mentioned, because its `@` starts another mention. It must not notify
/// Ann instead.
pub fn exact(name: &str) -> String {
    let mut before_signs = name.rsplit('@').skip(1);
    let is_email_char =
        |c: char| c.is_lowercase() || c.is_uppercase() || c.is_numeric() || c == '_';
    match before_signs.all(|before| before.ends_with(is_email_char)) {
        true => format!("{name}{SEPARATOR}"),
        false => inert(name),
    }
}

/// The text to put after `@` or `#` so that it is displayed, but mentions and links nothing.
pub fn inert(name: &str) -> String {
    let mut text = String::from(SEPARATOR);
    for c in name.chars() {
        text.push(c);
        text.extend(AT_SIGNS.contains(&c).then_some(SEPARATOR));
    }
    text
}

/// Converting to upper case and back equates `ß` with `ss`, and `ς` with `σ`.
fn folded(name: &str) -> impl Iterator<Item = char> {
    name.chars()
        .flat_map(char::to_lowercase)
        .flat_map(char::to_uppercase)
        .flat_map(char::to_lowercase)
}
