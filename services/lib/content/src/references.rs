//! References by id in a Slack payload, such as `<@U00000007>` and `<#C00000001>`.
//!
//! Readers need names, so a message stores each reference with its name. Bots get it back without the name,
//! because they search their own messages for the id.

use proto::names::{SEPARATOR, exact, inert, slack_id};
use serde_json::Value;

use crate::Dialect;
use crate::markup::tokens::{Token, tokens};
use crate::markup::unescaped;
use crate::mrkdwn::escaped;
use crate::payload::text;

/// The fields whose text is shown. In the others, such as `value` of a button, `<@U1>` is the bot's own data.
const SHOWN: [&str; 6] = [
    "author_name",
    "text",
    "pretext",
    "title",
    "fallback",
    "footer",
];

/// Rich text has elements instead of `<…>`: their types, and the fields with their ids.
const ELEMENTS: [(&str, &str); 3] = [
    ("user", "user_id"),
    ("channel", "channel_id"),
    ("usergroup", "usergroup_id"),
];
const GROUP: &str = "!subteam^";

/// Writes the name into each reference, for the conversion to Markdown.
///
/// If `name_of` has no name for one of our ids, the reference mentions nobody: neither the account named like
/// the id, nor the one named like the label. Another chat's reference, such as `<@U024BE7LH|ann>`, goes by name.
pub fn add_names(payload: &mut Value, name_of: &mut impl FnMut(&str) -> Option<String>) {
    let mut label_for = |id: &str, fallback: &str| match name_of(id) {
        Some(name) => Some(exact(&name)),
        None => slack_id(id, "UCD").map(|_| inert(fallback)),
    };
    visit(payload, false, &mut |part| match part {
        Part::Text(text) => {
            *text = with_tags(text, |target, label| {
                if let Some(id) = target.strip_prefix(GROUP) {
                    return Some(format!("{target}|@{}", escaped(&label_for(id, id)?)));
                }
                let id = target.strip_prefix(['@', '#'])?;
                if id.is_empty() || id.contains(char::is_whitespace) {
                    return None;
                }
                let label = if label.is_empty() { id } else { label };
                let label = unescaped(label.trim_start_matches(['@', '#']));
                let by_name = || target.starts_with('@').then(|| exact(&label));
                let name = label_for(id, &label).or_else(by_name)?;
                Some(format!("{target}|{}", escaped(&name)))
            });
        }
        Part::Element(element, id) => {
            let id = text(element, id);
            if let Some(name) = label_for(&id, &id) {
                element["name"] = name.into();
            }
        }
    });
}

/// Undoes [`add_names`]. A room in a text keeps its name, as in Slack.
pub fn remove_names(payload: &mut Value) {
    visit(payload, false, &mut |part| match part {
        Part::Text(text) => {
            let bare = with_tags(text, |target, label| {
                let is_unnamed = target
                    .strip_prefix('#')
                    .is_some_and(|id| label == inert(id));
                (target.starts_with('@') || is_unnamed).then(|| target.to_owned())
            });
            *text = bare.replace(SEPARATOR, "");
        }
        Part::Element(element, _) => {
            element.as_object_mut().map(|fields| fields.remove("name"));
        }
    });
}

enum Part<'v> {
    Text(&'v mut String),
    /// With the name of the field that has the id.
    Element(&'v mut Value, &'static str),
}

