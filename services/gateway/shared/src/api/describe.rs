//! How a route describes itself for `openapi.json`.
//!
//! A feature lists its routes with `api_routes!`, above their handlers.
//! The extractors and the return type of a handler describe its rights, its bodies and its usual errors.
//! [`Describe`] adds what its signature does not show.

use aide::generate::{GenContext, in_context};
use aide::openapi::{self, MediaType, Operation, ReferenceOr, RequestBody, SchemaObject};
use aide::operation::{
    OperationHandler, ParamLocation, add_parameters, parameters_from_schema, set_body,
};
use aide::transform::TransformOperation;
use aide::{OperationInput, OperationOutput};
use axum::Json;
use axum::http::StatusCode;
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema, json_schema};
use serde_json::{Value, json};

use crate::api::routes::Created;
use frames::ErrorCode;
use gateway_core::errors::Error;

/// The extension in which an operation collects its errors, each as `[status, code]`. Several codes
/// share a status, so they become responses only when all are known.
pub const ERRORS: &str = "x-errors";

/// The extension that names the scope which an access token needs. Public operations lack it.
pub const TOKEN_SCOPE: &str = "x-token-scope";

/// An id in a path that can exceed what JavaScript represents as a number.
pub const LONG_ID: &str = "^[0-9]{1,19}$";
/// Any part of a path.
pub const ANY_TEXT: &str = "^[^/]+$";

/// The names that the closures in `api_routes!` can use without an import.
pub mod prelude {
    pub use axum::Json;
    pub use axum::http::StatusCode;

    pub use crate::api::describe::{ANY_TEXT, Describe as _, LONG_ID, operation_of};
    pub use frames::ErrorCode::{self, *};
}

/// A route's path and method, and the function that describes it.
pub type DeclaredOperation = (&'static str, &'static str, fn() -> Operation);

/// Describes a handler by its signature, and lets `transform` add the rest.
pub fn operation_of<I: OperationInput, O: OperationOutput>(
    _: impl OperationHandler<I, O>,
    transform: fn(TransformOperation<'_>) -> TransformOperation<'_>,
) -> Operation {
    let mut operation = infer(I::operation_input, O::inferred_responses);
    let _ = transform(TransformOperation::new(&mut operation));
    operation
}

type Responses = Vec<(Option<u16>, openapi::Response)>;

fn infer(
    input: fn(&mut GenContext, &mut Operation),
    output: fn(&mut GenContext, &mut Operation) -> Responses,
) -> Operation {
    let mut operation = Operation::default();
    in_context(|context| {
        input(context, &mut operation);
        for (status, response) in output(context, &mut operation) {
            let all = operation.responses.get_or_insert_default();
            let response = ReferenceOr::Item(response);
            match status.map(openapi::StatusCode::Code) {
                Some(status) => all.responses.insert(status, response),
                None => all.default.replace(response),
            };
        }
    });
    operation
}

/// Additions to the description of an operation. An extractor can use only `fails` and `fails_with`,
/// because aide's context is already borrowed while it describes itself.
pub trait Describe: Sized {
    fn operation(&mut self) -> &mut Operation;

    /// Errors beside those of the extractors.
    fn fails(self, codes: &[ErrorCode]) -> Self {
        codes.iter().fold(self, |this, code| {
            this.fails_with(Error::new(*code, "").status(), *code)
        })
    }

    /// An error with another status than its code usually has.
    fn fails_with(mut self, status: StatusCode, code: ErrorCode) -> Self {
        let errors = self.operation().extensions.entry(ERRORS.to_owned());
        if let Value::Array(errors) = errors.or_insert_with(|| json!([])) {
            errors.push(json!([status.as_u16(), code]));
        }
        self
    }

    /// Names the WebSocket frame that does the same.
    fn frame(mut self, name: &str) -> Self {
        self.operation()
            .extensions
            .insert("x-frame".to_owned(), name.into());
        self
    }

    /// The extractors of another handler, to which this one passes the request.
    fn extracts<I: OperationInput>(mut self) -> Self {
        in_context(|context| I::operation_input(context, self.operation()));
        self
    }

    /// A parameter of the path that is a text. All others count as numbers.
    fn path_text(mut self, name: &str, pattern: &str) -> Self {
        let schema = json!({ "type": "string", "pattern": pattern });
        in_context(|context| {
            add_required(context, self.operation(), ParamLocation::Path, name, schema)
        });
        self
    }

    /// A required header.
    fn header(mut self, name: &str, schema: Value) -> Self {
        in_context(|context| {
            add_required(
                context,
                self.operation(),
                ParamLocation::Header,
                name,
                schema,
            )
        });
        self
    }

    /// Leaves out parameters of a shared type that have no meaning for this route.
    fn without(mut self, names: &[&str]) -> Self {
        self.operation().parameters.retain(|parameter| {
            let name = parameter
                .as_item()
                .map(|one| &one.parameter_data_ref().name);
            name.is_none_or(|name| !names.contains(&name.as_str()))
        });
        self
    }

    /// A request body that is not JSON.
    fn takes(mut self, media_type: &str) -> Self {
        let schema = body_schema(media_type);
        in_context(|context| add_body(context, self.operation(), media_type, schema));
        self
    }

    /// A response with a `T` in each line.
    fn responds_in_lines<T: JsonSchema>(self, description: &str, media_type: &str) -> Self {
        in_context(|context| context.schema.subschema_for::<T>());
        self.responds(
            200,
            &format!("{description}: one `{}` per line", T::schema_name()),
            &[media_type],
        )
    }

    /// A response of a handler that returns a plain `Response`.
    fn responds(mut self, status: u16, description: &str, media_types: &[&str]) -> Self {
        let content = media_types
            .iter()
            .map(|media_type| ((*media_type).to_owned(), content(body_schema(media_type))));
        let response = ReferenceOr::Item(openapi::Response {
            description: description.to_owned(),
            content: content.collect(),
            ..Default::default()
        });
        let all = &mut self.operation().responses.get_or_insert_default().responses;
        all.insert(openapi::StatusCode::Code(status), response);
        self
    }
}

impl Describe for TransformOperation<'_> {
    fn operation(&mut self) -> &mut Operation {
        self.inner_mut()
    }
}

