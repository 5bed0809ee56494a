//! JSON-RPC 2.0, as far as the Model Context Protocol uses it: one message per request, and named
//! parameters.

use axum::Json;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use serde_json::{Map, Value, json};

const PARSE_ERROR: i32 = -32700;
const INVALID_REQUEST: i32 = -32600;
pub(super) const METHOD_NOT_FOUND: i32 = -32601;
pub(super) const INVALID_PARAMS: i32 = -32602;

#[derive(Debug)]
pub(super) struct Request {
    /// A notification has none.
    pub(super) id: Option<Value>,
    pub(super) method: String,
    /// Always an object.
    pub(super) params: Value,
}

/// An error of the protocol. That of a tool is a result, so that the model reads it.
#[derive(Debug)]
pub(super) struct Fault {
    pub(super) status: StatusCode,
    pub(super) code: i32,
    pub(super) message: String,
    pub(super) data: Option<Box<Value>>,
}

impl Fault {
    /// For a request that breaks the rules of the transport.
    pub(super) fn malformed(code: i32, message: impl Into<String>) -> Self {
        Self {
            status: StatusCode::BAD_REQUEST,
            code,
            message: message.into(),
            data: None,
        }
    }

    /// For parameters that the method does not accept.
    pub(super) fn invalid_params(message: impl Into<String>) -> Self {
        Self {
            status: StatusCode::OK,
            ..Self::malformed(INVALID_PARAMS, message)
        }
    }
}

impl Request {
    /// The fault comes with the id, if that is readable.
    pub(super) fn parse(body: &[u8]) -> Result<Self, (Option<Value>, Fault)> {
        let fail = |id, code, message: &str| Err((id, Fault::malformed(code, message)));
        let mut message = match serde_json::from_slice(body) {
            Ok(Value::Object(message)) => message,
            Ok(_) => {
                let message =
                    "the body must be a single object: send each message in its own request";
                return fail(None, INVALID_REQUEST, message);
            }
            Err(error) => {
                return fail(
                    None,
                    PARSE_ERROR,
                    &format!("the body is not valid JSON: {error}"),
                );
            }
        };
        let id = message.remove("id");
        let is_id = |id: &Value| id.is_string() || id.is_i64() || id.is_u64();
        if !id.iter().all(is_id) {
            return fail(None, INVALID_REQUEST, "id: must be a string or an integer");
        }
        if message.get("jsonrpc").and_then(Value::as_str) != Some("2.0") {
            return fail(id, INVALID_REQUEST, "jsonrpc: must be \"2.0\"");
        }
        let Some(Value::String(method)) = message.remove("method") else {
            return fail(id, INVALID_REQUEST, "method: must be a string");
        };
        let params = match message.remove("params") {
            None | Some(Value::Null) => Value::Object(Map::new()),
            Some(params @ Value::Object(_)) => params,
            Some(_) => return fail(id, INVALID_REQUEST, "params: must be an object"),
        };
        Ok(Self { id, method, params })
    }
}

pub(super) fn success(id: &Value, result: &Value) -> Response {
    Json(json!({"jsonrpc": "2.0", "id": id, "result": result})).into_response()
}

/// An unknown id is left out: the protocol forbids the `null` of JSON-RPC.
pub(super) fn failure(id: Option<&Value>, fault: Fault) -> Response {
    let mut body =
        json!({"jsonrpc": "2.0", "error": {"code": fault.code, "message": fault.message}});
    if let Some(id) = id {
        body["id"] = id.clone();
    }
    if let Some(data) = fault.data {
        body["error"]["data"] = *data;
    }
    (fault.status, Json(body)).into_response()
}
