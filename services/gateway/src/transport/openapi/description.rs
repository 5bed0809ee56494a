//! Generates `openapi.json` from the table of routes and the types of their bodies. The test fails if the
//! committed file differs; `UPDATE=1 cargo test -p gateway openapi` writes it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use schemars::SchemaGenerator;
use schemars::generate::{Contract, SchemaSettings};
use serde_json::{Map, Value, json};

use super::limits::limits;
use super::names::operation_id;
use super::routes::{Answer, Content, Route, Type, number, of, routes};
use super::variants::{merge_texts, name_kinds};
use crate::shared::errors::Error;
use frames::ids::NUMBER_MAX;
use frames::{ErrorAnswer, ErrorCode};

const ABOUT: &str = "Programs send an access token as `Authorization: Bearer TOKEN`; a browser that is \
                     signed in needs none. `X-RateLimit-Remaining` is how many requests are left of the limit \
                     that is reached first, `X-RateLimit-Limit` its size, and `X-RateLimit-Reset` when all of \
                     it is available again, in seconds since 1970.";

fn generator(contract: Contract) -> SchemaGenerator {
    let mut settings = SchemaSettings::draft2020_12();
    settings.definitions_path = "/components/schemas".into();
    // The same type may have optional fields in a request that every answer has. So requests have
    // no types in common with answers.
    settings.inline_subschemas = contract == Contract::Deserialize;
    settings.contract = contract;
    settings.into_generator()
}

/// Replaces what is true for Rust by what is true for JSON.
fn tidy(value: &mut Value, contract: &Contract) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| tidy(value, contract)),
        Value::Object(object) => {
            let most = match object.get("format").and_then(Value::as_str) {
                Some("uint64") => Some(NUMBER_MAX),
                Some("uint32") => Some(u32::MAX.into()),
                _ => None,
            };
            if let Some(most) = most {
                object.remove("format");
                object.entry("maximum").or_insert(most.into());
            }
            // Line breaks of comments.
            if let Some(Value::String(text)) = object.get_mut("description") {
                *text = text.replace('\n', " ");
            }
            describe_default(object);
            // Answers leave a field out instead.
            if *contract == Contract::Serialize {
                remove_null(object);
            }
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
        let meaning = format!("`{default}` if it is missing.");
        schema.insert("description".to_owned(), meaning.into());
    }
}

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

/// The schemas of all bodies.
struct Schemas {
    answers: SchemaGenerator,
    requests: BTreeMap<String, Value>,
    errors: BTreeMap<String, Value>,
}

impl Schemas {
    fn of_answer(&mut self, kind: Type) -> Value {
        (kind.schema)(&mut self.answers).to_value()
    }

    fn of_request(&mut self, kind: Type) -> Value {
        let name = (kind.name)();
        let mut schema = (kind.schema)(&mut generator(Contract::Deserialize)).to_value();
        tidy(&mut schema, &Contract::Deserialize);
        let reference = json!({ "$ref": format!("#/components/schemas/{name}") });
        self.requests.insert(name, schema);
        reference
    }

    /// Most routes have the same errors, so these have a place of their own.
    fn of_error(&mut self, status: u16, codes: BTreeSet<String>) -> Value {
        let codes: Vec<String> = codes.into_iter().collect();
        let name = codes.join("_or_");
        let schema = (of::<ErrorAnswer>().schema)(&mut self.answers).to_value();
        let mut response = json!({
            "description": format!("`{}`", codes.join("`, `")),
            "content": content("application/json", schema),
        });
        if matches!(status, 429 | 503) {
            let seconds = json!({ "type": "integer", "minimum": 1 });
            let description = "Seconds until it makes sense to repeat the request.";
            response["headers"]["Retry-After"] =
                json!({ "required": true, "schema": seconds, "description": description });
        }
        let reference = json!({ "$ref": format!("#/components/responses/{name}") });
        self.errors.insert(name, response);
        reference
    }

    fn finish(mut self) -> BTreeMap<String, Value> {
        let answers = self.answers.take_definitions(true);
        for (name, mut schema) in answers {
            tidy(&mut schema, &Contract::Serialize);
            let other = self.requests.insert(name.clone(), schema);
            assert!(other.is_none(), "{name} is in requests and in answers");
        }
        name_kinds(&mut self.requests);
        for (field, limit) in limits() {
            let mut path = field.split('/');
            let begin = path.next().and_then(|name| self.requests.get_mut(name));
            let found = path.try_fold(begin, |schema, name| {
                Some(schema?.get_mut("properties")?.get_mut(name))
            });
            let schema = found.flatten().and_then(Value::as_object_mut);
            let schema = schema.unwrap_or_else(|| panic!("limits.rs: there is no {field}"));
            schema.extend(limit.as_object().cloned().unwrap_or_default());
        }
        self.requests
    }
}

fn content(kind: &str, schema: Value) -> Value {
    json!({ kind: { "schema": schema } })
}

/// What can go wrong with a request, by status.
fn errors(route: &Route) -> BTreeMap<u16, BTreeSet<String>> {
    use ErrorCode::*;
    let mut codes = vec![RateLimited, Internal, Overloaded];
    codes.extend(&route.errors);
    let mut errors: BTreeMap<u16, BTreeSet<String>> = BTreeMap::new();
    if route.needs_session {
        // The role, or the scope of an access token, may not allow the request.
        codes.extend([Unauthenticated, Forbidden, Behind]);
    }
    if route.changes {
        codes.extend([BadRequest, ForbiddenOrigin, NoQuorum, NoSpace]);
    }
    if matches!(route.body, Content::Json(_)) {
        codes.extend([BadRequest, TooLarge]);
        errors.entry(408).or_default().insert("bad_request".into());
    }
    if route.path.contains('{') {
        codes.extend([BadRequest, NotFound]);
    }
    for code in codes {
        let status = Error::new(code, "").status().as_u16();
        let code = serde_json::to_value(code).unwrap();
        let code = code.as_str().unwrap().to_owned();
        errors.entry(status).or_default().insert(code);
    }
    for status in &route.refusals {
        errors
            .entry(*status)
            .or_default()
            .insert("bad_request".into());
    }
    errors
}