/// `is_field`: the value is a field of an attachment.
fn visit(value: &mut Value, is_field: bool, change: &mut impl FnMut(Part<'_>)) {
    if let Some((_, id)) = ELEMENTS.iter().find(|(kind, _)| value["type"] == *kind) {
        return change(Part::Element(value, id));
    }
    // Bots quote the words of others in these.
    if matches!(value["type"].as_str(), Some("plain_text" | "text" | "link")) {
        return;
    }
    match value {
        Value::Array(all) => all.iter_mut().for_each(|one| visit(one, is_field, change)),
        Value::Object(fields) => {
            for (key, value) in fields {
                match value {
                    Value::String(text)
                        if SHOWN.contains(&key.as_str()) || is_field && key == "value" =>
                    {
                        change(Part::Text(text));
                    }
                    _ => visit(value, key == "fields", change),
                }
            }
        }
        _ => {}
    }
}

/// Replaces the content of each `<target|label>` outside of code, if `content_for` has one for its target.
fn with_tags(text: &str, mut content_for: impl FnMut(&str, &str) -> Option<String>) -> String {
    let (mut out, mut before) = (String::with_capacity(text.len()), "");
    for (source, token) in tokens(text, Dialect::Mrkdwn) {
        let tag = source
            .strip_prefix('<')
            .filter(|_| matches!(token, Token::Reference(_)));
        let changed = tag.and_then(|tag| {
            let tag = tag.strip_suffix('>')?;
            let (target, label) = tag.split_once('|').unwrap_or((tag, ""));
            Some(format!("<{}>", content_for(target, label)?))
        });
        // `cc<@U1>` must not become the email address `cc@Ann`.
        let word = before.trim_end_matches('_');
        if changed.is_some() && word.ends_with(|c: char| c.is_alphanumeric() || c == '/') {
            out.push(SEPARATOR);
        }
        out.push_str(changed.as_deref().unwrap_or(source));
        if !source.is_empty() {
            before = source;
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_id_mentions_its_account_or_nobody() {
        let names = [
            ("U00000001", "Ann"),
            ("U00000002", "Ann @ home"),
            ("U00000003", "ann@a.example"),
            ("C00000001", "ops"),
            ("S00000001", "crew"),
        ];
        let mut name_of = |id: &str| Some(names.iter().find(|one| one.0 == id)?.1.to_owned());
        for (sent, shown, returned) in [
            ("cc<@U00000001>s", "cc¦@Ann¦s", "cc<@U00000001>s"),
            (
                "it`s\n<@U00000001>\nit`s",
                "it`s\n@Ann¦\nit`s",
                "it`s\n<@U00000001>\nit`s",
            ),
            ("<@U00000002>", "@¦Ann @¦ home", "<@U00000002>"),
            ("<@U00000003>", "@ann@a.example¦", "<@U00000003>"),
            ("<@U00000009>", "@¦U00000009", "<@U00000009>"),
            ("<@U00000009|Ann>", "@¦Ann", "<@U00000009>"),
            ("<@U024BE7LH|Ann> 2", "@Ann¦ 2", "<@U024BE7LH> 2"),
            ("<#C00000001>-2", "#ops¦-2", "<#C00000001|ops>-2"),
            ("<#C00000009>", "#¦C00000009", "<#C00000009>"),
            (
                "<!subteam^S00000001>",
                "@crew¦",
                "<!subteam^S00000001|@crew>",
            ),
            ("x <@ y> <#>", "x <@ y> <#>", "x <@ y> <#>"),
        ] {
            let mut payload = json!({"text": sent});
            add_names(&mut payload, &mut name_of);
            let markdown = crate::payload::shown(&payload, Dialect::Mrkdwn);
            assert_eq!(markdown.replace(SEPARATOR, "¦"), shown);
            remove_names(&mut payload);
            assert_eq!(payload["text"], returned);
        }
    }

    #[test]
    fn gives_a_bot_back_what_it_has_sent() {
        let sent = json!({
            "text": "`<@U1>` ```<@U1>``` it`s <@U1>",
            "blocks": [{"elements": [{"type": "user", "user_id": "U1"}], "value": "<@U1|data>"},
                {"text": {"type": "plain_text", "text": "<@U1>"}}],
        });
        let mut stored = sent.clone();
        add_names(&mut stored, &mut |_| Some("Ann".to_owned()));
        assert_eq!(stored["text"], "`<@U1>` ```<@U1>``` it`s <@U1|Ann\u{2063}>");
        assert_eq!(stored["blocks"][0]["elements"][0]["name"], "Ann\u{2063}");
        assert_eq!(stored["blocks"][1], sent["blocks"][1]);
        remove_names(&mut stored);
        assert_eq!(stored, sent);
    }
}
