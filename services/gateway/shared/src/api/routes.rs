//! The routes of the HTTP API, as features declare them with [`api_routes!`].
//!
//! Handlers are boxed before axum sees them. Otherwise the compiler would instantiate axum's services
//! for each handler, and its router for each feature's state.

use std::sync::Arc;

use axum::extract::Request;
use axum::handler::Handler;
use axum::http::{HeaderName, HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodFilter, on};
use axum::{Json, Router};
use futures_util::future::BoxFuture;
use serde::Serialize;

/// Builds [`Routes`] from lines such as `get "/path" => handler, "operationId", "Summary";`. A closure
/// after the summary can add to the description, with the names in `describe::prelude`. Generated
/// clients have a module per tag and a function per operation id, so released ones must not change.
///
/// The description is compiled only with the `openapi` feature of the crate that calls this macro.
#[macro_export]
macro_rules! api_routes {
    (tag $tag:literal; $($method:ident $path:literal => $handler:expr, $id:literal, $summary:literal
        $(, $more:expr)?;)*) => {{
        let mut routes = $crate::api::routes::Routes::default();
        $(
            routes.api_route($path, $crate::api::routes::methods::$method, $handler);
            #[cfg(feature = "openapi")]
            routes.operations.push(($path, stringify!($method), || {
                use $crate::api::describe::prelude::*;
                operation_of($handler, |op| op.id($id).summary($summary)$(.with($more))?.tag($tag))
            }));
        )*
        routes
    }};
}
pub use api_routes;

/// The HTTP methods, spelt as in [`api_routes!`] and OpenAPI.
#[expect(non_upper_case_globals)]
pub mod methods {
    use axum::routing::MethodFilter;

    pub const delete: MethodFilter = MethodFilter::DELETE;
    pub const get: MethodFilter = MethodFilter::GET;
    pub const head: MethodFilter = MethodFilter::HEAD;
    pub const options: MethodFilter = MethodFilter::OPTIONS;
    pub const patch: MethodFilter = MethodFilter::PATCH;
    pub const post: MethodFilter = MethodFilter::POST;
    pub const put: MethodFilter = MethodFilter::PUT;
}

type BoxedHandler<S> = Box<dyn Fn(Request, &S) -> BoxFuture<'static, Response> + Send + Sync>;

/// Routes whose handlers need the state `S`.
pub struct Routes<S> {
    handlers: Vec<(&'static str, MethodFilter, BoxedHandler<S>)>,
    #[cfg(feature = "openapi")]
    pub operations: Vec<crate::api::describe::DeclaredOperation>,
}

impl<S> Default for Routes<S> {
    fn default() -> Self {
        Self {
            handlers: Vec::new(),
            #[cfg(feature = "openapi")]
            operations: Vec::new(),
        }
    }
}

impl<S: Send + Sync + 'static> Routes<S> {
    /// Only for [`api_routes!`], which also describes the route.
    pub fn api_route<T>(
        &mut self,
        path: &'static str,
        method: MethodFilter,
        handler: impl Handler<T, S, Future = BoxFuture<'static, Response>>,
    ) where
        S: Clone,
    {
        let call = move |request, state: &S| handler.clone().call(request, state.clone());
        self.handlers.push((path, method, Box::new(call)));
    }

    pub fn merge(mut self, mut other: Self) -> Self {
        self.handlers.append(&mut other.handlers);
        #[cfg(feature = "openapi")]
        self.operations.append(&mut other.operations);
        self
    }

    /// Adds the routes of a feature whose state is a part of `S`.
    pub fn mount<P: 'static>(mut self, other: Routes<P>, part: fn(&S) -> &P) -> Self {
        for (path, method, handler) in other.handlers {
            let call = move |request, state: &S| handler(request, part(state));
            self.handlers.push((path, method, Box::new(call)));
        }
        #[cfg(feature = "openapi")]
        self.operations.extend(other.operations);
        self
    }

    /// Sets a header in every response of these routes, including errors.
    pub fn with_header(mut self, name: HeaderName, value: &'static str) -> Self {
        for (path, method, handler) in std::mem::take(&mut self.handlers) {
            let name = name.clone();
            let call: BoxedHandler<S> = Box::new(move |request, state| {
                let header = [(name.clone(), HeaderValue::from_static(value))];
                let response = handler(request, state);
                Box::pin(async { (header, response.await).into_response() })
            });
            self.handlers.push((path, method, call));
        }
        self
    }

    pub fn into_router(self, state: &Arc<S>) -> Router {
        let mut router = Router::new();
        for (path, method, handler) in self.handlers {
            let (handler, state) = (Arc::new(handler), Arc::clone(state));
            let call = move |request: Request| handler(request, &state);
            router = Router::route(router, path, on(method, call));
        }
        router
    }
}

/// A JSON response with the status 201.
pub struct Created<T>(pub T);

impl<T: Serialize> IntoResponse for Created<T> {
    fn into_response(self) -> Response {
        (StatusCode::CREATED, Json(self.0)).into_response()
    }
}
