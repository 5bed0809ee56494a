//! An OpenAPI description as lines: each operation with its parameters, and the properties of its
//! request and its responses. References are resolved, because no program sees the name of a schema.

use std::collections::BTreeSet;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use super::Names;

/// No schema of the API contains itself; this ends one that does.
const DEPTH_MAX: usize = 16;

pub(super) fn names(description: &Value) -> Result<Names> {
    let mut names = Names::new();
    for (path, operations) in entries(&description["paths"]) {
        for (method, operation) in entries(operations) {
            let mut reader = Reader {
                description,
                lines: BTreeSet::new(),
            };
            reader.operation(operation)?;
            names.insert(format!("{} {path}", method.to_uppercase()), reader.lines);
        }
    }
    ensure!(!names.is_empty(), "the description has no operations");
    Ok(names)
}

struct Reader<'a> {
    description: &'a Value,
    lines: BTreeSet<String>,
}

impl<'a> Reader<'a> {
    fn operation(&mut self, operation: &'a Value) -> Result<()> {
        for parameter in items(&operation["parameters"]) {
            let parameter = self.resolve(parameter)?;
            let place = format!("{} {}", text(&parameter["in"]), text(&parameter["name"]));
            if parameter["required"] != true {
                self.lines.insert(format!("{place} optional"));
            }
            self.schema(&parameter["schema"], &place, 0)?;
        }
        self.body(&operation["requestBody"], "request")?;
        for (status, response) in entries(&operation["responses"]) {
            self.lines.insert(format!("response {status}"));
            // All errors have one schema, which the dialogues check.
            if status.starts_with(['2', '3']) {
                self.body(response, &format!("response {status}"))?;
            }
        }
        Ok(())
    }

    fn body(&mut self, body: &'a Value, place: &str) -> Result<()> {
        for (media_type, content) in entries(&self.resolve(body)?["content"]) {
            self.lines.insert(format!("{place} {media_type}"));
            self.schema(&content["schema"], &format!("{place} $"), 0)?;
        }
        Ok(())
    }

    fn schema(&mut self, schema: &'a Value, place: &str, depth: usize) -> Result<()> {
        ensure!(depth < DEPTH_MAX, "{place} contains itself");
        let schema = self.resolve(schema)?;
        // A response that stops being null breaks no program.
        let kinds = one_or_many(&schema["type"]).map(text);
        let kinds = kinds.filter(|kind| *kind != "null" || !place.starts_with("response"));
        self.lines
            .extend(kinds.map(|kind| format!("{place} {kind}")));
        for value in items(&schema["enum"]).chain(schema.get("const")) {
            self.lines.insert(format!("{place} = {}", text(value)));
        }
        for (name, property) in entries(&schema["properties"]) {
            let place = format!("{place}.{name}");
            // A program may leave out what was optional, and may read what was always there.
            let is_required = items(&schema["required"]).any(|required| required == name);
            match (place.starts_with("request"), is_required) {
                (true, false) => self.lines.insert(format!("{place} optional")),
                (false, true) => self.lines.insert(format!("{place} required")),
                _ => false,
            };
            self.schema(property, &place, depth + 1)?;
        }
        if let Some(item) = schema.get("items") {
            self.schema(item, &format!("{place}[]"), depth + 1)?;
        }
        for key in ["allOf", "anyOf", "oneOf"] {
            for variant in items(&schema[key]) {
                self.schema(variant, place, depth + 1)?;
            }
        }
        Ok(())
    }

    fn resolve(&self, value: &'a Value) -> Result<&'a Value> {
        let Some(reference) = value["$ref"].as_str() else {
            return Ok(value);
        };
        let target = self.description.pointer(reference.trim_start_matches('#'));
        target.with_context(|| format!("{reference} leads nowhere"))
    }
}

fn entries(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn one_or_many(value: &Value) -> impl Iterator<Item = &Value> {
    items(value).chain(value.is_string().then_some(value))
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
