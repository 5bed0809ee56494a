//! Generates `openapi.json` from what the routes declare, in the shape that generators of clients
//! handle best. The test fails if the committed file differs;
//! `UPDATE=1 cargo test -p gateway --lib --features openapi openapi` writes it.

use std::collections::{BTreeMap, BTreeSet};

use aide::axum::ApiRouter;
use aide::openapi::OpenApi;
use schemars::generate::{Contract, SchemaSettings};
use serde_json::{Map, Value, json};

use super::variants::{merge_texts, name_kinds};
use crate::server::routes::{file_routes, json_routes};
use frames::ids::NUMBER_MAX;
use frames::{ClientFrame, ErrorAnswer, ServerFrame};
use gateway_shared::api::describe::{ERRORS, TOKEN_SCOPE, request_schema};

const BASE: &str = "/api/v1";

const ABOUT: &str = "Authenticate by sending an access token as `Authorization: Bearer TOKEN`. A \
    signed-in browser does not need a token. Each operation lists the minimum \
    token scope in `x-token-scope`. Three response headers describe the rate limit \
    that you are closest to reaching. `X-RateLimit-Limit` is the size of the \
    quota, and `X-RateLimit-Remaining` is the number of requests left. \
    `X-RateLimit-Reset` is when the full quota is available again, in Unix \
    seconds. The `ClientFrame` and `ServerFrame` schemas describe WebSocket \
    messages.";

/// Replaces what is true for Rust by what is true for JSON.
fn tidy(value: &mut Value, contract: &Contract) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| tidy(value, contract)),
        Value::Object(object) => {
            // Limits are for requests. A client that checked them in answers would break when one grows.
            if *contract == Contract::Serialize {
                object.retain(|key, _| key != "maxLength" && key != "maxItems");

                remove_null(object);
            }
            let most = match object.get("format").and_then(Value::as_str) {
                Some("uint64") => Some(NUMBER_MAX),
                Some("uint32") => Some(u32::MAX.into()),

                _ => None,
            };
            if let Some(most) = most {
                object.remove("format");
                let maximum = object.entry("maximum").or_insert(most.into());
                if *contract == Contract::Serialize {
                    *maximum = most.into();
                }
            }
            // Line breaks of comments.
            if let Some(Value::String(text)) = object.get_mut("description") {
                *text = text.replace('\n', " ");
            }
            describe_default(object);

            merge_texts(object);
            object.values_mut().for_each(|value| tidy(value, contract));
        }
        _ => {}
    }
}

/// Says in words what a missing field means. Clients that are generated from a schema with a default would
/// require the field.
fn describe_default(schema: &mut Map<String, Value>) {
    let default = schema.remove("default");
    if let Some(Value::String(default)) = default.filter(|default| *default != "") {
        let meaning = format!("Defaults to `{default}`.");
        schema.insert("description".to_owned(), meaning.into());
    }
}

/// Answers and query strings leave a field out instead.
fn remove_null(schema: &mut Map<String, Value>) {
    if let Some(Value::Array(types)) = schema.get_mut("type") {
        types.retain(|kind| kind != "null");
        if let [only] = &types[..] {
            schema["type"] = only.clone();
        }
    }
    if let Some(Value::Array(any)) = schema.get_mut("anyOf") {
        any.retain(|one| *one != json!({ "type": "null" }));
        if let [Value::Object(only)] = &any[..] {
            let only = only.clone();
            schema.remove("anyOf");
            schema.extend(only);
        }
    }
}

/// What the operations share, by name.
#[derive(Default)]
struct Components {
    schemas: BTreeMap<String, Value>,
    errors: BTreeMap<String, Value>,
}

impl Components {
    /// Moves the schema of a request here, and leaves a reference in its place.
    fn add_request(&mut self, place: &mut Value) {
        let mut schema = place.take();
        let name = take(&mut schema, "title");
        let name = name.as_str().unwrap();
        tidy(&mut schema, &Contract::Deserialize);
        let other = self.schemas.insert(name.to_owned(), schema.clone());
        assert!(
            other.is_none_or(|other| other == schema),
            "{name} is in requests and in answers"
        );
        *place = json!({ "$ref": format!("#/components/schemas/{name}") });
    }

