//! Gives Rust's enums the shape of which generators make readable types: one `enum` for texts, and a name for
//! each kind of object.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

/// Merges the texts of an enum, which are described one by one, into `enum`.
pub(super) fn merge_texts(schema: &mut Map<String, Value>) {
    let Some(Value::Array(variants)) = schema.get("oneOf") else {
        return;
    };
    let mut texts = Vec::new();
    let mut about = Vec::from_iter(schema.get("description").and_then(Value::as_str));
    let mut lines = Vec::new();
    for variant in variants {
        match (&variant["const"], &variant["enum"]) {
            (Value::String(text), _) => {
                texts.push(text.clone());
                let description = variant["description"].as_str().unwrap_or_default();
                lines.push(format!("`{text}`: {description}"));
            }
            (_, Value::Array(several)) => {
                texts.extend(several.iter().filter_map(Value::as_str).map(str::to_owned));
            }
            _ => return,
        }
    }
    about.extend(lines.iter().map(String::as_str));
    let description = about.join(" ").replace('\n', " ");
    schema.remove("oneOf");
    schema.insert("type".into(), "string".into());
    schema.insert("description".into(), description.into());
    // A field can allow fewer texts than its type has.
    schema.entry("enum").or_insert_with(|| texts.into());
}

/// Moves the kinds of an object into schemas of their own: `Event` with the `kind` `edited` is `EditedEvent`.
pub(super) fn name_kinds(schemas: &mut BTreeMap<String, Value>) {
    let originals = schemas.clone();
    for name in originals.keys() {
        let Some(Value::Object(parent)) = schemas.get_mut(name) else {
            continue;
        };
        let Some(Value::Array(variants)) = parent.remove("oneOf") else {
            continue;
        };
        let shared = parent.remove("properties").unwrap_or_else(|| json!({}));
        let required = parent.remove("required").unwrap_or(json!([]));
        parent.remove("type");
        let (mut tag, mut mapping) = (String::new(), Map::new());
        let mut kinds = Vec::new();
        for mut variant in variants {
            let text = text_of(&variant).unwrap_or_else(|| panic!("{name}: {variant} has no tag"));
            let kind = format!("{}{name}", pascal_case(&text.1));
            extend(&mut variant, &shared, &required);
            // A kind that wraps a type takes its fields. Generators would add the tag to the type itself.
            if let Some(Value::String(wrapped)) = variant.as_object_mut().unwrap().remove("$ref") {
                let wrapped = &originals[wrapped.trim_start_matches("#/components/schemas/")];
                extend(&mut variant, &wrapped["properties"], &wrapped["required"]);
            }
            let reference = format!("#/components/schemas/{kind}");
            mapping.insert(text.1, reference.clone().into());
            tag = text.0;
            kinds.push((kind, variant, json!({ "$ref": reference })));
        }
        let references: Vec<_> = kinds.iter().map(|(_, _, reference)| reference).collect();
        parent.insert("oneOf".into(), json!(references));
        let discriminator = json!({ "propertyName": tag, "mapping": mapping });
        parent.insert("discriminator".into(), discriminator);
        for (kind, variant, _) in kinds {
            let other = schemas.insert(kind.clone(), variant);
            assert!(other.is_none(), "{kind} has two schemas");
        }
    }
}

/// The field that tells the kind, and its text.
fn text_of(variant: &Value) -> Option<(String, String)> {
    let mut fields = variant["properties"].as_object()?.iter();
    fields.find_map(|(field, schema)| Some((field.clone(), schema["const"].as_str()?.to_owned())))
}

fn extend(variant: &mut Value, shared: &Value, required: &Value) {
    if let (Some(own), Some(shared)) = (variant["properties"].as_object_mut(), shared.as_object()) {
        own.extend(shared.clone());
    }
    if let (Some(own), Some(shared)) = (variant["required"].as_array_mut(), required.as_array()) {
        own.extend(shared.iter().cloned());
    }
}

fn pascal_case(text: &str) -> String {
    let words = text.split(['-', '_']).map(|word| {
        let (first, rest) = word.split_at(1);
        first.to_uppercase() + rest
    });
    words.collect()
}
