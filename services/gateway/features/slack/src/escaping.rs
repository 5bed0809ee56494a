//! Converts the text of a slash command for a bot that has set `should_escape`.
//!
//! Unlike in a message, formatting stays as typed: `*` may be an argument.

use content::mrkdwn::escaped;
use proto::names::{AT_SIGNS, SEPARATOR, has_at_sign};
use proto::v1::mention_span::Of;
use proto::v1::{FindMentionsRequest, MentionSpan};

use crate::actor::Actor;
use crate::{ids, objects};
use frames::RoomKind;
use gateway_core::errors::Error;

/// Resolves names as `user`, who typed the text. Labels repeat what was typed, so they reveal nothing to the bot.
pub(super) async fn escape_command(user: &Actor, text: &str) -> Result<String, Error> {
    let (mut mentions, mut rooms) = (Vec::new(), Vec::new());
    if has_at_sign(text) {
        let request = FindMentionsRequest {
            user: user.id.0,
            text: text.to_owned(),
        };
        mentions = user.query(request).await?.mentions;
    }
    if text.contains('#') {
        let all = user.rooms().await?.into_iter();
        let named = all.filter(|room| room.about.kind != RoomKind::Direct);
        rooms.extend(named.map(|room| (room.id.0, room.name.to_lowercase())));
    }
    Ok(escape(text, &mentions, &rooms))
}

/// `rooms`: ids, and names in lower case.
fn escape(text: &str, mentions: &[MentionSpan], rooms: &[(u64, String)]) -> String {
    let (mut out, mut rest, mut is_in_word) = (String::new(), text, false);
    while let Some(first) = rest.chars().next() {
        let at = text.len() - rest.len();
        let markup = match mentions.iter().find(|span| span.start as usize == at) {
            Some(span) => mention(text, span),
            None if is_in_word => None,
            None => room(rest, rooms).or_else(|| link(rest)),
        };
        let (bytes, markup) =
            markup.unwrap_or_else(|| (first.len_utf8(), escaped(&first.to_string())));
        out.push_str(&markup);
        (rest, is_in_word) = (
            rest.get(bytes..).unwrap_or_default(),
            first.is_alphanumeric(),
        );
    }
    out.replace(SEPARATOR, "")
}

/// The length in bytes of the typed text, and the markup that replaces it.
type Markup = Option<(usize, String)>;

fn mention(text: &str, span: &MentionSpan) -> Markup {
    let typed = text.get(span.start as usize..span.end as usize)?;
    let (name, target) = (
        escaped(typed.strip_prefix(AT_SIGNS)?),
        objects::mention_target(span.of?),
    );
    let markup = match span.of? {
        // Slack's label is a username, which has no spaces, so bots split a command into words.
        Of::User(_) => format!("<{target}|{}>", name.replace(char::is_whitespace, ".")),
        Of::Group(_) => format!("<{target}|@{}>", hyphenated(&name)),
        Of::Room(_) | Of::Here(_) => format!("<{target}>"),
    };
    Some((typed.len(), markup))
}

/// Names can contain spaces, so the longest one wins. A name that several rooms share stays text.
fn room(text: &str, rooms: &[(u64, String)]) -> Markup {
    let text = text.strip_prefix('#')?;
    let matches = rooms.iter().filter_map(|(id, name)| {
        let (typed, rest) = text.split_at_checked(name.len())?;
        let continues = rest.starts_with(|c: char| c.is_alphanumeric() || "-_".contains(c));
        (!continues && typed.to_lowercase() == *name).then_some((typed, *id))
    });
    let mut matches: Vec<(&str, u64)> = matches.collect();
    matches.sort_by_key(|(typed, _)| typed.len());
    let (typed, id) = matches.pop()?;
    let is_unique = matches.last().is_none_or(|(other, _)| *other != typed);
    is_unique.then(|| {
        (
            typed.len() + 1,
            format!("<#{}|{}>", ids::room(id), hyphenated(&escaped(typed))),
        )
    })
}

/// Slack's names of rooms and groups have no spaces either.
fn hyphenated(name: &str) -> String {
    name.replace(char::is_whitespace, "-")
}

fn link(text: &str) -> Markup {
    let scheme = ["https://", "http://"]
        .into_iter()
        .find(|scheme| text.starts_with(scheme))?;
    let word = text
        .split(|c: char| c.is_whitespace() || "<>|\"".contains(c))
        .next()?;
    let is_punctuation = |c| ".,;:!?'".contains(c) || c == ')' && !word.contains('(');
    let url = word.trim_end_matches(is_punctuation);
    (url.len() > scheme.len()).then(|| (url.len(), format!("<{}>", escaped(url))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn converts_rooms_and_links_and_keeps_formatting() {
        let rooms = [
            (1, "ops"),
            (2, "ops team"),
            (3, "twin"),
            (4, "twin"),
            (5, "büro"),
        ];
        let rooms = rooms.map(|(id, name)| (id, name.to_owned()));
        for (typed, expected) in [
            ("#OPS, #ops team", "<#C00000001|OPS>, <#C00000002|ops-team>"),
            ("(#BÜRO)", "(<#C00000005|BÜRO>)"),
            ("#ops-2 a#ops #twin #öö #", "#ops-2 a#ops #twin #öö #"),
            (
                "(https://a.example/?a&b#ops).",
                "(<https://a.example/?a&amp;b#ops>).",
            ),
            (
                "**2** <@U00000007> http://",
                "**2** &lt;@U00000007&gt; http://",
            ),
        ] {
            assert_eq!(escape(typed, &[], &rooms), expected);
        }
    }
}
