//! The revisions of the protocol, and what each demands of a request.
//!
//! Up to 2025-11-25 a client agrees on one with `initialize` and then names it in a header. From
//! 2026-07-28 on there is no handshake: each request names it in its `_meta`, and headers repeat parts of
//! the body for proxies.

use axum::http::HeaderMap;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::json;

use super::rpc::{Fault, INVALID_PARAMS, Request};

/// The newest first.
pub(super) const SUPPORTED: [&str; 4] = ["2026-07-28", "2025-11-25", "2025-06-18", "2025-03-26"];
const WITHOUT_HANDSHAKE: &str = SUPPORTED[0];
const NEWEST_WITH_HANDSHAKE: &str = SUPPORTED[1];

const VERSION_HEADER: &str = "MCP-Protocol-Version";
const VERSION_KEY: &str = "io.modelcontextprotocol/protocolVersion";
const CAPABILITIES_KEY: &str = "io.modelcontextprotocol/clientCapabilities";

const HEADER_MISMATCH: i32 = -32020;
const UNSUPPORTED_VERSION: i32 = -32022;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Era {
    Handshake,
    PerRequest,
}

/// The answer to `initialize`: the client's revision, or else the newest that it can use.
pub(super) fn negotiate(wanted: &str) -> &str {
    match wanted != WITHOUT_HANDSHAKE && SUPPORTED.contains(&wanted) {
        true => wanted,
        false => NEWEST_WITH_HANDSHAKE,
    }
}

/// Checks a request by the rules of the revision that it names.
pub(super) fn check(headers: &HeaderMap, request: &Request) -> Result<Era, Fault> {
    if request.method == "initialize" {
        return Ok(Era::Handshake);
    }
    let meta = &request.params["_meta"];
    let in_body = meta[VERSION_KEY].as_str();
    if let Some(version) = in_body {
        require_header(headers, VERSION_HEADER, version)?;
    }
    // Clients of 2025-03-26 have no such header.
    let Some(version) = headers.get(VERSION_HEADER) else {
        return Ok(Era::Handshake);
    };
    let version = String::from_utf8_lossy(version.as_bytes());
    if !SUPPORTED.contains(&version.as_ref()) {
        let supported = SUPPORTED.join(", ");
        let message = format!("{VERSION_HEADER}: {version} is not one of {supported}");
        let data = json!({"supported": SUPPORTED, "requested": version});
        return Err(Fault {
            data: Some(Box::new(data)),
            ..Fault::malformed(UNSUPPORTED_VERSION, message)
        });
    }
    if version != WITHOUT_HANDSHAKE {
        return Ok(Era::Handshake);
    }
    if request.id.is_none() {
        return Ok(Era::PerRequest);
    }
    if in_body.is_none() || !meta[CAPABILITIES_KEY].is_object() {
        let message = format!("_meta: must have {VERSION_KEY} and {CAPABILITIES_KEY}");
        return Err(Fault::malformed(INVALID_PARAMS, message));
    }
    require_header(headers, "Mcp-Method", &request.method)?;
    if request.method == "tools/call"
        && let Some(name) = request.params["name"].as_str()
    {
        require_header(headers, "Mcp-Name", name)?;
    }
    Ok(Era::PerRequest)
}

/// A proxy may have admitted the request for its headers, so the body must not ask for something else.
fn require_header(headers: &HeaderMap, name: &str, in_body: &str) -> Result<(), Fault> {
    let agrees = |value: &str| match value.strip_prefix("=?base64?") {
        Some(rest) if name == "Mcp-Name" => rest
            .strip_suffix("?=")
            .and_then(|encoded| STANDARD.decode(encoded).ok())
            .is_some_and(|decoded| decoded == in_body.as_bytes()),
        _ => value == in_body,
    };
    let mut values = headers.get_all(name).iter();
    match (values.next(), values.next()) {
        (Some(value), None) if value.to_str().is_ok_and(agrees) => Ok(()),
        _ => Err(Fault::malformed(
            HEADER_MISMATCH,
            format!("{name}: this header must be {in_body:?} to match the body"),
        )),
    }
}
