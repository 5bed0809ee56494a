//! Generates `descriptions.json` from the tools' types, so that only tests compile `schemars`.

use schemars::generate::SchemaSettings;
use schemars::transform::{RecursiveTransform, Transform as _};
use schemars::{JsonSchema, Schema};
use serde_json::{Map, Value, json};

use super::{Effect, TOOLS, Tool};

pub(super) fn describe<T: Tool>() -> Value {
    let settings = SchemaSettings::draft2020_12();
    let mut input = schema::<T>(settings.clone().for_deserialize());
    let about = input.remove("description");
    simplify(&mut input);
    // Some models' interfaces refuse an object without this.
    if input.get("properties").is_none() {
        input.insert("properties".to_owned(), json!({}));
    }
    json!({
        "name": T::NAME,
        "title": T::TITLE,
        "description": about,
        "inputSchema": input,
        "outputSchema": schema::<T::Answer>(settings.for_serialize()),
        "annotations": {
            "title": T::TITLE,
            "readOnlyHint": T::EFFECT == Effect::Reads,
            "destructiveHint": false,
            "idempotentHint": T::EFFECT != Effect::Adds,
            // What a tool returns, other people have written, and what it sends, they read.
            "openWorldHint": true,
        },
    })
}

fn schema<T: JsonSchema>(mut settings: SchemaSettings) -> Schema {
    settings.inline_subschemas = true;
    settings.meta_schema = None;
    let mut schema = settings.into_generator().into_root_schema_for::<T>();
    let mut tidy = RecursiveTransform(|schema: &mut Schema| {
        // Titles are names of our types, and validators warn of formats such as `uint64`.
        schema.remove("title");
        schema.remove("format");
        if let Some(Value::String(text)) = schema.remove("description") {
            schema.insert("description".to_owned(), text.replace('\n', " ").into());
        }
    });
    tidy.transform(&mut schema);
    schema
}

/// Gives each argument one type. Gemini refuses every request while any tool has a list of them.
fn simplify(schema: &mut Schema) {
    let arguments = schema.ensure_object().get_mut("properties");
    let arguments = arguments.and_then(Value::as_object_mut);
    for argument in arguments.into_iter().flat_map(Map::values_mut) {
        let first = argument["type"]
            .as_array()
            .and_then(|types| types.iter().find(|one| *one != "null"));
        if let Some(first) = first.cloned() {
            argument["type"] = first;
        }
    }
}

#[test]
fn descriptions_are_up_to_date() {
    let wanted: Value = TOOLS.iter().map(|tool| (tool.describe)()).collect();
    let wanted = format!("{wanted:#}\n");
    let update = "UPDATE=1 cargo test -p gateway-mcp --features openapi descriptions";
    testkit::assert_generated("src/tools/descriptions.json", &wanted, update);
}
