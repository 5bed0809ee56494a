//! What every handler can take from the state of its router, without knowing what else is in it.

use std::ops::Deref;
use std::sync::Arc;

use axum::extract::FromRef;

use crate::auth::Auth;
use crate::config::Options;
use crate::replicas::Replicas;

/// A state from which handlers can take `State<Replicas>`, `State<Auth>` and `State<Config>`. Each
/// feature's state implements it.
pub trait SharedState: Clone + Send + Sync + 'static {
    fn auth(&self) -> &Auth;

    fn config(&self) -> &Config {
        &self.auth().config
    }
}

/// The state of a feature that has none of its own.
#[derive(Clone, Debug)]
pub struct BaseState(pub Auth);

impl SharedState for BaseState {
    fn auth(&self) -> &Auth {
        &self.0
    }
}

/// The validated settings. They do not change while the process runs.
#[derive(Clone, Debug)]
pub struct Config(pub Arc<Options>);

impl Deref for Config {
    type Target = Options;

    fn deref(&self) -> &Options {
        &self.0
    }
}

impl<S: SharedState> FromRef<S> for Replicas {
    fn from_ref(state: &S) -> Self {
        state.auth().replicas.clone()
    }
}

impl<S: SharedState> FromRef<S> for Auth {
    fn from_ref(state: &S) -> Self {
        state.auth().clone()
    }
}

impl<S: SharedState> FromRef<S> for Config {
    fn from_ref(state: &S) -> Self {
        state.config().clone()
    }
}
