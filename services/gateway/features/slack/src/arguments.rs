//! The arguments of a call, which clients send in the query, as a form of either kind, or as JSON.

use std::convert::Infallible;

use axum::body::Bytes;
use content::{body, payload};
use futures_util::stream;
use serde_json::{Map, Value};

use super::failure::Failure;
use super::ids::Ts;

#[derive(Debug)]
pub(super) struct Arguments {
    fields: Value,
    /// The file name and the undecoded content of the form part `file`.
    pub(super) file: Option<(String, Bytes)>,
}

impl Arguments {
    /// The body counts before the query.
    pub(super) async fn read(
        query: &str,
        content_type: &str,
        content: Bytes,
    ) -> Result<Self, Failure> {
        let mut fields: Map<String, Value> = form("", query).collect();
        if let Ok(boundary) = multer::parse_boundary(content_type) {
            let file = multipart(boundary, content, &mut fields)
                .await
                .map_err(|error| {
                    Failure::new(
                        "invalid_form_data",
                        format!("the form cannot be read: {error}"),
                    )
                })?;
            return Ok(Self {
                fields: fields.into(),
                file,
            });
        }
        let text = body::text(content_type, &content);
        let text = text.trim();
        // `curl -d` labels every body as a form, including JSON.
        if text.starts_with('{') || content_type.contains("json") && !["", "null"].contains(&text) {
            match body::lenient_json(text) {
                Ok(Value::Object(object)) => fields.extend(object),
                Ok(_) => {
                    return Err(Failure::new(
                        "json_not_object",
                        "the body must be an object",
                    ));
                }
                Err(error) => return Err(Failure::new("invalid_json", error.to_string())),
            }
        } else {
            fields.extend(form(content_type, text));
        }
        Ok(Self::of(fields.into()))
    }

    pub(super) const fn of(object: Value) -> Self {
        Self {
            fields: object,
            file: None,
        }
    }

    /// Empty if it is absent.
    pub(super) fn text(&self, name: &str) -> String {
        payload::text(&self.fields, name)
    }

    pub(super) fn required(&self, name: &str) -> Result<String, Failure> {
        let text = Some(self.text(name).trim().to_owned()).filter(|text| !text.is_empty());
        text.ok_or_else(|| Failure::invalid(format!("missing required field: {name}")))
    }

    pub(super) fn has(&self, name: &str) -> bool {
        !self.fields[name].is_null()
    }

    /// `None` if it is absent.
    pub(super) fn flag(&self, name: &str) -> Option<bool> {
        let text = self.text(name).to_ascii_lowercase();
        (!text.is_empty()).then(|| ["1", "true"].contains(&text.as_str()))
    }

    pub(super) fn is_set(&self, name: &str) -> bool {
        self.flag(name) == Some(true)
    }

    /// `U1,U2`, or a list.
    pub(super) fn words(&self, name: &str) -> Vec<String> {
        let text = match &self.fields[name] {
            Value::Array(_) => self.fields[name].to_string(),
            _ => self.text(name),
        };
        let words = text.split([',', '[', ']', '"', ' ']);
        words
            .filter(|word| !word.is_empty())
            .map(str::to_owned)
            .collect()
    }

    /// An object, which a form has as JSON.
    pub(super) fn object(&self, name: &str) -> Result<Value, Failure> {
        let value = match &self.fields[name] {
            Value::String(text) => body::lenient_json(text).ok(),
            other => Some(other.clone()),
        };
        value
            .filter(Value::is_object)
            .ok_or_else(|| Failure::invalid(format!("{name} must be a JSON object")))
    }

    /// A list of objects, which a form has as JSON. `word`: the error for anything else.
    pub(super) fn objects(&self, name: &str, word: &'static str) -> Result<Vec<Value>, Failure> {
        let value = match &self.fields[name] {
            Value::String(text) if text.trim().is_empty() => Ok(Value::Null),
            Value::String(text) => body::lenient_json(text),
            other => Ok(other.clone()),
        };
        match value {
            Ok(Value::Null) => Ok(Vec::new()),
            Ok(Value::Array(all)) if all.iter().all(Value::is_object) => Ok(all),
            _ => Err(Failure::new(
                word,
                format!("{name} must be a JSON array of objects"),
            )),
        }
    }

    /// `None` if it is absent. `word`: the error for what is no time.
    pub(super) fn ts(&self, name: &str, word: &'static str) -> Result<Option<Ts>, Failure> {
        let text = self.text(name);
        let invalid = || Failure::new(word, format!("{name} must look like 1773052800.000003"));
        let parsed = (!text.is_empty()).then(|| Ts::parse(&text).ok_or_else(invalid));
        parsed.transpose()
    }

    /// A Unix time in whole seconds, as milliseconds; 0 if it is absent.
    pub(super) fn time_ms(&self, name: &str, word: &'static str) -> Result<u64, Failure> {
        let invalid = |_| Failure::new(word, format!("{name} must be a Unix time in seconds"));
        let time = self.ts(name, word).map_err(invalid)?;
        Ok(time.map_or(0, |time| time.key().second * 1000))
    }