    /// Most routes have the same errors, so these have a place of their own.
    fn add_error(&mut self, status: u64, codes: BTreeSet<String>) -> Value {
        let codes = Vec::from_iter(codes);
        let name = codes.join("_or_");
        let schema = json!({ "$ref": "#/components/schemas/ErrorAnswer" });
        let mut response = json!({
            "description": format!("`{}`", codes.join("`, `")),
            "content": { "application/json": { "schema": schema } },
        });
        if matches!(status, 429 | 503) {
            let seconds = json!({ "type": "integer", "minimum": 1 });
            let description = "Seconds to wait before retrying.";
            response["headers"]["Retry-After"] =
                json!({ "required": true, "schema": seconds, "description": description });
        }
        let reference = json!({ "$ref": format!("#/components/responses/{name}") });
        self.errors.insert(name, response);
        reference
    }
}

fn take(object: &mut Value, key: &str) -> Value {
    let taken = object.as_object_mut().unwrap().remove(key);
    taken.unwrap_or_default()
}

/// The declared errors and those of every route, by status.
fn errors(path: &str, declared: Value) -> BTreeMap<u64, BTreeSet<String>> {
    let declared: Option<Vec<(u64, String)>> = serde_json::from_value(declared).unwrap();
    let mut usual = vec![
        (429, "rate_limited"),
        (500, "internal"),
        (503, "overloaded"),
    ];
    if path.contains('{') {
        usual.extend([(400, "bad_request"), (404, "not_found")]);
    }
    let usual = usual
        .into_iter()
        .map(|(status, code)| (status, code.into()));
    let mut errors: BTreeMap<u64, BTreeSet<String>> = BTreeMap::new();
    for (status, code) in declared.into_iter().flatten().chain(usual) {
        errors.entry(status).or_default().insert(code);
    }
    errors
}

/// The declared parameters, after those of the path, which are numbers unless they are declared.
fn parameters(path: &str, declared: Value) -> Vec<Value> {
    let mut all = declared.as_array().cloned().unwrap_or_default();
    for parameter in &mut all {
        take(parameter, "style");
        let schema = &mut parameter["schema"];
        take(schema, "description");
        let default = take(schema, "default");
        remove_null(schema.as_object_mut().unwrap());
        tidy(schema, &Contract::Deserialize);
        // A default of 0 stands for a parameter that is not sent.
        if default.as_u64() > Some(0) {
            schema["default"] = default;
        }
    }
    // Schemas sort their fields, but generated clients may take parameters in the released order.
    let released = "save preview q before after cursor limit person action min_slot";
    all.sort_by_key(|one| {
        let position = released.split(' ').position(|name| one["name"] == name);
        position.unwrap_or(usize::MAX)
    });
    let names = path
        .split('/')
        .filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
    for (index, name) in names.enumerate() {
        let number = json!({ "type": "integer", "minimum": 0, "maximum": NUMBER_MAX });
        let parameter = match all.iter().position(|one| one["name"] == name) {
            Some(declared) => all.remove(declared),
            None => json!({ "name": name, "in": "path", "required": true, "schema": number }),
        };
        all.insert(index, parameter);
    }
    all
}

fn finish(path: &str, operation: &mut Value, components: &mut Components) {
    // The tag of a route precedes that of its feature.
    operation["tags"] = json!([operation["tags"][0]]);
    if operation.get(TOKEN_SCOPE).is_none() {
        operation["security"] = json!([]);
    }
    let parameters = parameters(path, take(operation, "parameters"));
    if !parameters.is_empty() {
        operation["parameters"] = parameters.into();
    }
    if let Some(schema) = operation.pointer_mut("/requestBody/content/application~1json/schema") {
        components.add_request(schema);
    }
    let errors = errors(path, take(operation, ERRORS));
    let responses = operation["responses"].as_object_mut();
    let responses = responses.unwrap_or_else(|| panic!("{path} describes no response"));
    for (status, response) in responses.iter_mut() {
        // aide repeats the comment of the type, which its schema has already.
        match (status.as_str(), response["content"].get("application/json")) {
            ("200", Some(_)) => response["description"] = "OK".into(),
            ("201", Some(_)) => response["description"] = "Created".into(),
            ("204", _) => response["description"] = "Done".into(),
            _ => {}
        }
    }
    for (status, codes) in errors {
        let error = || components.add_error(status, codes);
        responses.entry(status.to_string()).or_insert_with(error);
    }
}

