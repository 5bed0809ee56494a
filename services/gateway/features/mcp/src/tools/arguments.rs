//! Fits the arguments of tools to what models and their interfaces can do.

use serde_json::{Map, Value};

/// Models write numbers as texts, and fill optional arguments with an empty text or `null`.
pub(super) fn as_meant(given: &Map<String, Value>, schema: &Value) -> Value {
    let is_required = |name: &str| {
        schema["required"]
            .as_array()
            .is_some_and(|all| all.iter().any(|one| one == name))
    };
    let meant = given.iter().filter_map(|(name, value)| {
        if (value.is_null() || value == "") && !is_required(name) {
            return None;
        }
        let converted = match (value.as_str(), schema["properties"][name]["type"].as_str()) {
            (Some(text), Some("integer")) => text.parse::<u64>().ok().map(Value::from),
            (Some(text), Some("boolean")) => text.parse::<bool>().ok().map(Value::from),
            _ => None,
        };
        Some((name.clone(), converted.unwrap_or_else(|| value.clone())))
    });
    Value::Object(meant.collect())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::TOOLS;
    use super::*;

    #[test]
    fn every_argument_has_one_type() {
        for tool in &*TOOLS {
            for (name, argument) in tool.description["inputSchema"]["properties"]
                .as_object()
                .unwrap()
            {
                let is_simple = argument["type"].is_string() && argument.get("anyOf").is_none();
                assert!(is_simple, "{name} of {}: {argument}", tool.name);
            }
        }
    }

    #[test]
    fn reads_what_a_model_means() {
        let thread = TOOLS.iter().find(|tool| tool.name == "thread").unwrap();
        let given =
            json!({"room": "", "seq": "4", "cursor": "", "limit": null, "full_text": "true"});
        let meant = as_meant(
            given.as_object().unwrap(),
            &thread.description["inputSchema"],
        );
        assert_eq!(meant, json!({"room": "", "seq": 4, "full_text": true}));
    }
}