    /// Whether the argument has a value other than false or an empty text, list or object.
    pub(super) fn has_content(&self, name: &str) -> bool {
        match &self.fields[name] {
            Value::Array(items) => !items.is_empty(),
            Value::Object(fields) => !fields.is_empty(),
            _ => !["", "0", "false", "[]", "{}"]
                .contains(&self.text(name).trim().to_lowercase().as_str()),
        }
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.fields
            .as_object()
            .into_iter()
            .flat_map(Map::keys)
            .map(String::as_str)
    }

    /// An argument of Slack's numbered pages: `count` or `page`.
    pub(super) fn number(&self, name: &str, default: usize) -> Result<usize, Failure> {
        match self.text(name).trim() {
            "" | "0" => Ok(default),
            text => text
                .parse()
                .map_err(|_| Failure::invalid(format!("{name} must be a positive number"))),
        }
    }

    /// The size of a page. As in Slack, a larger one is cut.
    pub(super) fn limit(&self, default: usize, max: usize) -> Result<usize, Failure> {
        match self.text("limit").trim() {
            "" | "0" => Ok(default),
            text => text
                .parse()
                .map(|limit: usize| limit.clamp(1, max))
                .map_err(|_| {
                    Failure::new(
                        "invalid_limit",
                        format!("limit must be a number from 1 to {max}"),
                    )
                }),
        }
    }

    /// 0 for the first page.
    pub(super) fn cursor(&self) -> Result<u64, Failure> {
        match self.text("cursor").as_str() {
            "" => Ok(0),
            text => text.parse().map_err(|_| {
                Failure::new(
                    "invalid_cursor",
                    "cursor must be the next_cursor value from the previous page",
                )
            }),
        }
    }
}

fn form<'t>(content_type: &'t str, text: &'t str) -> impl Iterator<Item = (String, Value)> + 't {
    body::form(content_type, text).map(|(name, value)| (name, value.into()))
}

/// Adds each part to `fields`, and returns the value for [`Arguments::file`].
async fn multipart(
    boundary: String,
    content: Bytes,
    fields: &mut Map<String, Value>,
) -> multer::Result<Option<(String, Bytes)>> {
    let mut parts = multer::Multipart::new(stream::iter([Ok::<_, Infallible>(content)]), boundary);
    let mut file = None;
    while let Some(part) = parts.next_field().await? {
        let name = part.name().unwrap_or_default().to_owned();
        let file_name = part.file_name().unwrap_or_default().to_owned();
        let bytes = part.bytes().await?;
        if name == "file" {
            file = Some((file_name, bytes.clone()));
        }
        fields.insert(name, body::text("", &bytes).into());
    }
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn read(query: &str, kind: &str, body: &str) -> Result<Arguments, &'static str> {
        let read = Arguments::read(query, kind, body.to_owned().into()).await;
        read.map_err(|failure| failure.word)
    }

    #[tokio::test]
    async fn reads_the_same_from_every_form() {
        let form = "text=Gr%C3%B6%C3%9Fe+1%262&on=1&users=U1%2CU2&blocks=%5B%7B%7D%5D";
        let json = r#"{"text":"Größe 1&2","on":true,"users":["U1","U2"],"blocks":[{}],"ts":null}"#;
        let part = |(name, value)| {
            format!("--b\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
        };
        let parts = [
            ("text", "Größe 1&2"),
            ("on", "True"),
            ("users", "U1, U2"),
            ("blocks", "[{}]"),
        ];
        let parts = format!("{}--b--\r\n", parts.map(part).concat());
        for (query, kind, body) in [
            (form, "", ""),
            (form, "application/json", "null"),
            ("text=other", "application/x-www-form-urlencoded", form),
            ("", "application/json;charset=utf-8", json),
            (
                "",
                "application/x-www-form-urlencoded",
                &format!("\u{feff}{json}"),
            ),
            ("", "multipart/form-data; boundary=b", &parts),
        ] {
            let arguments = read(query, kind, body).await.expect(body);
            assert_eq!(arguments.text("text"), "Größe 1&2", "{body}");
            assert!(arguments.is_set("on") && !arguments.has("ts"), "{body}");
            assert_eq!(arguments.words("users"), ["U1", "U2"], "{body}");
            assert_eq!(arguments.objects("blocks", "").unwrap().len(), 1, "{body}");
        }
    }

    #[tokio::test]
    async fn names_what_is_wrong_with_a_body() {
        for (kind, body, word) in [
            ("application/json", "{\"text\":", "invalid_json"),
            ("application/json", "[]", "json_not_object"),
            (
                "multipart/form-data; boundary=b",
                "--b\r\ncut",
                "invalid_form_data",
            ),
        ] {
            assert_eq!(read("", kind, body).await.err(), Some(word));
        }
    }
}
