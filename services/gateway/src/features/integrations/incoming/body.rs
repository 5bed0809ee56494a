//! The JSON in the body of a request, which senders pack in several ways.

use serde_json::Value;

/// `None`: there is no JSON object in it.
pub(crate) fn json(content_type: &str, body: &[u8]) -> Option<Value> {
    let body = text(body);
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
    parsed(&form_field(body, "payload")?).or_else(raw)
}

/// Scripts on Windows send Latin-1, or begin with a byte order mark.
pub(crate) fn text(body: &[u8]) -> String {
    let latin = || body.iter().map(|byte| char::from(*byte)).collect();
    let body = str::from_utf8(body).map_or_else(|_| latin(), str::to_owned);
    body.trim_start_matches('\u{feff}').to_owned()
}

fn parsed(json: &str) -> Option<Value> {
    let parsed = serde_json::from_str(json).or_else(|_| serde_json::from_str(&mended(json)));
    parsed.ok().filter(Value::is_object)
}

/// A field of `multipart/form-data`, as `curl -F` and PHP send it.
fn part<'b>(body: &'b str, wanted: &str) -> Option<&'b str> {
    let (_, field) = body.split_once(&format!("name=\"{wanted}\""))?;
    let (_, content) = field.split_once("\r\n\r\n")?;
    Some(content.split_once("\r\n--")?.0)
}

fn form_field(body: &str, wanted: &str) -> Option<String> {
    let mut fields = body.split('&').filter_map(|field| field.split_once('='));
    let (_, value) = fields.find(|(name, _)| *name == wanted)?;
    let value = value.replace('+', " ");
    let decoded = percent_encoding::percent_decode_str(&value);
    Some(decoded.decode_utf8_lossy().into_owned())
}

/// What shell scripts leave as it is in strings is escaped: line breaks, tabs and single backslashes.
fn mended(json: &str) -> String {
    let mut mended = String::with_capacity(json.len());
    let (mut is_string, mut is_escaped) = (false, false);
    for c in json.chars() {
        match c {
            '\n' if is_string => mended.push_str("\\n"),
            '\t' if is_string => mended.push_str("\\t"),
            c if is_string && c.is_ascii_control() => {}
            c if is_escaped && !"\"\\/bfnrtu".contains(c) => mended.extend(['\\', c]),
            _ => mended.push(c),
        }
        if c == '"' && !is_escaped {
            is_string = !is_string;
        }
        is_escaped = c == '\\' && !is_escaped;
    }
    mended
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
