//! The JSON in the body of a request, which senders pack in several ways.

use encoding_rs::{Encoding, UTF_8, WINDOWS_1252};
use serde_json::Value;

/// `None`: there is no JSON object in it.
pub fn json(content_type: &str, body: &[u8]) -> Option<Value> {
    let body = text(content_type, body);
    let body = body.trim();
    // What `curl -d` sends is called a form, whatever it is.
    if body.starts_with('{') {
        return parsed(body);
    }
    if content_type.to_ascii_lowercase().starts_with("multipart/") {
        return parsed(part(body, "payload")?);
    }
    // A form in which nothing is escaped ends at the first `&` of a text.
    let raw = || parsed(body.strip_prefix("payload=")?);
    parsed(&text(content_type, &form_field(body, "payload")?)).or_else(raw)
}

/// Decodes a body. A byte order mark decides first. Valid UTF-8 counts before the declared character
/// set, because some clients declare Latin-1 whatever they send.
pub fn text(content_type: &str, body: &[u8]) -> String {
    let encoding = match declared_encoding(content_type) {
        Some(declared) if declared != UTF_8 && str::from_utf8(body).is_err() => declared,
        _ if is_mostly_utf8(body) => UTF_8,
        _ => WINDOWS_1252,
    };
    encoding.decode(body).0.into_owned()
}

fn declared_encoding(content_type: &str) -> Option<&'static Encoding> {
    let content_type = content_type.to_ascii_lowercase();
    let label = content_type.split_once("charset=")?.1.split(';').next()?;
    Encoding::for_label_no_replacement(label.trim_matches(['"', ' ']).as_bytes())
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
    serde_json::from_str(json).or_else(|_| serde_json::from_str(&mended(json)))
}

/// A field of `multipart/form-data`, as `curl -F` and PHP send it.
fn part<'b>(body: &'b str, wanted: &str) -> Option<&'b str> {
    let (_, field) = body.split_once(&format!("name=\"{wanted}\""))?;
    let (_, content) = field.split_once("\r\n\r\n")?;
    Some(content.split_once("\r\n--")?.0)
}

fn form_field(body: &str, wanted: &str) -> Option<Vec<u8>> {
    let mut fields = body.split('&').filter_map(|field| field.split_once('='));
    let (_, value) = fields.find(|(name, _)| *name == wanted)?;
    Some(percent_encoding::percent_decode_str(&value.replace('+', " ")).collect())
}

/// Escapes what shell scripts leave as it is in strings: line breaks, tabs and single backslashes.
/// Replaces half a surrogate pair, which JavaScript writes for a cut emoji and serde_json refuses.
fn mended(json: &str) -> String {
    const UNIT: usize = r"\u0000".len();
    let mut mended = String::with_capacity(json.len());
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
        mended.push_str(replacement.unwrap_or(taken));
        rest = after;
    }
    mended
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
        ] {
            let found = json(kind, body.as_bytes()).expect(body);
            assert_eq!(found["text"], "a b", "{body}");
        }
        let shell = json("", b"{\"text\":\"one\n\ttwo \\\"x\\\"\"}").expect("mended");
        assert_eq!(shell["text"], "one\n\ttwo \"x\"");
        let path = json("", br#"{"text":"C:\Temp \[x\]"}"#).expect("mended");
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
