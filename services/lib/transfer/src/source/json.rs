//! Reads the values of a long JSON array, or of JSON lines, one at a time.

use std::io::{BufRead, BufReader, Read};

use content::body;
use encoding_rs_io::DecodeReaderBytesBuilder;
use serde_json::Value;

use super::archive::Archive;
use crate::Error;
use crate::limits::{NESTING_MAX, VALUE_BYTES_MAX};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Layout {
    Array,
    /// Also a file with one value.
    Lines,
}

/// A value, with the line in which it begins and the bytes that it has.
pub(super) struct Found {
    pub(super) value: Value,
    pub(super) line: u64,
    pub(super) bytes: u64,
}

pub(super) fn each(
    archive: &Archive,
    entry: usize,
    layout: Layout,
    mut take: impl FnMut(Found) -> Result<(), Error>,
) -> Result<(), Error> {
    archive.read(entry, |content| {
        let mut values = Values::new(content, layout);
        loop {
            match values.next() {
                Ok(Some(found)) => take(found)?,
                Ok(None) => return Ok(()),
                Err(Fault::Damage(why)) => {
                    return Err(archive.damaged(entry, format!("line {}: {why}", values.line)));
                }
                Err(Fault::Limit(what)) => {
                    let (path, line) = (archive.entries[entry].path().escape_debug(), values.line);
                    return Err(Error::Input(format!(
                        "{path}, line {line}: the entry {what}; remove it from the export"
                    )));
                }
            }
        }
    })
}

#[derive(Debug, PartialEq, Eq)]
enum Fault {
    Damage(String),
    Limit(&'static str),
}

struct Values<'r> {
    content: Box<dyn BufRead + 'r>,
    layout: Layout,
    line: u64,
    is_in_array: bool,
    has_ended: bool,
}

impl<'r> Values<'r> {
    fn new(content: &'r mut dyn Read, layout: Layout) -> Self {
        let decoded = DecodeReaderBytesBuilder::new()
            .utf8_passthru(true)
            .strip_bom(true)
            .build(content);
        Self {
            content: Box::new(BufReader::new(decoded)),
            layout,
            line: 1,
            is_in_array: false,
            has_ended: false,
        }
    }

    fn next(&mut self) -> Result<Option<Found>, Fault> {
        if !self.find_value()? {
            return Ok(None);
        }
        let (line, bytes) = (self.line, self.value_bytes()?);
        let value =
            serde_json::from_slice(&bytes).or_else(|_| body::lenient_json(&body::text("", &bytes)));
        let value = value.map_err(|error| {
            self.line = line;
            Fault::Damage(format!(
                "the entry that begins here is not valid JSON: {error}"
            ))
        })?;
        Ok(Some(Found {
            value,
            line,
            bytes: bytes.len() as u64,
        }))
    }

    /// Skips what stands between values. `false`: there is no further one.
    fn find_value(&mut self) -> Result<bool, Fault> {
        let is_array = self.layout == Layout::Array;
        loop {
            match filled(&mut self.content)?.first() {
                None if is_array && !self.has_ended => {
                    return Err(Fault::Damage("unexpected end of file".to_owned()));
                }
                None => return Ok(false),
                Some(b'\n') => self.line += 1,
                Some(b' ' | b'\t' | b'\r') => {}
                Some(b',') if self.is_in_array => {}
                Some(b']') if self.is_in_array => {
                    (self.is_in_array, self.has_ended) = (false, true)
                }
                Some(_) if self.is_in_array || !is_array => return Ok(true),
                Some(b'[') if !self.has_ended => self.is_in_array = true,
                Some(_) => return Err(Fault::Damage("expected a single JSON array".to_owned())),
            }
            self.content.consume(1);
        }
    }

