//! Validates texts, numbers, dates and times.

use content::references::remove_names;
use jiff::Timestamp;
use jiff::civil::{Date, Time};
use serde_json::{Value, json};

use frames::{BlockField, BlockFieldKind as Kind};
use gateway_shared::mailer::mail_address;

/// The value in Slack's format, or an error for the user. `action` is `Control::action`.
pub(super) fn convert(action: &Value, field: &BlockField, typed: &str) -> Result<Value, String> {
    if typed.chars().count() > field.max_length as usize {
        return Err(format!("Enter at most {} characters.", field.max_length));
    }
    let trimmed = typed.trim();
    let (value, expected) = match field.kind {
        Kind::Multiline if action["type"] == "rich_text_input" => {
            return Ok(rich_text(action, field, typed));
        }
        Kind::Multiline => return Ok(typed.into()),
        Kind::Text => return Ok(typed.replace(['\r', '\n'], " ").into()),
        Kind::Email => (
            mail_address(typed).ok().map(Value::from),
            "an email address",
        ),
        Kind::Url => (
            is_url(trimmed).then(|| trimmed.into()),
            "a URL that starts with https:// or http://",
        ),
        Kind::Integer => (
            number(field, trimmed),
            "a whole number in the allowed range",
        ),
        Kind::Decimal => (number(field, trimmed), "a number in the allowed range"),
        Kind::Date => {
            let date = trimmed.parse::<Date>().ok().filter(|date| date.year() > 0);
            (date.map(|date| date.to_string().into()), "a date")
        }
        Kind::Time => {
            let format = |time: Time| format!("{:02}:{:02}", time.hour(), time.minute()).into();
            (trimmed.parse().ok().map(format), "a time")
        }
        Kind::DateTime => {
            let second = trimmed.parse::<i64>().ok();
            let second = second.filter(|second| Timestamp::from_second(*second).is_ok());
            (second.map(Value::from), "a date and a time")
        }
        _ => return Err("This field is not supported.".to_owned()),
    };
    value.ok_or_else(|| format!("Enter {expected}."))
}

pub(crate) fn is_url(text: &str) -> bool {
    let is_web = |url: reqwest::Url| matches!(url.scheme(), "http" | "https");
    !text.contains(char::is_whitespace) && text.parse().is_ok_and(is_web)
}

/// Slack reports numbers as strings.
fn number(field: &BlockField, text: &str) -> Option<Value> {
    let number = text.parse::<f64>().ok().filter(|one| one.is_finite())?;
    let is_allowed =
        |c: char| c.is_ascii_digit() || c == '-' || (c == '.' && field.kind == Kind::Decimal);
    let bound = |bound: Option<&str>| bound?.parse::<f64>().ok();
    let is_valid = text.chars().all(is_allowed)
        && bound(field.min.as_deref()).is_none_or(|min| number >= min)
        && bound(field.max.as_deref()).is_none_or(|max| number <= max);
    is_valid.then(|| text.into())
}

/// Users edit rich text as plain text, so only an unchanged value keeps its formatting.
fn rich_text(action: &Value, field: &BlockField, typed: &str) -> Value {
    if field.initial == [typed] && action["initial_value"].is_object() {
        let mut initial = action["initial_value"].clone();
        remove_names(&mut initial);
        return initial;
    }
    let section =
        json!({"type": "rich_text_section", "elements": [{"type": "text", "text": typed}]});
    json!({"type": "rich_text", "elements": [section]})
}