impl Describe for &mut Operation {
    fn operation(&mut self) -> &mut Operation {
        self
    }
}

/// The schema of a body that is not JSON. Without `format: binary`, generated clients decode it as text.
fn body_schema(media_type: &str) -> Schema {
    let is_binary = media_type.ends_with("octet-stream")
        || media_type.starts_with("image/")
        || ["*/*", "application/zip"].contains(&media_type);
    if is_binary {
        json_schema!({ "type": "string", "format": "binary" })
    } else {
        Schema::default()
    }
}

/// The schema of what a client sends, with the name of the type as its `title`. It refers to no other
/// schema, because a field that every response has may be optional in a request.
pub fn request_schema<T: JsonSchema>() -> Schema {
    let mut settings = SchemaSettings::draft2020_12().for_deserialize();
    settings.inline_subschemas = true;
    settings.meta_schema = None;
    settings.into_generator().into_root_schema_for::<T>()
}

pub fn add_required(
    context: &mut GenContext,
    operation: &mut Operation,
    location: ParamLocation,
    name: &str,
    schema: Value,
) {
    let object = json_schema!({ "properties": { name: schema }, "required": [name] });
    let parameters = parameters_from_schema(context, object, location);
    add_parameters(context, operation, parameters);
}

pub(crate) fn add_body(
    context: &mut GenContext,
    operation: &mut Operation,
    media_type: &str,
    schema: Schema,
) {
    let body = RequestBody {
        content: [(media_type.to_owned(), content(schema))].into(),
        required: true,
        ..Default::default()
    };
    set_body(context, operation, body);
}

fn content(json_schema: Schema) -> MediaType {
    MediaType {
        schema: Some(SchemaObject {
            json_schema,
            example: None,
            external_docs: None,
        }),
        ..Default::default()
    }
}

impl<T: JsonSchema> OperationOutput for Created<T> {
    type Inner = T;

    fn inferred_responses(
        context: &mut GenContext,
        operation: &mut Operation,
    ) -> Vec<(Option<u16>, openapi::Response)> {
        let response = Json::<T>::operation_response(context, operation);
        Vec::from_iter(response.map(|response| (Some(201), response)))
    }
}