    fn value_bytes(&mut self) -> Result<Vec<u8>, Fault> {
        let mut bytes = Vec::new();
        let (mut depth, mut is_string, mut is_escaped) = (0_usize, false, false);
        loop {
            let buffer = filled(&mut self.content)?;
            if buffer.is_empty() {
                return Err(Fault::Damage("unexpected end of file".to_owned()));
            }
            let mut end = None;
            for (at, byte) in buffer.iter().enumerate() {
                match byte {
                    _ if is_escaped => is_escaped = false,
                    b'\\' if is_string => is_escaped = true,
                    b'"' => is_string = !is_string,
                    _ if is_string => {}
                    // The end of a value without brackets, such as `null`.
                    b',' | b']' | b'}' | b'\n' if depth == 0 => end = Some(at),
                    b'{' | b'[' if depth + 1 == NESTING_MAX => {
                        return Err(Fault::Limit("reaches the limit of 128 levels of nesting"));
                    }
                    b'{' | b'[' => depth += 1,
                    b'}' | b']' if depth == 1 => end = Some(at + 1),
                    b'}' | b']' => depth -= 1,
                    b'\n' => self.line += 1,
                    _ => {}
                }
                if end.is_some() {
                    break;
                }
            }
            let length = end.unwrap_or(buffer.len());
            bytes.extend_from_slice(&buffer[..length]);
            self.content.consume(length);
            if bytes.len() > VALUE_BYTES_MAX {
                return Err(Fault::Limit("is larger than 16 MiB"));
            }
            if end.is_some() {
                return Ok(bytes);
            }
        }
    }
}

fn filled(content: &mut dyn BufRead) -> Result<&[u8], Fault> {
    content
        .fill_buf()
        .map_err(|error| Fault::Damage(error.to_string()))
}

/// A whole number, which exports also write as a text or with a fraction.
pub(super) fn number(value: &Value) -> Option<u64> {
    match value {
        Value::String(text) => text.split('.').next()?.parse().ok(),
        other => other.as_u64().or_else(|| {
            other
                .as_f64()
                .filter(|number| *number >= 0.0)
                .map(|number| number as u64)
        }),
    }
}

/// Empty for anything but a text.
pub(super) fn string<'v>(value: &'v Value, name: &str) -> &'v str {
    value[name].as_str().unwrap_or_default()
}

/// The first of these texts that is not blank.
pub(super) fn first<'v>(texts: impl IntoIterator<Item = &'v str>) -> &'v str {
    texts
        .into_iter()
        .map(str::trim)
        .find(|text| !text.is_empty())
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn all(mut bytes: &[u8], layout: Layout) -> Result<Vec<(u64, Value)>, Fault> {
        let mut values = Values::new(&mut bytes, layout);
        std::iter::from_fn(|| values.next().transpose())
            .map(|found| found.map(|found| (found.line, found.value)))
            .collect()
    }

    #[test]
    fn reads_the_same_values_in_every_encoding() {
        let text = "[\r\n{\"a\": \"ü ] \\\" }\"},\r\nnull,\r\n[1]]\r\n";
        let utf16 = format!("\u{feff}{text}")
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect();
        let windows = encoding_rs::WINDOWS_1252.encode(text).0.into_owned();
        for bytes in [
            text.as_bytes().to_vec(),
            format!("\u{feff}{text}").into_bytes(),
            utf16,
            windows,
        ] {
            let expected = vec![
                (2, json!({"a": "ü ] \" }"})),
                (3, Value::Null),
                (4, json!([1])),
            ];
            assert_eq!(all(&bytes, Layout::Array), Ok(expected));
        }
        assert_eq!(
            all(br#"{"a":"\ud83d"}"#, Layout::Lines),
            Ok(vec![(1, json!({"a": "\u{fffd}"}))])
        );
    }

    #[test]
    fn refuses_a_cut_at_any_place() {
        let text = br#"[{"a":[1,"]"]},2]"#;
        for end in 0..text.len() {
            assert!(
                matches!(all(&text[..end], Layout::Array), Err(Fault::Damage(_))),
                "{end}"
            );
        }
    }

    #[test]
    fn refuses_values_past_the_limits() {
        let nested = |depth: usize| {
            all(
                ("[".repeat(depth) + &"]".repeat(depth)).as_bytes(),
                Layout::Lines,
            )
        };
        assert!(nested(NESTING_MAX - 1).is_ok());
        assert!(matches!(nested(NESTING_MAX), Err(Fault::Limit(_))));
        let long = format!("[\"{}", "a".repeat(VALUE_BYTES_MAX));
        assert!(matches!(
            all(long.as_bytes(), Layout::Array),
            Err(Fault::Limit(_))
        ));
    }
}
