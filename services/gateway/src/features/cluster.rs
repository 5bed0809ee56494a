//! The state of the cluster.

mod fault_injection;
mod slots;

use aide::axum::ApiRouter;
use axum::Json;
use axum::extract::State;

use crate::shared::describe::api_routes;
use crate::shared::replicas::Replicas;
use crate::shared::state::{Config, SharedState};
use frames::Cluster;

pub(crate) fn routes<S: SharedState>() -> ApiRouter<S> {
    api_routes! {
        tag "cluster";
        get "/api/v1/cluster" => cluster, "getCluster", "The state of the cluster";
        get "/api/v1/slots/{slot}" => slots::slot, "getSlot", "Which replicas hold an entry of the log";
        post "/api/v1/demo/{node}" => fault_injection::inject_fault,
            "breakReplica", "Breaks a replica for 8 seconds, if the setting `demo` is on";
    }
}

async fn cluster(State(replicas): State<Replicas>, State(config): State<Config>) -> Json<Cluster> {
    Json(replicas.cluster.fresh_view().await.frame(&config))
}
