//! The JSON in the body of a request, which senders pack in several ways.

use std::convert::Infallible;

use encoding_rs::{UTF_8, WINDOWS_1252};
use futures_util::{FutureExt as _, stream};
use percent_encoding::percent_decode_str;
use serde_json::Value;

use crate::encoding;

/// The form field that contains the JSON.
const FIELD: &str = "payload";

/// `None`: there is no JSON object in it.
pub fn json(content_type: &str, body: &[u8]) -> Option<Value> {
    let decoded = text(content_type, body);
    let decoded = decoded.trim();
    // `curl -d` labels every body as a form, including JSON.
    if decoded.starts_with('{') {
        return parsed(decoded);
    }
    if content_type.to_ascii_lowercase().starts_with("multipart/") {
        // Senders omit the boundary from the header, or leave out the quotes that it needs there.
        let boundary = decoded.lines().find_map(|line| line.strip_prefix("--"))?;
        // The whole body is in memory, so the future never waits.
        let field = multipart_field(body, boundary).now_or_never()??;
        return parsed(&text(content_type, &field));
    }
    let (_, field) = form(content_type, decoded).find(|(name, _)| name == FIELD)?;
    // If the sender escaped nothing, an `&` in a text cuts the field short.
    parsed(&field).or_else(|| parsed(decoded.strip_prefix("payload=")?))
}

async fn multipart_field(body: &[u8], boundary: &str) -> Option<Vec<u8>> {
    let body = stream::iter([Ok::<_, Infallible>(body.to_vec())]);
    let mut fields = multer::Multipart::new(body, boundary);
    loop {
        let field = fields.next_field().await.ok()??;
        if field.name() == Some(FIELD) {
            return Some(field.bytes().await.ok()?.into());
        }
    }
}

/// The fields of a URL-encoded form. Escaped bytes are decoded by [`text`], whereas `form_urlencoded` would
/// accept only UTF-8.
pub fn form(content_type: &str, form: &str) -> impl Iterator<Item = (String, String)> {
    let decoded = move |part: &str| {
        let bytes: Vec<u8> = percent_decode_str(&part.replace('+', " ")).collect();
        text(content_type, &bytes)
    };
    let fields = form.split('&').filter_map(|field| field.split_once('='));
    fields.map(move |(name, value)| (decoded(name), decoded(value)))
}

/// Decodes a body. A byte order mark decides first. Valid UTF-8 counts before the declared character
/// set, because some clients declare Latin-1 whatever they send. The manual promises Windows-1252 as
/// the default, so nothing is guessed.
pub fn text(content_type: &str, body: &[u8]) -> String {
    let encoding = match encoding::declared(content_type) {
        Some(declared) if declared != UTF_8 && str::from_utf8(body).is_err() => declared,
        _ if is_mostly_utf8(body) => UTF_8,
        _ => WINDOWS_1252,
    };
    encoding.decode(body).0.into_owned()
}

/// Distinguishes UTF-8 that a script has cut within a character from the code page of Windows, in
/// which a pair of bytes such as `ß“` is valid UTF-8 only by chance.
fn is_mostly_utf8(body: &[u8]) -> bool {
    let (mut pro, mut contra) = (0, 0);
    for chunk in body.utf8_chunks() {
        pro += chunk.valid().chars().filter(|c| !c.is_ascii()).count();
        match chunk.invalid() {
            [] => {}
            // A cut at the end of a text leaves no such byte: it continues a character.
            [0x80..=0xbf] => contra += 2,
            [_] => contra += 1,
            _ => pro += 1,
        }
    }
    pro >= contra
}

fn parsed(json: &str) -> Option<Value> {
    lenient_json(json).ok().filter(Value::is_object)
}

/// Parses JSON, and tolerates unescaped characters and unpaired surrogates in its strings.
pub fn lenient_json(json: &str) -> serde_json::Result<Value> {
    serde_json::from_str(json).or_else(|_| serde_json::from_str(&repaired(json)))
}