fn path_parameters(route: &Route) -> Vec<Value> {
    let names = route.path.split('/').filter_map(|part| {
        let name = part.strip_prefix('{')?;
        name.strip_suffix('}')
    });
    let is_described = |name: &str| {
        let mut all = route.parameters.iter();
        all.any(|one| one["in"] == "path" && one["name"] == name)
    };
    names
        .filter(|name| !is_described(name))
        .map(|name| json!({ "name": name, "in": "path", "required": true, "schema": number() }))
        .collect()
}

fn operation(route: &Route, schemas: &mut Schemas) -> Value {
    let mut responses = Map::new();
    for (status, codes) in errors(route) {
        responses.insert(status.to_string(), schemas.of_error(status, codes));
    }
    for Answer {
        status,
        description,
        content: kind,
    } in &route.answers
    {
        let status = status.to_string();
        let mut response = json!({ "description": description });
        match kind {
            Content::None => {}
            Content::Json(kind) => {
                response["content"] = content("application/json", schemas.of_answer(*kind));
            }
            Content::Other(kind) => response["content"] = content(kind, json!({})),
        }
        responses.insert(status, response);
    }
    responses.sort_keys();
    let mut operation = json!({
        "operationId": operation_id(route.method, route.path),
        "tags": [route.tag],
        "summary": route.summary,
        "responses": responses,
    });
    let mut parameters = path_parameters(route);
    parameters.extend(route.parameters.iter().cloned());
    if !parameters.is_empty() {
        operation["parameters"] = parameters.into();
    }
    let body = match &route.body {
        Content::None => None,
        Content::Json(kind) => Some(content("application/json", schemas.of_request(*kind))),
        Content::Other(kind) => Some(content(kind, json!({}))),
    };
    if let Some(content) = body {
        operation["requestBody"] = json!({ "required": true, "content": content });
    }
    if !route.needs_session {
        operation["security"] = json!([]);
    }
    operation
}

fn description() -> Value {
    let mut schemas = Schemas {
        answers: generator(Contract::Serialize),
        requests: BTreeMap::new(),
        errors: BTreeMap::new(),
    };
    let mut paths: BTreeMap<&str, BTreeMap<&str, Value>> = BTreeMap::new();
    let mut ids = BTreeSet::new();
    for route in routes() {
        let operation = operation(&route, &mut schemas);
        let methods = paths.entry(route.path).or_default();
        let id = operation["operationId"].to_string();
        assert!(ids.insert(id.clone()), "names.rs: {id} has two routes");
        let other = methods.insert(route.method, operation);
        assert!(other.is_none(), "{} {} twice", route.method, route.path);
    }
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Chatterbox Messenger",
            "version": "1",
            "description": ABOUT,
            "license": { "name": "Apache-2.0", "identifier": "Apache-2.0" },
        },
        "servers": [{ "url": "/api/v1" }],
        "security": [{ "token": [] }, { "cookie": [] }],
        "paths": paths,
        "components": {
            "responses": schemas.errors.clone(),
            "schemas": schemas.finish(),
            "securitySchemes": {
                "token": { "type": "http", "scheme": "bearer" },
                "cookie": { "type": "apiKey", "in": "cookie", "name": "chatterbox_session" },
            },
        },
    })
}

#[test]
fn description_is_up_to_date() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/http/openapi.json");
    let wanted = format!("{:#}\n", description());
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(&path, &wanted).unwrap();
    }
    let committed = std::fs::read_to_string(&path).unwrap_or_default();
    assert!(
        committed == wanted,
        "openapi.json differs from the routes: UPDATE=1 cargo test -p gateway openapi writes it"
    );
}

/// Method and path of each route in `server/routes.rs`.
fn served() -> BTreeSet<String> {
    let source = include_str!("../server/routes.rs");
    let mut found = BTreeSet::new();
    for call in source.split(".route(").skip(1) {
        let Some(rest) = call.trim_start().strip_prefix("\"/api/v1") else {
            continue;
        };
        let (path, rest) = rest.split_once('"').unwrap();
        // A path with a final slash is another spelling of the one without.
        let path = path.trim_end_matches('/');
        // The arguments end with the call.
        let mut open = 1;
        let end = rest.find(|letter| {
            open += i32::from(letter == '(') - i32::from(letter == ')');
            open == 0
        });
        let handlers = &rest[..end.unwrap()];
        for method in ["get", "head", "options", "post", "put", "patch", "delete"] {
            let is_called = |before: char| handlers.contains(&format!("{before}{method}("));
            if [' ', '.', '\n'].into_iter().any(is_called) {
                found.insert(format!("{method} {path}"));
            }
        }
    }
    found
}

#[test]
fn describes_every_route() {
    let described: BTreeSet<String> = routes()
        .iter()
        .map(|route| format!("{} {}", route.method, route.path))
        .collect();
    let served = served();
    let missing: Vec<_> = served.difference(&described).collect();
    let surplus: Vec<_> = described.difference(&served).collect();
    assert!(
        missing.is_empty() && surplus.is_empty(),
        "http/openapi/routes.rs: add {missing:?}, remove {surplus:?}"
    );
}