fn description() -> Value {
    aide::generate::on_error(|error| panic!("{error}"));
    aide::generate::in_context(|context| {
        let mut settings = SchemaSettings::draft2020_12().for_serialize();
        settings.definitions_path = "/components/schemas".into();
        context.schema = settings.into_generator();
        context.schema.subschema_for::<ErrorAnswer>();
        context.schema.subschema_for::<ServerFrame>();
    });
    let mut operations = json!({});
    for (path, method, describe) in json_routes().merge(file_routes()).operations {
        operations[path][method] = json!(describe());
    }
    // Collects the schemas that the operations refer to.
    let mut api = OpenApi::default();
    drop(ApiRouter::<()>::new().finish_api(&mut api));
    let mut api = serde_json::to_value(api).unwrap();

    let mut components = Components::default();
    for (name, schema) in api["components"]["schemas"].as_object_mut().unwrap() {
        tidy(schema, &Contract::Serialize);
        components.schemas.insert(name.clone(), schema.take());
    }
    components.add_request(&mut request_schema::<ClientFrame>().to_value());
    let (mut paths, mut ids) = (Map::new(), BTreeSet::new());
    for (path, methods) in operations.as_object_mut().unwrap() {
        for operation in methods.as_object_mut().unwrap().values_mut() {
            let id = operation["operationId"].to_string();
            assert!(ids.insert(id.clone()), "{id} names two routes");
            finish(path, operation, &mut components);
        }
        paths.insert(path.strip_prefix(BASE).unwrap().to_owned(), methods.take());
    }
    name_kinds(&mut components.schemas);
    // Not `enum`, because a generated client would then reject the reasons of a later version.
    let mut reasons = BTreeSet::from_iter(super::reasons::all().into_keys());
    let codes = components.schemas["ErrorCode"]["enum"].as_array().unwrap();
    reasons.extend(codes.iter().map(|code| code.as_str().unwrap().to_owned()));
    components.schemas.get_mut("ErrorReason").unwrap()["x-extensible-enum"] = json!(reasons);
    let mut description = json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Chatterbox Messenger",
            "version": env!("CARGO_PKG_VERSION"),
            "description": ABOUT,
            "license": { "name": "Apache-2.0", "identifier": "Apache-2.0" },
        },
        "servers": [{ "url": BASE }],
        "security": [{ "token": [] }, { "cookie": [] }],
        "paths": paths,
        "components": {
            "responses": components.errors,
            "schemas": components.schemas,
            "securitySchemes": {
                "token": { "type": "http", "scheme": "bearer" },
                "cookie": { "type": "apiKey", "in": "cookie", "name": "chatterbox_session" },
            },
        },
    });
    description.sort_all_objects();
    description
}

#[test]
fn description_is_up_to_date() {
    let wanted = format!("{:#}\n", description());
    let update = "UPDATE=1 cargo test -p gateway --lib --features openapi openapi";
    testkit::assert_generated("src/openapi.json", &wanted, update);
}

#[test]
fn limits_access_tokens_to_their_scope() {
    let description = description();
    for (path, methods) in description["paths"].as_object().unwrap() {
        let begins = |starts: &str| starts.split(' ').any(|start| path.starts_with(start));
        for (method, operation) in methods.as_object().unwrap() {
            let reads = method == "get" || method == "head";
            let managed = "/me/ /invitations /hooks /outgoing-hooks /bots /audit /storage /jobs /problems /huddles/";
            let expected = match reads {
                _ if begins("/admin/ /link-previews /sign-in/ /people/{id}/sign-in") => "all",
                _ if begins("/export /unclaimed /retention /rooms/{id}/retention") => "all",
                _ if begins("/rooms/{room}/controls /rooms/{room}/make-private") => "all",
                _ if begins("/rooms/{room}/managers/") => "all",
                _ if begins("/rooms/{room}/delete /imported-bots /legal-holds/ /oauth/") => "all",
                // For the tokens of bots. The handlers require `all` of other accounts.
                false if begins("/me/picture /people/{id}/picture") => "write",
                true if !begins(managed) => "read",
                false if begins("/rooms /direct-rooms /files/ /uploads /reminders /later/") => {
                    "write"
                }
                false if begins("/apps/ /views/ /unread/") => "write",
                _ => "all",
            };
            match operation.get(TOKEN_SCOPE) {
                Some(scope) => assert_eq!(scope, expected, "{method} {path}"),
                None => assert!(
                    method == "options"
                        || begins("/sign-up /sign-in /check-invitation /mail/")
                        // The provider's signature authorizes it.
                        || path == "/providers/{id}/backchannel-logout"
                        || reads && begins("/settings /cluster /openapi.json /docs"),
                    "{method} {path} needs no session"
                ),
            }
        }
    }
}