/// Escapes what shell scripts leave as it is in strings: line breaks, tabs and single backslashes.
/// Replaces half a surrogate pair, which JavaScript writes for a cut emoji and serde_json refuses.
fn repaired(json: &str) -> String {
    const UNIT: usize = r"\u0000".len();
    let mut repaired = String::with_capacity(json.len());
    // After `\u` in `C:\users\tom`, the `\t` of the same word is no tab.
    let (mut is_string, mut is_path) = (false, false);
    let mut rest = json;
    while let Some(c) = rest.chars().next() {
        let (length, replacement) = match c {
            _ if !is_string => (c.len_utf8(), None),
            '\n' => (1, Some(r"\n")),
            '\t' => (1, Some(r"\t")),
            _ if c.is_ascii_control() => (1, Some("")),
            '\\' => match (code_unit(rest, 0), rest.chars().nth(1)) {
                (Some(0xd800..=0xdbff), _)
                    if matches!(code_unit(rest, UNIT), Some(0xdc00..=0xdfff)) =>
                {
                    (2 * UNIT, None)
                }
                (Some(0xd800..=0xdfff), _) => (UNIT, Some("\u{fffd}")),
                (Some(_), _) => (UNIT, None),
                (_, Some('"' | '\\' | '/')) => (2, None),
                (_, Some('b' | 'f' | 'n' | 'r' | 't')) if !is_path => (2, None),
                (_, next) => {
                    is_path |= next.is_some_and(char::is_alphanumeric);
                    (1, Some(r"\\"))
                }
            },
            _ => (c.len_utf8(), None),
        };
        is_string ^= c == '"';
        is_path &= c != '"' && !c.is_whitespace();
        let (taken, after) = rest.split_at(length);
        repaired.push_str(replacement.unwrap_or(taken));
        rest = after;
    }
    repaired
}

/// The value of the escape `\uXXXX` at this offset, if there is one.
fn code_unit(json: &str, at: usize) -> Option<u32> {
    let digits = json.get(at..)?.strip_prefix(r"\u")?.get(..4)?;
    let mut digits = digits.chars();
    digits.try_fold(0, |value, digit| Some(value * 16 + digit.to_digit(16)?))
}

#[cfg(test)]
mod tests {
    use super::json;

    #[test]
    fn reads_json_however_it_is_packed() {
        let form = "application/x-www-form-urlencoded";
        for (kind, body) in [
            ("application/json", r#"{"text":"a b"}"#),
            ("", "\u{feff} {\"text\":\"a b\"}\n"),
            (form, "payload=%7B%22text%22%3A%22a+b%22%7D"),
            (form, "x=1&payload={\"text\":\"a%20b\"}"),
            (form, "{\"text\":\"a b\",\"payload\":1}"),
            ("text/html", "payload={\"text\":\"a b\"}"),
            (
                "multipart/form-data; boundary=x",
                "--x\r\nContent-Disposition: form-data; name=\"payload\"\r\n\r\n{\"text\":\"a b\"}\r\n--x--",
            ),
            (
                "multipart/mixed; boundary=--=_Part_0",
                "----=_Part_0\r\nContent-Disposition: form-data; name=payload\r\n\r\n{\"text\":\"a b\"}\r\n----=_Part_0--",
            ),
            (
                "multipart/form-data; boundary=\"x\"",
                "--x\r\nContent-Disposition: form-data; name=a; filename=\"payload\"\r\n\r\n1\r\n\
                 --x\r\nContent-Disposition: form-data; name=payload\r\n\r\n{\"text\":\"a b\"}\r\n--x--",
            ),
        ] {
            let found = json(kind, body.as_bytes()).expect(body);
            assert_eq!(found["text"], "a b", "{body}");
        }
        let shell = json("", b"{\"text\":\"one\n\ttwo \\\"x\\\"\"}").expect("repaired");
        assert_eq!(shell["text"], "one\n\ttwo \"x\"");
        let path = json("", br#"{"text":"C:\Temp \[x\]"}"#).expect("repaired");
        assert_eq!(path["text"], r"C:\Temp \[x\]");
        let unescaped = json(form, br#"payload={"text":"a; b & c=1"}"#).expect("raw");
        assert_eq!(unescaped["text"], "a; b & c=1");
        assert_eq!(
            json("", b"{\"text\":\"Gr\xf6\xdfe\"}").expect("Latin-1")["text"],
            "Größe"
        );
        for wrong in ["", "[]", "text", "{", "payload="] {
            assert!(json("", wrong.as_bytes()).is_none(), "{wrong}");
        }
        let deep = format!("{}{}", "{\"a\":".repeat(100_000), "}".repeat(100_000));
        assert!(json("", deep.as_bytes()).is_none());
    }
}
